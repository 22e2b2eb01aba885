package io.raftmq.client.cli;

import io.raftmq.client.Admin;
import io.raftmq.client.PartitionUsage;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.cli.support.Table;
import io.raftmq.client.cli.support.Units;
import io.raftmq.client.ops.UsageTotals;
import io.raftmq.client.wire.Printable;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;

/** Describes a topic's tiered storage. The texts are empty for a topic without it. */
final class TierText {
    private TierText() {}

    static String settings(TopicSettings settings) {
        Duration time = settings.localRetention();
        return time == null
                ? ""
                : ", local retention " + Units.text(time) + ", local retention bytes " + settings.localRetentionBytes();
    }

    static String usage(UsageTotals totals) {
        PartitionUsage.Tier total = totals.tier();
        if (total == null) {
            return "";
        }
        Table table = new Table("PARTITION", "LOCAL BYTES", "ARCHIVED BYTES", "BYTES TO UPLOAD", "UPLOAD LAG");
        for (PartitionUsage each : totals.partitions()) {
            if (each.tier() != null) {
                addRow(table, each.partition().partition(), each.tier());
            }
        }
        addRow(table, "total", total);
        return "\n\n" + table
                + (total.storeFailure().isEmpty()
                        ? ""
                        : "\nthe object store fails: " + Printable.line(total.storeFailure()));
    }

    /** Warns a user who has just given a local retention if it will not have the expected effect. */
    static void warnAfterChange(RootCommand root, Admin admin, Map<String, String> given, TopicDescription topic) {
        TopicSettings now = topic.settings();
        if (now.localRetention() == null
                || !(given.containsKey("local-retention") || given.containsKey("local-retention-bytes"))) {
            return;
        }
        Duration time = Objects.requireNonNull(now.retention());
        long bytes = Objects.requireNonNull(now.retentionBytes());
        boolean byTime = !time.isNegative() && time.compareTo(now.localRetention()) <= 0;
        if (byTime || (bytes > 0 && bytes <= Objects.requireNonNull(now.localRetentionBytes()))) {
            root.warn("the retention does not exceed the local retention, and deletes archived messages too; raise "
                    + (byTime ? "--retention" : "--retention-bytes") + " to keep more history");
        }
        try {
            admin.diagnose().findings().stream()
                    .filter(finding -> finding.check().equals("tier-store"))
                    .forEach(finding -> root.warn(Printable.line(finding.problem())));
        } catch (RaftMqException e) {
            root.warn("the topic was changed, but the object store could not be checked: " + e.getMessage());
        }
    }

    private static void addRow(Table table, Object name, PartitionUsage.Tier tier) {
        table.row(
                name,
                tier.localBytes(),
                tier.archivedBytes(),
                tier.unarchivedBytes(),
                Units.text(tier.uploadLag().withNanos(0)));
    }
}
