package dev.liveset.etcd;

import dev.liveset.words.IoReason;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks whether etcd is approaching its space quota, at which it rejects every write. Changes nothing in etcd. Only
 * one thread at a time may call {@link #check}.
 */
final class EtcdHealth {
    /**
     * What a history holds that nothing compacts.
     *
     * @param leastRevisions the limit for a small pool
     * @param revisionsPerHost the limit for each host of a larger one
     */
    record LongHistory(long leastRevisions, long revisionsPerHost) {
        /**
         * The least is about a quarter of the default quota. A host writes 2.5 times a second, and a retention of an
         * hour keeps a little over two hours, so each host gets three.
         */
        static final LongHistory USUAL = new LongHistory(300_000, 27_000);

        long revisions(long hosts) {
            return Math.max(leastRevisions, hosts * revisionsPerHost);
        }
    }

    /** With more hosts, a retention of an hour would use over half of the default quota. */
    private static final int MOST_HOSTS_FOR_AN_HOUR = 30;

    private static final long DEFAULT_QUOTA_BYTES = 2L << 30;
    private static final int USED_PERCENT = 50;
    /** The quota applies to the database file, but etcd reuses free pages before it grows the file. */
    private static final int FILE_PERCENT = 80;

    private final EtcdGateway etcd;
    private final String key;
    private final String writersRequest;
    private final LongHistory longHistory;
    private volatile boolean mayCompact;

    /**
     * Creates the check.
     *
     * @param etcd a gateway for this object's exclusive use
     * @param key a key that the user may read, in Base64
     * @param writersRequest a range request that counts the hosts which write to the statefile
     */
    EtcdHealth(EtcdGateway etcd, String key, String writersRequest, LongHistory longHistory) {
        this.writersRequest = writersRequest;
        this.longHistory = longHistory;
        this.etcd = etcd;
        this.key = key;
    }

    /** Makes the next check test the permission to compact again. Thread-safe. */
    void recheckCompaction() {
        mayCompact = false;
    }

    /**
     * Returns warnings for the operator, usually none. Throws if etcd does not answer.
     *
     * @param trustsHistory whether to tolerate a missing permission to compact while the history is short, which shows
     *     that etcd or another client is compacting it
     */
    List<String> check(boolean trustsHistory) throws IOException {
        List<String> warnings = new ArrayList<>();
        long newest = readAt(0).part("header").number("revision");
        boolean isShared = !ForeignKeys.areAbsent(etcd);
        long hosts = etcd.call("kv/range", writersRequest).number("count");
        String retention = "--auto-compaction-retention=" + (hosts > MOST_HOSTS_FOR_AN_HOUR ? "15m." : "1h.");
        if (isShared && !isHistoryShort(newest, hosts)) {
            warnings.add(
                    "Liveset does not compact etcd's history, because etcd has keys of another application, or this"
                            + " user may not list all keys. Nothing else has compacted it lately, so etcd will fill up within days"
                            + " and then refuse all writes. Run every member of etcd with " + retention);
        }
        String refusal = mayCompact || isShared ? null : probeCompaction();
        if (refusal != null) {
            // A failure counts only if etcd answers other requests, and the probe then fails again.
            refusal = probeCompaction();
            if (refusal != null && !(trustsHistory && isHistoryShort(newest, hosts))) {
                warnings.add("etcd does not allow this user to compact its history (" + refusal + "), so it will fill"
                        + " up within days and then refuse all writes. Grant the user the role root, or run every"
                        + " member of etcd with " + retention);
            }
        }
        mayCompact = refusal == null && !isShared;
        Space fullest = null;
        for (int member = 0; member < etcd.members(); member++) {
            Space space = space(etcd.to(member));
            if (space != null && space.isShort() && (fullest == null || space.percent() > fullest.percent())) {
                fullest = space;
            }
        }
        if (fullest != null) {
            // Rounded to tens, so that the text does not change with every check.
            warnings.add("etcd has used " + fullest.percent() / 10 * 10 + " % or more of its space quota of "
                    + (fullest.quotaBytes >> 20) + " MiB, and refuses all writes once that is full. Compact its history"
                    + " and run 'etcdctl defrag' on one member after the other, or raise --quota-backend-bytes.");
        }
        return warnings;
    }

    /**
     * Returns why this user cannot compact, or null if it can. The probe is harmless: etcd checks the permission first
     * and then rejects the revision, which it will never reach.
     */
    private String probeCompaction() {
        try {
            EtcdAnswer unused = etcd.call("kv/compaction", "{\"revision\":\"" + Long.MAX_VALUE + "\"}");
            return null;
        } catch (IOException e) {
            return e instanceof EtcdRefusal refusal && refusal.code() == EtcdRefusal.OUT_OF_RANGE
                    ? null
                    : IoReason.of(e);
        }
    }

    private boolean isHistoryShort(long newest, long hosts) throws IOException {
        try {
            EtcdAnswer unused = readAt(Math.max(1, newest - longHistory.revisions(hosts)));
            return false;
        } catch (EtcdRefusal e) {
            return e.code() == EtcdRefusal.OUT_OF_RANGE;
        }
    }

    private EtcdAnswer readAt(long revision) throws IOException {
        return etcd.call("kv/range", "{\"key\":\"" + key + "\",\"count_only\":true,\"revision\":\"" + revision + "\"}");
    }

    private record Space(long fileBytes, long usedBytes, long quotaBytes) {
        long percent() {
            return Math.min(100, fileBytes * 100 / quotaBytes);
        }

        boolean isShort() {
            return quotaBytes > 0 && (percent() >= FILE_PERCENT || usedBytes * 100 / quotaBytes >= USED_PERCENT);
        }
    }

    /**
     * Returns the member's space usage, or null if it is unavailable. Tries the metrics first, because they need no
     * login. Recent versions show the status only to root, and the status includes the quota only since 3.6.
     */
    private static Space space(EtcdGateway member) {
        try {
            String metrics = member.metrics();
            long quota = metric(metrics, "etcd_server_quota_backend_bytes");
            if (quota != 0) {
                return new Space(
                        metric(metrics, "etcd_mvcc_db_total_size_in_bytes"),
                        metric(metrics, "etcd_mvcc_db_total_size_in_use_in_bytes"),
                        quota);
            }
            EtcdAnswer status = member.callMember("maintenance/status", "{}");
            quota = status.number("dbSizeQuota");
            return new Space(
                    status.number("dbSize"), status.number("dbSizeInUse"), quota == 0 ? DEFAULT_QUOTA_BYTES : quota);
        } catch (IOException e) {
            return null; // The other members hold the same data.
        }
    }

    /** Returns 0 if the metric is missing. */
    private static long metric(String metrics, String name) {
        try {
            return metrics.lines()
                    .filter(line -> line.startsWith(name + " "))
                    .mapToLong(line -> (long) Double.parseDouble(line.substring(name.length())))
                    .findFirst()
                    .orElse(0);
        } catch (NumberFormatException e) {
            return 0;
        }
    }
}
