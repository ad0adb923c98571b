package dev.liveset.runtime.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.agent.step.Event;
import dev.liveset.fencing.PowerFencer;
import dev.liveset.fencing.PowerReport;
import dev.liveset.fencing.PowerReport.Status;
import dev.liveset.runtime.threads.DaemonThreads;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PowerCallsTest {
    private final BlockingQueue<Event> answers = new LinkedBlockingQueue<>();
    private final List<HostConfig> hosts = List.of(host("1"), host("2"));

    private PowerCalls calls(PowerFencer fencer) {
        return new PowerCalls(hosts, fencer, answers::add, DaemonThreads.pool("lab1", 2, 2));
    }

    private static HostConfig host(String digit) {
        return new HostConfig(new HostId(digit.repeat(32)), "lab" + digit, List.of());
    }

    @Test
    void shouldTellWhatWasSeenOfTheHostThatWasAskedFor() throws InterruptedException {
        PowerReport off = new PowerReport(Status.CONFIRMED_OFF, "chassis power is off");
        try (PowerCalls calls = calls(host -> host.equals(hosts.get(1).id()) ? off : null)) {
            calls.powerOff(1, 0, 7);
            assertEquals(new Event.PowerReported(1, 7, off), next());
            calls.powerOff(0, 0, 8);
            assertEquals(failed(0, 8, "the power fencer returned nothing"), next());
        }
    }

    @Test
    void shouldTakeWhateverIsThrownForAFailure() throws InterruptedException {
        try (PowerCalls calls = calls(host -> {
            throw new NoClassDefFoundError("Ipmi");
        })) {
            calls.powerOff(1, 0, 7);
            assertEquals(failed(1, 7, "Ipmi"), next());
        }
    }

    @Test
    void shouldAnswerAtOnceWhileACallHangsAndStillAskAboutOtherHosts() throws InterruptedException {
        CountDownLatch release = new CountDownLatch(1);
        PowerReport off = new PowerReport(Status.ALREADY_OFF, "no load on outlet 4");
        try (PowerCalls calls = calls(host -> {
            if (host.equals(hosts.get(1).id())) {
                release.await();
            }
            return off;
        })) {
            calls.powerOff(1, 0, 1);
            calls.powerOff(1, 0, 2);
            assertEquals(failed(1, 2, "an earlier call still hangs"), next());
            calls.powerOff(0, 0, 3);
            assertEquals(new Event.PowerReported(0, 3, off), next());
            release.countDown();
            assertEquals(new Event.PowerReported(1, 1, off), next());
        }
    }

    @Test
    void shouldNameTheMachine() throws InterruptedException {
        try (PowerCalls calls = calls(new PowerFencer() {
            @Override
            public PowerReport powerOff(HostId host) {
                return powerOff(host, 0);
            }

            @Override
            public PowerReport powerOff(HostId host, int machineId) {
                return new PowerReport(Status.FAILED, "machine " + machineId);
            }
        })) {
            calls.powerOff(1, 5, 7);
            assertEquals(failed(1, 7, "machine 5"), next());
        }
    }

    private static Event failed(int host, long callId, String why) {
        return new Event.PowerReported(host, callId, new PowerReport(Status.FAILED, why));
    }

    private Event next() throws InterruptedException {
        return answers.poll(10, TimeUnit.SECONDS);
    }
}
