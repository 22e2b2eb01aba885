package io.raftmq.client.cli;

import io.raftmq.client.RaftMqClient;
import io.raftmq.client.admin.BackupCalls;
import io.raftmq.client.admin.ClusterAdmin;
import io.raftmq.client.cli.backup.Backups;
import io.raftmq.client.cli.backup.RestorePlan;
import io.raftmq.client.cli.backup.RestoreRun;
import io.raftmq.client.cli.backup.Transfer;
import io.raftmq.client.cli.support.Json;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import io.raftmq.client.cli.support.Units;
import io.raftmq.client.wire.proto.BackupManifest;
import io.raftmq.client.wire.proto.CreateTopicRequest;
import io.raftmq.client.wire.text.Counts;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Restores a backup. */
@Command(
        name = "restore",
        description = {
            "Restores a backup to a new cluster, or one topic to its own cluster.",
            "Prints a plan and verifies the backup before it changes anything. Run it again to continue after a failure."
        },
        footer = {
            "",
            "Examples:",
            "  raftmq restore /backups/raftmq",
            "  raftmq restore /backups/raftmq --topic orders --as orders-restored"
        })
final class RestoreCommand implements Callable<Integer> {
    private final RootCommand root;

    @Mixin
    private StoreOptions store = new StoreOptions();

    @Mixin
    private TransferOptions transfer = new TransferOptions();

    @Mixin
    private PlanConfirmation confirmation = new PlanConfirmation();

    @Option(names = "--id", paramLabel = "ID", description = "The backup. Default: the newest")
    private @Nullable String id;

    @Option(names = "--topic", paramLabel = "TOPIC", description = "Restore only this topic")
    private @Nullable String topic;

    @Option(names = "--as", paramLabel = "TOPIC", description = "With --topic: its new name")
    private @Nullable String as;

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description = "Replication factor. Default: each topic's own, at most the number of nodes")
    private @Nullable Integer replicas;

    @Option(
            names = "--retention",
            paramLabel = "DURATION",
            description = "Retention time of the restored topics, or 'none'. Default: each topic's own")
    private @Nullable Duration retention;

    @Option(names = "--skip-users", description = "Do not restore users")
    private boolean skipUsers;

    RestoreCommand(RootCommand root) {
        this.root = root;
    }

    @Override
    public Integer call() throws IOException {
        if (as != null && topic == null) {
            throw new IllegalArgumentException("--as needs --topic");
        }
        Transfer paced = transfer.start(root);
        Backups backups = new Backups(store.openExisting(root));
        BackupManifest manifest = backups.manifest(id);
        try (RaftMqClient client = root.connect()) {
            BackupCalls cluster = ((ClusterAdmin) client.admin()).backups();
            RestorePlan plan = RestorePlan.of(
                    manifest, cluster, new RestorePlan.Options(topic, as, replicas, retention, skipUsers));
            confirmation.require(root, shown(plan));
            backups.verify(manifest, plan.partitions(), paced);
            new RestoreRun(cluster, backups, plan, paced).run();
            List<String> names =
                    plan.topics().stream().map(each -> each.create().getName()).toList();
            root.print(Shown.of(
                    "restored " + Counts.of(names.size(), "topic") + " from backup " + manifest.getId(),
                    Json.map("done", true, "id", manifest.getId(), "topics", names)));
        }
        return ExitCodes.OK;
    }

    private static Shown shown(RestorePlan plan) {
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
                    create.getPartitions(),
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
                    Units.jsonText(kept),
                    "bytes",
                    bytes));
        }
        long groups = count(plan, "group");
        long quotas = count(plan, "quota");
        List<String> notes = notes(plan);
        String text = "backup " + manifest.getId() + " of cluster "
                + manifest.getCluster().getId() + ", taken from "
                + Instant.ofEpochMilli(manifest.getStartedMs()) + " to "
                + Instant.ofEpochMilli(manifest.getFinishedMs()) + "\n" + table
                + (plan.whole()
                        ? "\nand " + Counts.of(groups, "group") + ", " + Counts.of(quotas, "quota") + ", "
                                + Counts.of(plan.users().size(), "user")
                        : "")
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
                        "notes",
                        notes));
    }

    private static long count(RestorePlan plan, String kind) {
        return plan.manifest().getItemsList().stream()
                .filter(item -> plan.whole() && item.getKind().equals(kind))
                .count();
    }

    private static List<String> notes(RestorePlan plan) {
        List<String> notes = new ArrayList<>();
        notes.add(
                "messages older than the retention time are deleted once their topic opens; --retention none keeps them");
        if (!plan.existingUsers().isEmpty()) {
            notes.add("these users exist and stay as they are: " + String.join(", ", plan.existingUsers()));
        }
        long sealed = plan.users().stream()
                .filter(user -> !user.getSealedSecret().isEmpty())
                .count();
        if (sealed > 0) {
            notes.add(Counts.of(sealed, "user has", "users have")
                    + " a signing secret, which works only if access.key-file has the old cluster's key");
        }
        return notes;
    }
}
