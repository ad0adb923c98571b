package dev.liveset.codec.formats;

import static dev.liveset.codec.packet.CommandLayout.ANSWER_MAGIC;
import static dev.liveset.codec.packet.CommandLayout.ANSWER_POOL_BUSY;
import static dev.liveset.codec.packet.CommandLayout.ANSWER_REASON;
import static dev.liveset.codec.packet.CommandLayout.ANSWER_UNCHANGED;
import static dev.liveset.codec.packet.CommandLayout.BYTES;
import static dev.liveset.codec.packet.CommandLayout.COMMAND_INCARNATION;
import static dev.liveset.codec.packet.CommandLayout.COMMAND_MAGIC;
import static dev.liveset.codec.packet.CommandLayout.COMMAND_NUMBER;
import static dev.liveset.codec.packet.CommandLayout.COMMAND_VM;
import static dev.liveset.codec.packet.CommandLayout.CONTENT;
import static dev.liveset.codec.packet.CommandLayout.CRC;
import static dev.liveset.codec.packet.CommandLayout.FROM;
import static dev.liveset.codec.packet.CommandLayout.GENERATION;
import static dev.liveset.codec.packet.CommandLayout.INCARNATION;
import static dev.liveset.codec.packet.CommandLayout.KIND;
import static dev.liveset.codec.packet.CommandLayout.LONG_BYTES;
import static dev.liveset.codec.packet.CommandLayout.MAGIC;
import static dev.liveset.codec.packet.CommandLayout.NUMBER;
import static dev.liveset.codec.packet.CommandLayout.TEXT_BYTES;
import static dev.liveset.codec.packet.CommandLayout.TICKET_INCARNATION;
import static dev.liveset.codec.packet.CommandLayout.TICKET_NANOS;
import static dev.liveset.codec.packet.CommandLayout.TO;
import static dev.liveset.codec.packet.CommandLayout.VERSION;
import static dev.liveset.codec.packet.CommandLayout.VERSION_VALUE;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.Reason;
import dev.liveset.VmId;
import dev.liveset.answers.Refusal;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.codec.bytes.PoolIds;
import dev.liveset.codec.bytes.Seal;
import dev.liveset.codec.bytes.ShortText;
import dev.liveset.codec.region.AttributeEntry;
import dev.liveset.codec.region.PoolTableCodec;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.CommandPacket;
import dev.liveset.recovery.table.CommandPacket.State;
import dev.liveset.recovery.table.CommandPacket.Ticket;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.recovery.table.VmSetting;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.Set;

/**
 * Converts forwarded pool commands and their answers to and from datagrams; {@code CommandLayout} has the layout. The
 * datagrams are signed with the pool's key, like heartbeats. Not thread-safe.
 */
public final class OrderCodec implements AutoCloseable {
    /** Stands in the place of the VM in a maintenance that the pool's targets must not refuse. */
    public static final VmId ANYWAY = new VmId(0, 1);

    private static final int ENABLE_HA = 1;
    private static final int TOLERATE = 2;
    private static final int DEFINE_VM = 3;
    private static final int REMOVE_VM = 4;
    private static final int START_VM = 5;
    private static final int SHUT_DOWN_VM = 6;
    private static final int MOVE_VM = 7;
    private static final int CONFIRM_DEAD = 8;
    // A master that does not know one of these kinds drops the datagram, so it never carries out half of a command.
    private static final int EDIT_VM = 9;
    private static final int MAINTENANCE = 10;
    private static final int LEAVE_FOR_REBOOT = 11;
    private static final int HOST_ON = 12;
    private static final int POOL_OFF = 13;
    private static final int POOL_ON = 14;
    private static final int DEFINE_WITH_ATTRIBUTES = 15;

    private static final int ATTRIBUTES = COMMAND_VM + PoolTableCodec.VM_BYTES;

    // What a DEFINE_WITH_ATTRIBUTES stands for.
    private static final int AS_DEFINE = 0;
    private static final int AS_ADD = 1;
    private static final int AS_EDIT = 2;
    private static final int AS_EDIT_HOST = 3;
    private static final int AS_EDIT_POOL = 4;

    /** The attribute that makes an add a {@link PoolCommand.Protect}. */
    private static final String ADD_AND_START = "add-and-start";

    /** The argument of a {@link #DEFINE_VM} that must not replace an existing VM. */
    private static final int ONLY_IF_NEW = 1;

    /** A master of 0.8.0 sends this text for {@link Refusal#POOL_BUSY}. */
    private static final String BUSY_OF_0_8 =
            "Nothing is commanded while the heartbeat disk is away or the hosts settle who is in the"
                    + " liveset; try again in a moment.";

    private static final State[] STATES = State.values();
    private static final Reason[] REASONS = Reason.values();

    private final PoolIds ids;
    private final int self;
    private final Seal seal;
    private final CheckedMemory memory = CheckedMemory.allocate(CheckedMemory.PAGE_BYTES);

    /** The length of the datagram in memory. */
    private int length;

    /**
     * Creates a codec for one host.
     *
     * @param pool the pool's configuration
     * @param self the index of this host
     * @param keys the keys for signing and verifying
     */
    public OrderCodec(PoolConfig pool, int self, PoolKeys keys) {
        ids = new PoolIds(pool);
        this.self = self;
        seal = keys.seal();
    }

    /** Returns whether a datagram has the length and magic number of a command or an answer. A heartbeat never does. */
    public static boolean isOrder(ByteBuffer datagram) {
        int at = datagram.position();
        return (datagram.remaining() == BYTES || datagram.remaining() == LONG_BYTES)
                && datagram.get(at) == 'l'
                && datagram.get(at + 1) == 'v'
                && datagram.get(at + 2) == 's'
                && (datagram.get(at + 3) == 'o' || datagram.get(at + 3) == 'a');
    }

    /**
     * Encodes the message as a datagram that is ready to send.
     *
     * @throws IllegalArgumentException if a VM's name is longer than 63 bytes
     */
    @SuppressWarnings("EnumOrdinal") // The ordinals are the numbers in the datagram.
    public ByteBuffer encode(CommandPacket from) {
        memory.zero(0, LONG_BYTES);
        length = BYTES;
        memory.putInt(MAGIC, from.isCommand() ? COMMAND_MAGIC : ANSWER_MAGIC);
        memory.putInt(VERSION, VERSION_VALUE);
        ids.generation.putBinary(memory, GENERATION);
        memory.putInt(FROM, from.from());
        memory.putInt(TO, from.to());
        memory.putLong(INCARNATION, from.incarnation());
        memory.putLong(NUMBER, from.number());
        memory.putLong(TICKET_INCARNATION, from.ticket().incarnation());
        memory.putLong(TICKET_NANOS, from.ticket().nanos());
        if (from.isCommand()) {
            memory.putInt(KIND, putCommand(from.command()));
        } else {
            memory.putInt(KIND, from.state().ordinal());
            putAnswer(from);
        }
        seal.put(memory, 0, CRC, CONTENT, length - CONTENT);
        ByteBuffer datagram = ByteBuffer.allocate(length);
        memory.copyTo(0, length, datagram);
        return datagram.flip();
    }

    /**
     * Decodes a datagram without changing the buffer's position or limit. Returns null if the datagram is invalid,
     * fails authentication or is not for this host.
     *
     * @param sourceHost the index of the host whose address it came from, or -1 if the address is unknown
     */
    public CommandPacket decode(ByteBuffer datagram, int sourceHost) {
        if (!isOrder(datagram)) {
            return null;
        }
        length = datagram.remaining();
        memory.copyFrom(datagram, 0);
        boolean believed = memory.getInt(VERSION) == VERSION_VALUE
                && ids.generation.matchesBinary(memory, GENERATION)
                && ids.isHost(sourceHost)
                && sourceHost != self
                && memory.getInt(FROM) == sourceHost
                && memory.getInt(TO) == self
                && memory.getLong(INCARNATION) > 0
                && memory.getLong(NUMBER) > 0
                && seal.check(memory, 0, CRC, CONTENT, length - CONTENT) == Seal.Verdict.AUTHENTIC;
        if (!believed) {
            return null;
        }
        return memory.getInt(MAGIC) == COMMAND_MAGIC ? order(sourceHost) : answer(sourceHost);
    }

    private CommandPacket order(int from) {
        PoolCommand order = getCommand(memory.getInt(KIND));
        return order == null
                ? null
                : CommandPacket.of(from, self, memory.getLong(INCARNATION), memory.getLong(NUMBER), ticket(), order);
    }

    private CommandPacket answer(int from) {
        int state = memory.getInt(KIND);
        if (state < 0 || state >= STATES.length || !ShortText.isValid(TEXT_BYTES, memory, CONTENT)) {
            return null;
        }
        String text = ShortText.get(memory, CONTENT);
        boolean hasRoomForFlag = memory.getInt(CONTENT) <= TEXT_BYTES - 2;
        boolean isPoolBusy = (hasRoomForFlag && memory.getByte(ANSWER_POOL_BUSY) == 1) || text.equals(BUSY_OF_0_8);
        return new CommandPacket(
                from,
                self,
                memory.getLong(INCARNATION),
                memory.getLong(NUMBER),
                ticket(),
                null,
                STATES[state],
                text,
                getReason(),
                text.isEmpty() ? memory.getLong(ANSWER_UNCHANGED) : 0,
                isPoolBusy);
    }

    private void putAnswer(CommandPacket answer) {
        memory.putLong(ANSWER_UNCHANGED, answer.unchangedIn());
        ShortText.putCut(answer.sentence(), TEXT_BYTES - 2, memory, CONTENT);
        memory.putByte(ANSWER_POOL_BUSY, (byte) (answer.isPoolBusy() ? 1 : 0));
        memory.putByte(ANSWER_REASON, (byte) (answer.reason().ordinal() + 1));
    }

    private Reason getReason() {
        int number = (memory.getByte(ANSWER_REASON) & 0xff) - 1;
        return number >= 0 && number < REASONS.length ? REASONS[number] : Reason.OTHER;
    }

    private Ticket ticket() {
        return new Ticket(memory.getLong(TICKET_INCARNATION), memory.getLong(TICKET_NANOS));
    }

    /** Writes the command's content and returns the number of its kind. */
    private int putCommand(PoolCommand order) {
        if (order instanceof PoolCommand.EnableHa enable) {
            return put(ENABLE_HA, enable.enabled() ? 1 : 0, null);
        } else if (order instanceof PoolCommand.SetHostFailuresToTolerate tolerate) {
            return put(TOLERATE, tolerate.target(), null);
        } else if (order instanceof PoolCommand.DefineVm define) {
            return putDefinition(AS_DEFINE, define.vm(), VmSetting.ALL);
        } else if (order instanceof PoolCommand.AddVm add) {
            return putDefinition(AS_ADD, add.vm(), VmSetting.ALL);
        } else if (order instanceof PoolCommand.Protect protect) {
            return putDefinition(AS_ADD, marked(protect.vm(), "yes"), VmSetting.ALL);
        } else if (order instanceof PoolCommand.EditVm edit) {
            return putDefinition(AS_EDIT, edit.values(), edit.settings());
        } else if (order instanceof PoolCommand.EditHost edit) {
            return putDefinition(AS_EDIT_HOST, carrier(HostSet.of(edit.host()), edit.changes()), VmSetting.ALL);
        } else if (order instanceof PoolCommand.EditPool edit) {
            return putDefinition(AS_EDIT_POOL, carrier(HostSet.EMPTY, edit.changes()), VmSetting.ALL);
        } else if (order instanceof PoolCommand.RemoveVm remove) {
            return put(REMOVE_VM, 0, remove.vm());
        } else if (order instanceof PoolCommand.StartVm start) {
            putFlag(start.isRestart());
            return put(START_VM, start.preferredHost(), start.vm());
        } else if (order instanceof PoolCommand.ShutdownVm shutdown) {
            putFlag(shutdown.force());
            return put(SHUT_DOWN_VM, 0, shutdown.vm());
        } else if (order instanceof PoolCommand.MoveVm move) {
            putFlag(move.force());
            return put(MOVE_VM, move.toHost(), move.vm());
        } else if (order instanceof PoolCommand.Maintenance maintenance) {
            putFlag(maintenance.force());
            return put(MAINTENANCE, maintenance.host(), maintenance.anyway() ? ANYWAY : null);
        } else if (order instanceof PoolCommand.LeaveForReboot reboot) {
            return put(LEAVE_FOR_REBOOT, reboot.host(), null);
        } else if (order instanceof PoolCommand.HostOn on) {
            return put(HOST_ON, on.host(), null);
        } else if (order instanceof PoolCommand.PoolOff) {
            return POOL_OFF;
        } else if (order instanceof PoolCommand.PoolOn) {
            return POOL_ON;
        } else if (order instanceof PoolCommand.ConfirmHostDead confirm) {
            memory.putLong(COMMAND_INCARNATION, confirm.incarnation());
            return put(CONFIRM_DEAD, confirm.host(), null);
        }
        throw new IllegalStateException("no datagram has " + order);
    }

    private int putDefinition(int mode, VmRecord vm, Set<VmSetting> settings) {
        PoolTableCodec.encodeVm(vm, memory, COMMAND_VM);
        if (mode > AS_EDIT
                || settings.contains(VmSetting.ATTRIBUTES) && !vm.attributes().isEmpty()) {
            memory.putLong(COMMAND_INCARNATION, mode);
            byte[] entry = AttributeEntry.encode(vm.attributes());
            length = ATTRIBUTES + entry.length > BYTES ? LONG_BYTES : BYTES;
            if (ATTRIBUTES + entry.length > length) {
                throw new IllegalArgumentException("the settings of '" + vm.name() + "' are too long for a command");
            }
            memory.putBytes(ATTRIBUTES, entry, 0, entry.length);
            return put(DEFINE_WITH_ATTRIBUTES, bits(settings), null);
        }
        return mode == AS_EDIT
                ? put(EDIT_VM, bits(settings) & ~bits(Set.of(VmSetting.ATTRIBUTES)), null)
                : put(DEFINE_VM, mode == AS_ADD ? ONLY_IF_NEW : 0, null);
    }

    /** Returns the record of no VM that carries the attributes of a host or of the pool. */
    private static VmRecord carrier(long host, Attributes changes) {
        VmId none = new VmId(0, 0);
        return new VmRecord(
                        none,
                        "",
                        1,
                        VmRecord.Protection.UNPROTECTED,
                        0,
                        0,
                        host,
                        0,
                        false,
                        false,
                        null,
                        null,
                        false,
                        VmRecord.Hold.NONE,
                        Attributes.NONE)
                .withAttributes(changes);
    }

    private static VmRecord marked(VmRecord vm, String value) {
        return vm.withAttributes(vm.attributes().merge(new Attributes(ADD_AND_START + "=" + value)));
    }

    private void putFlag(boolean flag) {
        memory.putLong(COMMAND_INCARNATION, flag ? 1 : 0);
    }

    private int put(int kind, int number, VmId vm) {
        memory.putLong(COMMAND_NUMBER, number);
        if (vm != null) {
            memory.putLong(COMMAND_VM, vm.high());
            memory.putLong(COMMAND_VM + Long.BYTES, vm.low());
        }
        return kind;
    }

    /** Decodes a command of the given kind. Returns null if the kind is unknown or the content is invalid. */
    private PoolCommand getCommand(int kind) {
        int number = (int) memory.getLong(COMMAND_NUMBER);
        VmId vm = new VmId(memory.getLong(COMMAND_VM), memory.getLong(COMMAND_VM + Long.BYTES));
        boolean flag = memory.getLong(COMMAND_INCARNATION) == 1;
        return switch (kind) {
            case ENABLE_HA -> new PoolCommand.EnableHa(number != 0);
            case TOLERATE -> new PoolCommand.SetHostFailuresToTolerate(number);
            case DEFINE_VM, EDIT_VM, DEFINE_WITH_ATTRIBUTES -> getDefinition(kind, number);
            case REMOVE_VM -> new PoolCommand.RemoveVm(vm);
            case START_VM -> new PoolCommand.StartVm(vm, number, flag);
            case SHUT_DOWN_VM -> new PoolCommand.ShutdownVm(vm, flag);
            case MOVE_VM -> new PoolCommand.MoveVm(vm, number, flag);
            case CONFIRM_DEAD -> new PoolCommand.ConfirmHostDead(number, memory.getLong(COMMAND_INCARNATION));
            case MAINTENANCE -> new PoolCommand.Maintenance(number, vm.equals(ANYWAY), flag);
            case LEAVE_FOR_REBOOT -> PoolCommand.leaveForReboot(number);
            case HOST_ON -> PoolCommand.hostOn(number);
            case POOL_OFF -> PoolCommand.poolOff();
            case POOL_ON -> PoolCommand.poolOn();
            default -> null;
        };
    }

    private PoolCommand getDefinition(int kind, int number) {
        if (!PoolTableCodec.isVmValid(memory, COMMAND_VM)) {
            return null;
        }
        VmRecord vm = PoolTableCodec.decodeVm(memory, COMMAND_VM);
        if (kind == DEFINE_VM) {
            return number == ONLY_IF_NEW ? PoolCommand.add(vm) : new PoolCommand.DefineVm(vm);
        }
        Set<VmSetting> settings = EnumSet.allOf(VmSetting.class);
        settings.removeIf(setting -> (number & bits(Set.of(setting))) == 0);
        if (bits(settings) != number) {
            return null;
        }
        return kind == EDIT_VM ? PoolCommand.edit(vm, settings) : getAttributes(vm, settings);
    }

    private PoolCommand getAttributes(VmRecord vm, Set<VmSetting> settings) {
        long mode = memory.getLong(COMMAND_INCARNATION);
        Attributes attributes = AttributeEntry.decode(memory, ATTRIBUTES, length);
        boolean isValid = attributes != null && (mode == AS_EDIT || settings.equals(VmSetting.ALL));
        return isValid ? definition(mode, vm.withAttributes(attributes), settings) : null;
    }

    /**
     * Returns the command that a definition stands for, or null if it is invalid. Recordings up to 0.7.0 have
     * definitions too.
     */
    public static PoolCommand definition(long mode, VmRecord vm, Set<VmSetting> settings) {
        if (mode == AS_DEFINE) {
            return new PoolCommand.DefineVm(vm);
        } else if (mode == AS_ADD) {
            return vm.attributes().keys().contains(ADD_AND_START)
                    ? new PoolCommand.Protect(marked(vm, ""))
                    : new PoolCommand.AddVm(vm);
        } else if (mode == AS_EDIT) {
            return new PoolCommand.EditVm(vm, settings);
        } else if (mode == AS_EDIT_HOST && vm.allowedHosts() != HostSet.EMPTY) {
            return new PoolCommand.EditHost(Long.numberOfTrailingZeros(vm.allowedHosts()), vm.attributes());
        }
        return mode == AS_EDIT_POOL ? new PoolCommand.EditPool(vm.attributes()) : null;
    }

    @SuppressWarnings("EnumOrdinal") // The ordinals are the bits in the datagram.
    private static int bits(Set<VmSetting> settings) {
        return settings.stream().mapToInt(setting -> 1 << setting.ordinal()).sum();
    }

    /** Frees the codec's memory. Any later use throws {@link IllegalStateException}. */
    @Override
    public void close() {
        memory.close();
    }
}
