package dev.liveset.member;

import dev.liveset.PoolConfig;
import dev.liveset.recovery.PoolTable;
import dev.liveset.recovery.VmList;

/** Writes every setting of a pool as text (FORMATS.md, "Attributes"). Unset values are written too, so they are restored. */
@SuppressWarnings("deprecation") // VmList still defines the lines of an export.
final class PoolExport {
    private PoolExport() {}

    static String write(PoolTable table, PoolConfig pool) {
        StringBuilder text = new StringBuilder(VmList.HEADING);
        for (int host = 0; host < pool.hostCount(); host++) {
            if (!pool.host(host).isVacant()) {
                text.append("host ").append(VmList.word(pool.host(host), pool));
                SettingValues.ofHost(table.hostAttributes(host), pool)
                        .forEach((key, value) -> text.append(" " + key + "=" + value));
                text.append('\n');
            }
        }
        table.vms().forEach(vm -> text.append(VmList.write(vm, pool)).append('\n'));
        SettingValues.ofPool(table, pool).forEach((key, value) -> text.append("pool " + key + "=" + value + "\n"));
        return text.toString();
    }
}
