package dev.liveset.contract;

import static dev.liveset.contract.Rejection.assertRejected;

import dev.liveset.heartbeat.HeartbeatChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/** The contract rejects a correct channel to which one flaw is added. */
class WrongChannelTest {
    private enum Flaw {
        WRONG_SENDER,
        CONSUMES,
        BLOCKS,
        DRAINS,
        ZERO_IS_ENDLESS,
        SPINS,
        NO_WAKEUP
    }

    @Test
    void shouldRejectAChannelThatNamesTheWrongSender() throws Exception {
        assertRejected("index of the sender", with(Flaw.WRONG_SENDER)::shouldDeliverOnlyToTheAddresseeAndNameTheSender);
    }

    @Test
    void shouldRejectASendThatConsumesTheBuffer() throws Exception {
        assertRejected("moved the buffer", with(Flaw.CONSUMES)::shouldLeaveTheSendersBufferAsItIs);
    }

    @Test
    void shouldRejectASendThatWaitsForThePeer() throws Exception {
        assertRejected("send blocks", with(Flaw.BLOCKS)::shouldNotBlockOnAPeerThatIsAbsentOrDoesNotRead);
    }

    @Test
    void shouldRejectAPollThatDrainsAFlood() throws Exception {
        assertRejected("one poll passed on", with(Flaw.DRAINS)::shouldEndAPollWhileDatagramsKeepArriving);
    }

    @Test
    void shouldRejectAPollThatTakesZeroForNoLimit() throws Exception {
        assertRejected("0 ns does not return", with(Flaw.ZERO_IS_ENDLESS)::shouldReturnAfterTheTimeout);
    }

    @Test
    void shouldRejectAPollThatNeverWaits() throws Exception {
        assertRejected("does not wait", with(Flaw.SPINS)::shouldWaitInsteadOfKeepingTheAgentBusy);
    }

    @Test
    void shouldRejectAChannelThatCannotBeWokenUp() throws Exception {
        assertRejected("wakeup does not return", with(Flaw.NO_WAKEUP)::shouldWakeUpBeforeAndDuringAWait);
    }

    private static HeartbeatChannelContract with(Flaw flaw) throws IOException {
        boolean hangs =
                List.of(Flaw.BLOCKS, Flaw.ZERO_IS_ENDLESS, Flaw.NO_WAKEUP).contains(flaw);
        return new UdpChannelContractTest() {
            @Override
            protected HeartbeatChannel open(int host) {
                return new Flawed(super.open(host), flaw);
            }

            @Override
            protected Duration patience() {
                return hangs ? Duration.ofMillis(100) : super.patience();
            }
        };
    }

    private record Flawed(HeartbeatChannel channel, Flaw flaw) implements HeartbeatChannel {
        @Override
        public void send(int host, ByteBuffer datagram) {
            if (flaw == Flaw.BLOCKS) {
                LockSupport.parkNanos(Long.MAX_VALUE); // The contract interrupts it.
                return;
            }
            channel.send(host, datagram);
            if (flaw == Flaw.CONSUMES) {
                datagram.position(datagram.limit());
            }
        }

        @Override
        public int poll(DatagramHandler handler, long timeoutNanos) {
            return switch (flaw) {
                case WRONG_SENDER -> channel.poll((source, bytes) -> handler.onDatagram(-1, bytes), timeoutNanos);
                case ZERO_IS_ENDLESS -> channel.poll(handler, timeoutNanos == 0 ? Long.MAX_VALUE : timeoutNanos);
                case SPINS -> channel.poll(handler, 0);
                case DRAINS -> {
                    int count = channel.poll(handler, timeoutNanos);
                    yield count == 0 ? 0 : count + poll(handler, 0);
                }
                default -> channel.poll(handler, timeoutNanos);
            };
        }

        @Override
        public void wakeup() {
            if (flaw != Flaw.NO_WAKEUP) {
                channel.wakeup();
            }
        }

        @Override
        public boolean linkUp() {
            return channel.linkUp();
        }

        @Override
        public void close() {
            channel.close();
        }
    }
}
