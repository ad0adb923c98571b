package dev.liveset.codec.formats;

import dev.liveset.HostSet;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.codec.bytes.DiskId;
import dev.liveset.codec.bytes.PoolIds;
import dev.liveset.codec.bytes.Seal;
import dev.liveset.codec.bytes.Trailer;
import dev.liveset.codec.bytes.TrailerLayout;
import dev.liveset.codec.section.BlankSection;
import dev.liveset.codec.section.BootHistoryCodec;
import dev.liveset.codec.section.GlobalSectionCodec;
import dev.liveset.codec.section.GlobalSectionLayout;
import dev.liveset.codec.section.HostSectionCodec;
import dev.liveset.codec.section.HostSectionLayout;
import dev.liveset.internal.Phase;
import dev.liveset.internal.PoolState;
import dev.liveset.statefile.StatefileVdi;
import dev.liveset.statefile.sections.BootHistory;
import dev.liveset.statefile.sections.BootRecord;
import dev.liveset.statefile.sections.GlobalSection;
import dev.liveset.statefile.sections.HostSection;
import dev.liveset.words.IoReason;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Decodes the sections for a {@link StatefileDump}. */
public final class SectionDump {
    private static final int SECTION = GlobalSectionLayout.SECTION_BYTES;
    private static final String NO_ID = "0".repeat(DiskId.ASCII_BYTES);

    private final CheckedMemory memory;
    /** The read error of each section, starting with the global section; null if the section is readable. */
    private final String[] trouble = new String[HostSet.MAX_HOSTS + 1];

    private final int hosts;
    private final PoolIds ids;
    private final Trailer trailer;
    private final boolean checksSignatures;

    public SectionDump(StatefileVdi image, PoolKeys keys, CheckedMemory memory) {
        this.memory = memory;
        for (int place = 0; place <= HostSet.MAX_HOSTS; place++) {
            trouble[place] = read(image, place);
        }
        int stated = memory.getInt(GlobalSectionLayout.CONFIG_HOSTS);
        this.hosts = trouble[0] == null && stated > 0 && stated <= HostSet.MAX_HOSTS ? stated : HostSet.MAX_HOSTS;
        DiskId[] found = new DiskId[hosts];
        for (int host = 0; host < hosts; host++) {
            found[host] = idAt(HostSectionLayout.offset(host) + HostSectionLayout.HOST_ID);
        }
        this.ids = new PoolIds(idAt(GlobalSectionLayout.GENERATION), found, false);
        this.trailer = new Trailer(ids, keys.seal());
        this.checksSignatures = keys.isPresent();
    }

    private String read(StatefileVdi image, int place) {
        try {
            image.read((long) place * SECTION, memory.buffer(place * SECTION, SECTION));
            return null;
        } catch (IOException e) {
            memory.zero(place * SECTION, SECTION);
            return IoReason.of(e);
        }
    }

    /** Returns the id at the offset, or an id of zeros if the bytes are not an id. */
    private DiskId idAt(int offset) {
        String text = text(offset);
        return new DiskId(text.matches("[0-9a-fA-F]{32}") ? text : NO_ID);
    }

    /** Returns the generation and host ids found in the image. */
    public PoolIds ids() {
        return ids;
    }

    public void addTo(List<StatefileDump.Part> parts) {
        parts.add(
                trouble[0] == null
                        ? new StatefileDump.Part("global", 0, judgeGlobal(), globalFields())
                        : unreadable("global", 0, trouble[0]));
        for (int host = 0; host < HostSet.MAX_HOSTS; host++) {
            int at = HostSectionLayout.offset(host);
            String name = String.format(Locale.ROOT, "host[%2d]", host);
            if (trouble[host + 1] != null) {
                if (host < hosts) {
                    parts.add(unreadable(name, at, trouble[host + 1]));
                }
                continue;
            }
            StatefileDump.Part part = new StatefileDump.Part(name, at, judgeHost(host, at), hostFields(at));
            // Show the section of an unconfigured host only if it has been written or is damaged.
            if (host < hosts || !part.isNeverWritten()) {
                parts.add(part);
            }
        }
    }

    /** A section that cannot be read has no fields to show. */
    private static StatefileDump.Part unreadable(String name, int at, String why) {
        return new StatefileDump.Part(name, at, "unreadable: " + why, Map.of());
    }

    private String judgeGlobal() {
        String frame = judgeFrame(
                0,
                GlobalSectionLayout.SIGNATURE_VALUE,
                GlobalSectionLayout.VERSION,
                GlobalSectionLayout.END_MARKER,
                GlobalSectionLayout.END_MARKER_VALUE);
        if (frame != null) {
            return frame;
        }
        if (memory.getInt(GlobalSectionLayout.VERSION) != GlobalSectionLayout.VERSION_VALUE) {
            return "unknown version " + memory.getInt(GlobalSectionLayout.VERSION);
        }
        return switch (new GlobalSectionCodec(ids, trailer).decode(memory, 0, new GlobalSection())) {
            case VALID ->
                StatefileDump.Part.VALID + ", " + vouched(0, GlobalSectionLayout.TRAILER, TrailerLayout.GLOBAL_MAGIC);
            case UNTRUSTED -> "the HMAC matches none of the given keys";
            default -> "a field is out of range";
        };
    }

    private String judgeHost(int host, int at) {
        if (BlankSection.stands(memory, at)) {
            return "overwritten by host index " + memory.getInt(at + BlankSection.WRITER)
                    + ", as it could not be read while its host was dead";
        }
        String frame = judgeFrame(
                at,
                HostSectionLayout.SIGNATURE_VALUE,
                HostSectionLayout.SEQUENCE,
                HostSectionLayout.END_MARKER,
                HostSectionLayout.END_MARKER_VALUE);
        if (frame != null) {
            return frame;
        }
        DiskId id = idAt(at + HostSectionLayout.HOST_ID);
        DiskId[] found = new DiskId[host + 1];
        Arrays.fill(found, id);
        PoolIds alone = new PoolIds(ids.generation, found, false);
        return switch (new HostSectionCodec(alone, trailer).decode(host, memory, at, new HostSection())) {
            case VALID ->
                StatefileDump.Part.VALID + ", " + vouched(at, HostSectionLayout.TRAILER, TrailerLayout.HOST_MAGIC);
            case NEVER_WRITTEN -> StatefileDump.Part.NEVER_WRITTEN;
            case UNTRUSTED -> "the HMAC matches none of the given keys";
            default ->
                memory.getInt(at + HostSectionLayout.HOST_INDEX) == host
                        ? "a field is out of range"
                        : "it is the section of another index";
        };
    }

    private String judgeFrame(int at, int signature, int sumBegin, int end, int endMarker) {
        if (memory.getInt(at) != signature || memory.getInt(at + 4) != ~signature >> 3) {
            return "wrong signature: not a section, or never formatted";
        }
        int sum = memory.sumWords(at, sumBegin, end);
        if (memory.getInt(at + HostSectionLayout.CHECKSUM) != sum) {
            return "wrong checksum: it should be " + hex(sum);
        }
        return memory.getInt(at + end) == endMarker ? null : "wrong end marker";
    }

    private String vouched(int at, int offset, int magic) {
        return switch (trailer.check(memory, at, offset, magic)) {
            case VALID ->
                checksSignatures || !Seal.isSigned(memory, at + offset + TrailerLayout.CRC)
                        ? "with our trailer"
                        : "with our trailer, signed; no key was given to check it";
            case MISSING -> "without our trailer";
            case WRONG_VERSION -> "with a trailer of an unknown newer version";
            case WRONG_GENERATION -> "but the trailer is of another generation";
            case CORRUPT -> "but the trailer does not fit it: overwritten by xhad, or torn";
            case FORGED -> "but the HMAC matches none of the given keys";
        };
    }

    private Map<String, Object> globalFields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        addFrame(fields, 0);
        fields.put("version", memory.getInt(GlobalSectionLayout.VERSION));
        fields.put("length_global", memory.getInt(GlobalSectionLayout.LENGTH_GLOBAL));
        fields.put("length_host", memory.getInt(GlobalSectionLayout.LENGTH_HOST));
        fields.put("max_hosts", memory.getInt(GlobalSectionLayout.MAX_HOSTS));
        fields.put("generation", text(GlobalSectionLayout.GENERATION));
        fields.put("pool_state", named(PoolState.values(), memory.getInt(GlobalSectionLayout.POOL_STATE)));
        fields.put("master", text(GlobalSectionLayout.MASTER));
        fields.put("config_hosts", memory.getInt(GlobalSectionLayout.CONFIG_HOSTS));
        fields.put("end_marker", hex(memory.getInt(GlobalSectionLayout.END_MARKER)));
        addTrailer(fields, GlobalSectionLayout.TRAILER, TrailerLayout.GLOBAL_MAGIC);
        return fields;
    }

    private Map<String, Object> hostFields(int at) {
        Map<String, Object> fields = new LinkedHashMap<>();
        addFrame(fields, at);
        fields.put("sequence", Integer.toUnsignedLong(memory.getInt(at + HostSectionLayout.SEQUENCE)));
        fields.put("host_index", memory.getInt(at + HostSectionLayout.HOST_INDEX));
        fields.put("host_uuid", text(at + HostSectionLayout.HOST_ID));
        fields.put("excluded", memory.getInt(at + HostSectionLayout.EXCLUDED));
        fields.put("starting", memory.getInt(at + HostSectionLayout.STARTING));
        for (int host = 0; host < hosts; host++) {
            int age = host * Integer.BYTES;
            String index = String.format(Locale.ROOT, "[%2d]", host);
            fields.put("since_last_hb_receipt" + index, memory.getInt(at + HostSectionLayout.SINCE_HEARTBEAT + age));
            fields.put("since_last_sf_update" + index, memory.getInt(at + HostSectionLayout.SINCE_STATEFILE + age));
        }
        fields.put("since_agent_restart", memory.getInt(at + HostSectionLayout.SINCE_AGENT_RESTART));
        fields.put("current_liveset", set(at + HostSectionLayout.CURRENT_LIVESET));
        fields.put("proposed_liveset", set(at + HostSectionLayout.PROPOSED_LIVESET));
        fields.put("hbdomain", set(at + HostSectionLayout.HBDOMAIN));
        fields.put("sfdomain", set(at + HostSectionLayout.SFDOMAIN));
        fields.put("lock_request", memory.getInt(at + HostSectionLayout.LOCK_REQUEST));
        fields.put("lock_grant", set(at + HostSectionLayout.LOCK_GRANT));
        fields.put("phase", named(Phase.values(), memory.getInt(at + HostSectionLayout.PHASE)));
        fields.put("weight", memory.getInt(at + HostSectionLayout.WEIGHT));
        fields.put("end_marker", hex(memory.getInt(at + HostSectionLayout.END_MARKER)));
        if (addTrailer(fields, at + HostSectionLayout.TRAILER, TrailerLayout.HOST_MAGIC)) {
            fields.put("trailer.excluded_hosts", set(at + HostSectionLayout.EXCLUDED_HOSTS));
            fields.put("trailer.lives_at_most_ms", memory.getInt(at + HostSectionLayout.LIVES_AT_MOST));
            fields.put("trailer.release", memory.getInt(at + HostSectionLayout.RELEASE));
            fields.put("trailer.network_signs", memory.getInt(at + HostSectionLayout.NETWORK_SIGNS));
            fields.put("trailer.machine", hex(memory.getInt(at + HostSectionLayout.MACHINE)));
            fields.put("trailer.hosts_digest", hex(memory.getInt(at + HostSectionLayout.HOSTS_DIGEST)));
            fields.put("trailer.timings_digest", hex(memory.getInt(at + HostSectionLayout.TIMINGS_DIGEST)));
            addHistory(fields, BootHistoryCodec.read(memory, at));
        }
        return fields;
    }

    private static void addHistory(Map<String, Object> fields, BootHistory history) {
        if (history == null) {
            return;
        }
        fields.put("history.boot", Long.toHexString(history.boot()));
        fields.put("history.first", history.first());
        fields.put("history.status", history.status().name());
        for (int i = 0; i < history.records().size(); i++) {
            BootRecord record = history.records().get(i);
            fields.put(
                    String.format(Locale.ROOT, "history.record[%2d]", i),
                    String.format(
                            Locale.ROOT,
                            "host %014x, %d to %d: %s%s",
                            record.host() >>> 8,
                            record.first(),
                            record.last(),
                            record.end(),
                            record.handled() ? ", handled" : ""));
        }
    }

    private void addFrame(Map<String, Object> fields, int at) {
        fields.put("sig", hex(memory.getInt(at)));
        fields.put("sig_inv", hex(memory.getInt(at + GlobalSectionLayout.SIGNATURE_INVERTED)));
        fields.put("checksum", hex(memory.getInt(at + GlobalSectionLayout.CHECKSUM)));
    }

    private boolean addTrailer(Map<String, Object> fields, int at, int magic) {
        if (memory.getInt(at + TrailerLayout.MAGIC) != magic) {
            return false;
        }
        fields.put("trailer.version", memory.getInt(at + TrailerLayout.VERSION));
        fields.put("trailer.incarnation", memory.getLong(at + TrailerLayout.INCARNATION));
        fields.put("trailer.sequence", memory.getLong(at + TrailerLayout.SEQUENCE));
        fields.put("trailer.region_sequence", memory.getLong(at + TrailerLayout.REGION_SEQUENCE));
        fields.put("trailer.policy", memory.getInt(at + TrailerLayout.POLICY));
        fields.put("trailer.watchdog_timeout_ms", memory.getInt(at + TrailerLayout.WATCHDOG_TIMEOUT));
        fields.put("trailer.generation", DiskId.binaryText(memory, at + TrailerLayout.GENERATION));
        Seal.addFields(memory, at + TrailerLayout.CRC, "trailer.", fields);
        return true;
    }

    /** Returns the text with zeros omitted and other unprintable characters replaced by dots. */
    private String text(int offset) {
        byte[] bytes = new byte[DiskId.ASCII_BYTES];
        memory.getBytes(offset, bytes, 0, bytes.length);
        return new String(bytes, StandardCharsets.ISO_8859_1).replace("\0", "").replaceAll("[^ -~]", ".");
    }

    private String set(int offset) {
        return HostSet.format(memory.getLong(offset), hosts);
    }

    private static String named(Enum<?>[] names, int number) {
        return number >= 0 && number < names.length ? number + " " + names[number] : number + " (unknown)";
    }

    private static String hex(int value) {
        return String.format(Locale.ROOT, "0x%08x", value);
    }
}
