package io.raftmq.client.cli;

import io.raftmq.client.RaftMqClient;
import io.raftmq.client.admin.ClusterAdmin;
import io.raftmq.client.cli.backup.BackupRun;
import io.raftmq.client.cli.backup.Backups;
import io.raftmq.client.cli.backup.Gap;
import io.raftmq.client.cli.backup.Prune;
import io.raftmq.client.cli.backup.Transfer;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import io.raftmq.client.objectstore.BadBackupException;
import io.raftmq.client.objectstore.ObjectStore;
import io.raftmq.client.ops.json.Json;
import io.raftmq.client.wire.proto.BackupManifest;
import io.raftmq.client.wire.proto.BackupTopic;
import io.raftmq.client.wire.text.Counts;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Backups. */
@Command(
        name = "backup",
        description = "Backs up a running cluster to a directory or an S3 store, and manages the backups.",
        footer = {
            "",
            "Examples:",
            "  raftmq backup create /backups/raftmq",
            "  raftmq backup list /backups/raftmq",
            "  raftmq backup verify /backups/raftmq",
            "  raftmq backup prune /backups/raftmq --keep 7"
        })
final class BackupCommand {
    private final RootCommand root;

    BackupCommand(RootCommand root) {
        this.root = root;
    }

    @Command(
            description = "Takes a backup. Copies only the messages that the store lacks."
                    + " Exits with an error status if a partition could not be saved.")
    int create(
            @Mixin StoreOptions store,
            @Mixin TransferOptions transfer,
            @Option(names = "--full", description = "Copy everything, and reuse no chunk") boolean full,
            @Option(names = "--skip-users", description = "Leave out users and their password verifiers")
                    boolean skipUsers)
            throws IOException {
        ObjectStore to = store.open(root);
        Transfer paced = transfer.start(root);
        try (RaftMqClient client = root.connect()) {
            BackupRun.Result result = new BackupRun(((ClusterAdmin) client.admin()).backups(), to, paced, root::warn)
                    .run(full, skipUsers);
            Map<String, @Nullable Object> json = json(result.manifest());
            json.put("writtenBytes", result.writtenBytes());
            root.print(Shown.of(
                    "created " + summary(result.manifest()) + ", of which " + Transfer.size(result.writtenBytes())
                            + " are new",
                    json));
            requireComplete(result.manifest());
        }
        return ExitCodes.OK;
    }

    @Command(
            description =
                    "Lists the backups, oldest first. Needs no cluster. Exits with an error status if a manifest is damaged.")
    int list(@Mixin StoreOptions store) throws IOException {
        Backups backups = new Backups(store.openExisting(root));
        Table table = new Table("ID", "FINISHED", "CLUSTER", "TOPICS", "SIZE", "STATUS");
        List<Object> rows = new ArrayList<>();
        int exit = ExitCodes.OK;
        for (String id : backups.ids()) {
            try {
                BackupManifest manifest = backups.manifest(id);
                table.row(
                        id,
                        Instant.ofEpochMilli(manifest.getFinishedMs()),
                        manifest.getCluster().getId(),
                        manifest.getTopicsCount(),
                        Transfer.size(Backups.bytes(manifest.getPartitionsList())),
                        manifest.getGapsCount() == 0 ? "complete" : "incomplete");
                rows.add(json(manifest));
            } catch (BadBackupException e) {
                root.warn(String.valueOf(e.getMessage()));
                exit = ExitCodes.FAILED;
            }
        }
        root.print(Shown.of(table.toString(), rows));
        return exit;
    }

    @Command(
            description = "Reads and checks every chunk of a backup. Needs no cluster. Fails for an incomplete backup.")
    int verify(
            @Mixin StoreOptions store,
            @Mixin TransferOptions transfer,
            @Option(names = "--id", paramLabel = "ID", description = "The backup. Default: the newest") @Nullable
                    String id)
            throws IOException {
        Backups backups = new Backups(store.openExisting(root));
        BackupManifest manifest = backups.manifest(id);
        backups.verify(manifest, manifest.getPartitionsList(), transfer.start(root));
        root.print(Shown.of("verified " + summary(manifest), json(manifest)));
        requireComplete(manifest);
        return ExitCodes.OK;
    }

    @Command(
            description =
                    "Deletes all but the newest backups, and the chunks that these do not need. Needs no cluster.")
    int prune(
            @Mixin StoreOptions store,
            @Option(
                            names = "--keep",
                            paramLabel = "N",
                            required = true,
                            description = "How many backups to keep. The newest complete one is always kept")
                    int keep,
            @Mixin PlanConfirmation confirmation)
            throws IOException {
        Prune prune = new Prune(store.openExisting(root), Clock.systemUTC());
        Prune.Plan plan = prune.plan(keep);
        if (plan.backups().isEmpty() && plan.chunks() == 0) {
            root.print(Shown.of("nothing to delete", shown(plan, true).json()));
            return ExitCodes.OK;
        }
        confirmation.require(root, shown(plan, false));
        root.print(shown(prune.run(plan), true));
        return ExitCodes.OK;
    }

    private static void requireComplete(BackupManifest manifest) throws IOException {
        if (manifest.getGapsCount() > 0) {
            throw new IOException(Gap.summary(manifest, Gap.in(manifest)) + ". Everything else is saved");
        }
    }

    private static Shown shown(Prune.Plan plan, boolean done) {
        String text =
                (done ? "deleted " : "to delete: ") + Counts.of(plan.backups().size(), "backup") + " and "
                        + Counts.of(plan.chunks(), "chunk") + " of " + Transfer.size(plan.bytes()) + "; "
                        + Counts.of(plan.kept().size(), "backup is", "backups are") + " kept";
        return Shown.of(
                done
                        ? text
                        : text + plan.backups().stream().map(id -> "\n  " + id).collect(Collectors.joining()),
                Json.map(
                        "done",
                        done,
                        "deleted",
                        plan.backups(),
                        "kept",
                        plan.kept(),
                        "chunks",
                        plan.chunks(),
                        "bytes",
                        plan.bytes()));
    }

    private static String summary(BackupManifest manifest) {
        return (manifest.getGapsCount() == 0 ? "backup " : "incomplete backup ") + manifest.getId() + ": "
                + Counts.of(manifest.getTopicsCount(), "topic") + ", "
                + Transfer.size(Backups.bytes(manifest.getPartitionsList()));
    }

    private static Map<String, @Nullable Object> json(BackupManifest manifest) {
        return Json.map(
                "id",
                manifest.getId(),
                "clusterId",
                manifest.getCluster().getId(),
                "started",
                Instant.ofEpochMilli(manifest.getStartedMs()),
                "finished",
                Instant.ofEpochMilli(manifest.getFinishedMs()),
                "topics",
                manifest.getTopicsList().stream().map(BackupTopic::getName).toList(),
                "users",
                manifest.getUsersCount(),
                "complete",
                manifest.getGapsCount() == 0,
                "gaps",
                Gap.in(manifest).stream().map(BackupCommand::json).toList(),
                "bytes",
                Backups.bytes(manifest.getPartitionsList()));
    }

    private static Map<String, @Nullable Object> json(Gap gap) {
        return Json.map(
                "topic",
                gap.topic(),
                "partition",
                gap.partition(),
                "reason",
                gap.reason(),
                "olderCopy",
                gap.olderCopy(),
                "partial",
                gap.partial());
    }
}
