package dev.liveset.examples.libvirt;

/** Tells a running domain's own UEFI variables from blank ones, by a mark in a part of their file that OVMF leaves alone. */
final class UefiVariables {
    private static final String MARK = "BOOT-ENTRY";

    /** The event log, which lies behind the 256 KiB of variables. */
    private static final int OFFSET = 0x40100;

    private UefiVariables() {}

    static void mark(DaemonPair pair, String host, String vm) throws Exception {
        pair.type(host, "printf " + MARK + " | dd bs=1 conv=notrunc seek=" + OFFSET + " of=" + file(pair, host, vm));
    }

    static boolean areMarked(DaemonPair pair, String host, String vm) throws Exception {
        return pair.attempt(host, "grep -ao " + MARK + " " + file(pair, host, vm))
                .strip()
                .equals(MARK);
    }

    private static String file(DaemonPair pair, String host, String vm) throws Exception {
        return pair.machines.virsh(host, "dumpxml", vm).replaceFirst("(?s).*<nvram[^>]*>(.*)</nvram>.*", "$1");
    }
}
