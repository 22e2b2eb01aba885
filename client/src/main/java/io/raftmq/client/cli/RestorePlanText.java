package io.raftmq.client.cli;

import io.raftmq.client.cli.backup.Backups;
import io.raftmq.client.cli.backup.RestorePlan;
import io.raftmq.client.cli.backup.Transfer;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import io.raftmq.client.cli.support.Units;
import io.raftmq.client.ops.json.Json;
import io.raftmq.client.settings.SettingSyntax;
import io.raftmq.client.wire.proto.BackupManifest;
import io.raftmq.client.wire.proto.CreateTopicRequest;
import io.raftmq.client.wire.proto.RestoreSurvey;
import io.raftmq.client.wire.text.Counts;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The plan of a restore, as text and as JSON. */
final class RestorePlanText {
    private RestorePlanText() {}

    static Shown of(RestorePlan plan) {
        BackupManifest manifest = plan.manifest();
        Table table = new Table("TOPIC", "AS", "PARTITIONS", "REPLICAS", "RETENTION", "SIZE");
        List<Object> topics = new ArrayList<>();
        for (RestorePlan.Target each : plan.topics()) {
            CreateTopicRequest create = each.create();
            int copies = create.getSettings().getReplicationFactor();
            Duration kept = Duration.ofMillis(create.getSettings().getRetentionMs());
            long bytes = Backups.bytes(each.partitions());
            table.row(
                    each.source().getName(),
                    create.getName(),
                    partitions(plan, each),
                    copies,
                    Units.text(kept),
                    Transfer.size(bytes));
            topics.add(Json.map(
                    "topic",
                    each.source().getName(),
                    "as",
                    create.getName(),
                    "partitions",
                    create.getPartitions(),
                    "replicas",
                    copies,
                    "retention",
                    SettingSyntax.stableText(kept),
                    "bytes",
                    bytes));
        }
        long groups = count(plan, "group");
        long quotas = count(plan, "quota");
        List<String> notes = plan.notes();
        RestoreSurvey counts = plan.counts();
        List<Integer> only = plan.options().partitions();
        String text = "backup " + manifest.getId() + " of cluster "
                + manifest.getCluster().getId() + ", taken from "
                + Instant.ofEpochMilli(manifest.getStartedMs()) + " to "
                + Instant.ofEpochMilli(manifest.getFinishedMs()) + "\n" + table
                + (plan.whole()
                        ? "\nand " + Counts.of(groups, "group") + ", " + Counts.of(quotas, "quota") + ", "
                                + Counts.of(plan.users().size(), "user")
                        : "")
                + (only.isEmpty() ? "" : "\nonly the partitions " + only + (plan.inPlace() ? ", in place" : ""))
                + counts(plan) + room(plan)
                + notes.stream().map(note -> "\nnote: " + note).collect(Collectors.joining());
        return Shown.of(
                text,
                Json.map(
                        "done",
                        false,
                        "id",
                        manifest.getId(),
                        "topics",
                        topics,
                        "groups",
                        groups,
                        "quotas",
                        quotas,
                        "users",
                        plan.users().size(),
                        "onlyPartitions",
                        only,
                        "holding",
                        counts == null ? null : holding(counts),
                        "expiring",
                        counts == null ? null : expiring(counts),
                        "room",
                        plan.room().entrySet().stream()
                                .map(node -> Json.map("node", node.getKey(), "bytes", node.getValue()))
                                .toList(),
                        "notes",
                        notes));
    }

    private static long count(RestorePlan plan, String kind) {
        return plan.manifest().getItemsList().stream()
                .filter(item -> plan.whole() && item.getKind().equals(kind))
                .count();
    }

    private static String room(RestorePlan plan) {
        return "\nroom below disk.trim.percent: "
                + plan.room().entrySet().stream()
                        .map(node -> Transfer.size(node.getValue()) + " on node " + node.getKey())
                        .collect(Collectors.joining(", "));
    }

    private static String counts(RestorePlan plan) {
        RestoreSurvey counts = plan.counts();
        if (counts == null) {
            return "\nexpiring: unknown, since a node runs an older release";
        }
        return "\nholding " + Counts.of(counts.getMessages(), "message") + ", "
                + Counts.of(counts.getDeadLetters(), "dead letter") + ", "
                + Counts.of(counts.getTransactions(), "open transaction")
                + "\nexpiring: " + Counts.of(counts.getBeyondRetention(), "message") + " by retention time, at least "
                + counts.getBeyondTimeToLive() + " by time to live, "
                + Counts.of(counts.getExpiredLetters(), "dead letter")
                + ", " + Counts.of(counts.getExpiredTransactions(), "transaction") + ", "
                + Counts.of(counts.getExpiredKeys(), "claim or dedupe key", "claims or dedupe keys");
    }

    private static String partitions(RestorePlan plan, RestorePlan.Target topic) {
        int chosen = topic.source().getName().equals(plan.options().topic())
                ? plan.options().partitions().size()
                : 0;
        return (chosen == 0 ? "" : chosen + " of ") + topic.create().getPartitions();
    }

    private static Map<String, @Nullable Object> holding(RestoreSurvey counts) {
        return Json.map(
                "messages",
                counts.getMessages(),
                "deadLetters",
                counts.getDeadLetters(),
                "transactions",
                counts.getTransactions());
    }

    private static Map<String, @Nullable Object> expiring(RestoreSurvey counts) {
        return Json.map(
                "byRetention",
                counts.getBeyondRetention(),
                "byTimeToLive",
                counts.getBeyondTimeToLive(),
                "deadLetters",
                counts.getExpiredLetters(),
                "transactions",
                counts.getExpiredTransactions(),
                "keys",
                counts.getExpiredKeys());
    }
}
