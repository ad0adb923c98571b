package dev.liveset.etcd;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds out whether other applications use an etcd cluster, whose history a compaction would also remove. */
final class ForeignKeys {
    /** A key of any pool's statefile. The first group is its folder. */
    private static final Pattern OURS = Pattern.compile("([!-~]+/(?:block(?=/[0-9a-f]{8}$)|writer(?=/-?[0-9]+$)))/.*");

    /** Each pool has two folders. */
    private static final int MAX_FOLDERS = 128;

    private ForeignKeys() {}

    /** Reads the first key of each folder. Returns false if this user may not list all keys. */
    static boolean areAbsent(EtcdGateway etcd) throws IOException {
        String from = "\0";
        for (int folders = 0; folders <= MAX_FOLDERS; folders++) {
            List<EtcdAnswer> first;
            try {
                first = etcd.callMember(
                                "kv/range",
                                "{\"key\":\"" + EtcdGateway.base64(from)
                                        + "\",\"range_end\":\"AA==\",\"limit\":\"1\",\"keys_only\":true}")
                        .parts("kvs");
            } catch (EtcdRefusal e) {
                if (e.code() == EtcdRefusal.PERMISSION_DENIED) {
                    return false;
                }
                throw e;
            }
            if (first.isEmpty()) {
                return true;
            }
            Matcher key =
                    OURS.matcher(new String(EtcdGateway.decoded(first.get(0).text("key")), StandardCharsets.UTF_8));
            if (!key.matches()) {
                return false;
            }
            from = key.group(1) + "0"; // The character after the slash.
        }
        return false;
    }
}
