package io.raftmq.client.cli;

import io.raftmq.client.PartitionUsage;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.cli.support.Table;
import io.raftmq.client.cli.support.Units;
import io.raftmq.client.ops.UsageTotals;
import io.raftmq.client.wire.Printable;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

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

    /** A warning for a user who may expect the archive to outlive the retention. */
    static Optional<String> shortRetention(TopicSettings given, TopicSettings now) {
        if (now.localRetention() == null || (given.localRetention() == null && given.localRetentionBytes() == null)) {
            return Optional.empty();
        }
        Duration time = Objects.requireNonNull(now.retention());
        long bytes = Objects.requireNonNull(now.retentionBytes());
        boolean byTime = !time.isNegative() && time.compareTo(now.localRetention()) <= 0;
        return byTime || (bytes > 0 && bytes <= Objects.requireNonNull(now.localRetentionBytes()))
                ? Optional.of(
                        "the retention does not exceed the local retention, and deletes archived messages too; raise "
                                + (byTime ? "--retention" : "--retention-bytes") + " to keep more history")
                : Optional.empty();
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
