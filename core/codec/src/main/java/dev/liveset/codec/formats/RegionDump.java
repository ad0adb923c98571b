package dev.liveset.codec.formats;

import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.codec.bytes.DiskId;
import dev.liveset.codec.bytes.PoolIds;
import dev.liveset.codec.bytes.Seal;
import dev.liveset.codec.region.AreaHeaderCodec;
import dev.liveset.codec.region.Geometry;
import dev.liveset.codec.region.LastWordsCodec;
import dev.liveset.codec.region.ManifestCodec;
import dev.liveset.codec.region.PoolTableCodec;
import dev.liveset.codec.region.SlotCodec;
import dev.liveset.codec.region.SlotLayout;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.Answer;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.ConfirmedDead;
import dev.liveset.recovery.table.LastWords;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.RegionKind;
import dev.liveset.statefile.StatefileVdi;
import dev.liveset.words.IoReason;
import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Decodes the extension area for a {@link StatefileDump}. */
final class RegionDump {
    private final StatefileVdi image;
    private final Seal seal;
    private final PoolIds ids;

    RegionDump(StatefileVdi image, PoolIds ids, PoolKeys keys) {
        this.image = image;
        this.ids = ids;
        this.seal = keys.seal();
    }

    void addTo(List<StatefileDump.Part> parts) {
        try (CheckedMemory page = CheckedMemory.allocate(CheckedMemory.PAGE_BYTES)) {
            image.read(Geometry.AREA, page.buffer(0, CheckedMemory.PAGE_BYTES));
            AreaHeaderCodec header = new AreaHeaderCodec(ids, seal);
            parts.add(new StatefileDump.Part(
                    "extension", Geometry.AREA, header.verdict(page, 0), header.fields(page, 0)));
            header.stated(page, 0).ifPresent(geometry -> addRegions(geometry, parts));
        } catch (IOException e) {
            parts.add(new StatefileDump.Part("extension", Geometry.AREA, "unreadable: " + IoReason.of(e), Map.of()));
        }
    }

    private void addRegions(Geometry geometry, List<StatefileDump.Part> parts) {
        for (int host = 0; host < Math.min(geometry.hosts(), ids.hostCount()); host++) {
            for (RegionKind kind : RegionKind.values()) {
                for (int slot = 0; slot < Geometry.SLOTS; slot++) {
                    parts.add(slotPart(geometry, host, kind, slot));
                }
            }
        }
    }

    private StatefileDump.Part slotPart(Geometry geometry, int host, RegionKind kind, int slot) {
        int slotBytes = geometry.slotBytes(kind);
        long offset = geometry.slotOffset(host, kind, slot);
        String name = String.format(
                Locale.ROOT, "host[%2d].%s.slot[%d]", host, kind.name().toLowerCase(Locale.ROOT), slot);
        try {
            return offset + slotBytes <= image.sizeBytes()
                    ? slotPart(name, offset, slotBytes, host, kind)
                    : new StatefileDump.Part(
                            name, offset, "unreadable: the disk ends at byte " + image.sizeBytes(), Map.of());
        } catch (IOException e) {
            return new StatefileDump.Part(name, offset, "unreadable: " + IoReason.of(e), Map.of());
        }
    }

    private StatefileDump.Part slotPart(String name, long offset, int slotBytes, int host, RegionKind kind)
            throws IOException {
        try (CheckedMemory memory = CheckedMemory.allocate(slotBytes)) {
            image.read(offset, memory.buffer(0, slotBytes));
            if (memory.getInt(SlotLayout.MAGIC) == 0) {
                return new StatefileDump.Part(name, offset, StatefileDump.Part.NEVER_WRITTEN, Map.of());
            }
            Object content = fits(memory) ? decode(memory, host, kind) : null;
            return new StatefileDump.Part(
                    name, offset, verdict(memory, host, kind, content != null), fields(memory, content));
        }
    }

    private String verdict(CheckedMemory memory, int host, RegionKind kind, boolean makesSense) {
        if (memory.getInt(SlotLayout.MAGIC) != SlotLayout.magic(kind)) {
            return "wrong signature";
        }
        if (memory.getInt(SlotLayout.VERSION) != SlotLayout.VERSION_VALUE) {
            return "unknown version " + memory.getInt(SlotLayout.VERSION);
        }
        if (!ids.generation.matchesBinary(memory, SlotLayout.GENERATION)) {
            return "of another generation";
        }
        // If a host never wrote its section, only its slots identify it.
        DiskId[] writer = new DiskId[host + 1];
        Arrays.fill(writer, DiskId.ofBinary(memory, SlotLayout.HOST_ID));
        SlotCodec slot = new SlotCodec(new PoolIds(ids.generation, writer, true), seal);
        return switch (fits(memory) ? slot.sealed(memory, 0) : Seal.Verdict.CORRUPT) {
            case CORRUPT -> "wrong CRC: torn or damaged";
            case FORGED -> "the HMAC matches none of the given keys";
            case AUTHENTIC ->
                makesSense && slot.isValid(memory, 0, memory.sizeBytes(), kind, host)
                        ? StatefileDump.Part.VALID
                        : "a field is out of range";
        };
    }

    private static boolean fits(CheckedMemory memory) {
        int content = memory.getInt(SlotLayout.CONTENT_BYTES);
        return content >= 0 && content <= memory.sizeBytes() - SlotLayout.CONTENT;
    }

    private static Object decode(CheckedMemory memory, int host, RegionKind kind) {
        return switch (kind) {
            case MANIFEST -> ManifestCodec.decode(host, memory, 0);
            case MASTER -> PoolTableCodec.decode(memory, 0);
            case LAST_WORDS -> LastWordsCodec.decode(host, memory, 0);
        };
    }

    /**
     * Returns the fields of any well-formed content, even if a host would reject it: the decoders do not check the
     * seal.
     */
    private static Map<String, Object> fields(CheckedMemory memory, Object content) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("version", memory.getInt(SlotLayout.VERSION));
        fields.put("generation", DiskId.binaryText(memory, SlotLayout.GENERATION));
        fields.put("host_uuid", DiskId.binaryText(memory, SlotLayout.HOST_ID));
        fields.put("incarnation", memory.getLong(SlotLayout.INCARNATION));
        fields.put("sequence", memory.getLong(SlotLayout.SEQUENCE));
        fields.put("content_bytes", memory.getInt(SlotLayout.CONTENT_BYTES));
        Seal.addFields(memory, SlotLayout.CRC, "", fields);
        if (content instanceof Manifest manifest) {
            addManifest(manifest, fields);
        } else if (content instanceof PoolTable table) {
            addTable(table, fields);
        } else if (content instanceof LastWords words) {
            fields.put("code", words.code());
            fields.put("evidence", words.evidence());
        }
        return fields;
    }

    private static void addManifest(Manifest manifest, Map<String, Object> fields) {
        fields.put("boot_id", String.format(Locale.ROOT, "%016x%016x", manifest.bootIdHigh(), manifest.bootIdLow()));
        fields.put("machine", Integer.toHexString(manifest.machine()));
        fields.put("armed", manifest.armed() ? 1 : 0);
        fields.put("watchdog_timeout_ms", manifest.watchdogTimeoutMillis());
        fields.put("promised_epoch", manifest.promisedEpoch());
        fields.put("memory_mib", manifest.memoryMib());
        fields.put("claims", manifest.claims().stream().map(Claim::toString).toList());
        if (!manifest.foreign().isEmpty()) {
            fields.put(
                    "foreign",
                    manifest.foreign().stream()
                            .map(other -> other.vm().toString())
                            .toList());
        }
        fields.put("answers", manifest.answers().stream().map(Answer::toString).toList());
    }

    private static void addTable(PoolTable table, Map<String, Object> fields) {
        fields.put("epoch", table.epoch());
        fields.put("table_sequence", table.sequence());
        fields.put("ha_enabled", table.haEnabled() ? 1 : 0);
        fields.put("host_failures_to_tolerate", table.hostFailuresToTolerate());
        fields.put(
                "confirmed_dead",
                table.confirmedDead().stream().map(ConfirmedDead::toString).toList());
        fields.put("vms", table.vms().stream().map(VmRecord::toString).toList());
        if (!table.poolAttributes().isEmpty()) {
            fields.put("pool_attributes", table.poolAttributes().text());
        }
        if (!table.hostAttributes().isEmpty()) {
            fields.put(
                    "host_attributes",
                    table.hostAttributes().stream().map(Attributes::text).toList());
        }
    }
}
