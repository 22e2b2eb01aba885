package io.raftmq.client.cli;

import io.raftmq.client.Admin;
import io.raftmq.client.FailureCode;
import io.raftmq.client.GroupDescription;
import io.raftmq.client.GroupDescription.Mode;
import io.raftmq.client.GroupLedger;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.HiddenRefusal;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.cli.support.Json;
import io.raftmq.client.cli.support.Shown;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Consumer groups. */
@Command(
        name = "group",
        description = "Manages consumer groups and their offsets.",
        footer = {
            "",
            "Examples:",
            "  raftmq group describe billing",
            "  raftmq group ledger billing",
            "  raftmq group alter billing --max-attempts 5 --retry 1s*2..10m",
            "  raftmq group reset-offset billing --topic orders --to earliest --dry-run",
            "  raftmq group reset-offset billing --topic orders --partition 2 --to 1000",
            "  raftmq group skip billing --topic orders",
            "  raftmq group fork billing billing-debug --at 2026-01-31T12:00:00Z"
        })
final class GroupCommand {
    private static final String DRY_RUN = "Show the old and new offsets, and change nothing";
    private static final Duration LEDGER_WAIT = Duration.ofSeconds(5);

    private final RootCommand root;

    GroupCommand(RootCommand root) {
        this.root = root;
    }

    @Command(description = "Lists all consumer groups.")
    int list(
            @Option(
                            names = {"-l", "--details"},
                            description =
                                    "Add mode, members, lag, dead letters and topics; the default on a terminal without --json")
                    boolean details) {
        try (RaftMqClient client = root.connect()) {
            SortedSet<String> names = new TreeSet<>(client.admin().listGroups());
            Usage usage = Usage.ifAvailable(root, client.admin(), List.of());
            if (usage != null) {
                names.addAll(usage.groupNames());
            }
            if (details || (root.terminal().out() && !root.json())) {
                root.print(Usage.groups(client.admin(), names, usage));
            } else if (root.json() || !names.isEmpty()) {
                root.print(Shown.of(String.join("\n", names), names));
            }
        }
        return ExitCodes.OK;
    }

    @Command(description = "Shows a group's mode, subscriptions, members, offsets and lag.")
    int describe(
            @Parameters(paramLabel = "GROUP", description = "Consumer group") String name,
            @Option(
                            names = {"-t", "--topic"},
                            paramLabel = "TOPIC",
                            description =
                                    "Only this topic; default: the subscribed topics, or all topics if there are none")
                    @Nullable
                    String topic) {
        try (RaftMqClient client = root.connect()) {
            root.print(described(client.admin(), name, topic, root::warnOfFilter));
        }
        return ExitCodes.OK;
    }

    @Command(
            description = {
                "Shows what became of every message of a group's topics.",
                "Exits with 3 if a partition is unavailable, and with 1 if the parts do not add up."
            })
    int ledger(
            @Parameters(paramLabel = "GROUP", description = "Consumer group") String group,
            @Option(
                            names = {"-t", "--topic"},
                            paramLabel = "TOPIC",
                            description = "Only this topic, subscribed or not")
                    @Nullable
                    String topic,
            @Option(names = "--by-partition", description = "A column per partition instead of per topic")
                    boolean byPartition) {
        try (RaftMqClient client = root.connect()) {
            GroupLedger ledger = readLedger(client.admin(), group, topic);
            root.print(new LedgerText(ledger, byPartition));
            if (!ledger.isBalanced()) {
                root.warn("the ledger's parts do not add up");
                return ExitCodes.FAILED;
            } else if (!ledger.isComplete()) {
                root.warn("the ledger is incomplete; unavailable partitions: "
                        + ledger.unavailable().size());
                return ExitCodes.UNREACHABLE;
            }
        }
        return ExitCodes.OK;
    }

    @Command(description = "Changes the given settings of a group. Also works before its first consumer starts.")
    int alter(
            @Parameters(paramLabel = "GROUP", description = "Consumer group") String group,
            @ArgGroup(validate = false) @Nullable GroupSettingsOptions settings) {
        try (RaftMqClient client = root.connect()) {
            GroupSettings change = GroupSettingsOptions.change(settings);
            boolean isNew = client.admin().describeGroup(group).isEmpty();
            GroupSettings now = client.admin().alterGroup(group, change);
            if (isNew) {
                root.warn("no consumer has joined a group named " + group + " yet; the settings apply when one does");
            }
            root.print(Shown.of("group " + group + ": " + Descriptions.text(now), Descriptions.json(now)));
        }
        return ExitCodes.OK;
    }

    @Command(
            name = "reset-offset",
            description = "Resets a group's offsets in a topic. Running consumers resume from the new offsets.")
    int resetOffset(
            @Parameters(paramLabel = "GROUP", description = "Consumer group") String group,
            @Option(
                            names = {"-t", "--topic"},
                            paramLabel = "TOPIC",
                            required = true,
                            description = "Topic whose offsets are reset")
                    String topic,
            @Option(
                            names = {"-p", "--partition"},
                            paramLabel = "N",
                            description = "Only this partition; default: all")
                    @Nullable
                    Integer partition,
            @Option(
                            names = "--to",
                            required = true,
                            paramLabel = "earliest|latest|TIME|OFFSET",
                            description =
                                    "New position: TIME has the form 2026-01-31T12:00:00Z; an OFFSET requires --partition")
                    String to,
            @Option(names = "--dry-run", description = DRY_RUN) boolean dryRun) {
        try (RaftMqClient client = root.connect()) {
            ResetRun run = new ResetRun(root, client.admin(), group, topic, dryRun);
            if (partition == null) {
                run.all(Positions.startFrom(root, to));
            } else if (Positions.isOffset(to)) {
                run.one(partition, Positions.offset(to));
            } else {
                run.one(partition, Positions.startFrom(root, to));
            }
        }
        return ExitCodes.OK;
    }

    @Command(description = "Skips a group's entire backlog in a topic.")
    int skip(
            @Parameters(paramLabel = "GROUP", description = "Consumer group") String group,
            @Option(
                            names = {"-t", "--topic"},
                            paramLabel = "TOPIC",
                            required = true,
                            description = "Topic whose backlog is skipped")
                    String topic,
            @Option(names = "--dry-run", description = DRY_RUN) boolean dryRun) {
        try (RaftMqClient client = root.connect()) {
            new ResetRun(root, client.admin(), group, topic, dryRun).skip();
        }
        return ExitCodes.OK;
    }

    @Command(name = "clone", description = "Creates a group that starts at another group's current position.")
    int copy(
            @Parameters(paramLabel = "GROUP", description = "Consumer group") String source,
            @Parameters(paramLabel = "NEW-GROUP", description = "Name of the group to create") String target) {
        try (RaftMqClient client = root.connect()) {
            root.print(Positions.copied(client.admin().cloneGroup(source, target)));
        }
        return ExitCodes.OK;
    }

    @Command(
            description = {
                "Creates a group that starts at another group's position at a past time, rounded down to"
                        + " the minute.",
                "Positions are kept for three days."
            })
    int fork(
            @Parameters(paramLabel = "GROUP", description = "Consumer group") String source,
            @Parameters(paramLabel = "NEW-GROUP", description = "Name of the group to create") String target,
            @Option(
                            names = "--at",
                            required = true,
                            paramLabel = "TIME",
                            description = "Point in time, e.g. 2026-01-31T12:00:00Z")
                    String at) {
        try (RaftMqClient client = root.connect()) {
            root.print(Positions.copied(client.admin().forkGroup(source, target, Positions.time(root, at))));
        }
        return ExitCodes.OK;
    }

    @Command(description = "Deletes a group and its offsets.")
    int delete(
            @Parameters(paramLabel = "GROUP", description = "Consumer group") String group,
            @Mixin Confirmation confirmation)
            throws IOException {
        confirmation.ask(root, "Delete group " + group + " with its offsets and dead letters?");
        try (RaftMqClient client = root.connect()) {
            deleteWithOffsets(client.admin(), group);
            root.print(Shown.of("deleted " + group, Json.map("deleted", group)));
        }
        return ExitCodes.OK;
    }

    /** @param filters is given each filter of the group */
    static Shown described(Admin admin, String name, @Nullable String topic, Consumer<String> filters) {
        Optional<GroupDescription> registered = admin.describeGroup(name);
        // Who only reads partitions and commits offsets registers nothing; its offsets are its trace.
        GroupDescription group = registered.orElseGet(() -> new GroupDescription(
                name, Mode.QUEUE_BOUND, 0, Map.of(), List.of(), 0, Map.of(), GroupSettings.unchanged()));
        List<GroupDescription.Progress> progress = progress(admin, group, topic);
        List<HiddenRefusal> refusals = admin.groupRefusals(name);
        if (registered.isEmpty() && progress.stream().allMatch(partition -> partition.offset() < 0)) {
            throw new RaftMqException(
                    FailureCode.UNKNOWN_GROUP,
                    false,
                    false,
                    "there is no consumer group " + name
                            + refusals.stream()
                                    .findFirst()
                                    .map(first -> "; " + RefusalLines.text(first))
                                    .orElse(""));
        }
        group.subscriptions().values().forEach(filters);
        return Descriptions.group(group, progress, refusals);
    }

    static GroupLedger readLedger(Admin admin, String group, @Nullable String topic) {
        return admin.groupLedger(group, topic == null ? List.of() : List.of(topic), LEDGER_WAIT);
    }

    static void deleteWithOffsets(Admin admin, String group) {
        Optional<GroupDescription> known = admin.describeGroup(group);
        boolean hadOffsets = known.map(found -> found.subscriptions().isEmpty() && !found.classic())
                        .orElse(true)
                && deleteOffsets(admin, group);
        if (known.isPresent() || !hadOffsets) {
            admin.deleteGroup(group);
        }
    }

    /** Older brokers cannot delete the offsets of a group that never subscribed. */
    private static boolean deleteOffsets(Admin admin, String group) {
        try {
            return admin.deleteOffsets(group);
        } catch (RaftMqException e) {
            if (e.code() == FailureCode.UNKNOWN_API || e.code() == FailureCode.INVALID_ARGUMENT) {
                return false;
            }
            throw e;
        }
    }

    /** A group that only commits offsets subscribes to nothing: then each topic is asked whether the group was there. */
    private static List<GroupDescription.Progress> progress(
            Admin admin, GroupDescription group, @Nullable String only) {
        if (group.classic() && group.mode() == Mode.BROADCAST) {
            return List.of(); // its members keep their offsets in local files
        }
        Collection<String> topics = only != null
                ? List.of(only)
                : group.subscriptions().isEmpty()
                        ? admin.listTopics()
                        : group.subscriptions().keySet();
        List<GroupDescription.Progress> progress = new ArrayList<>();
        for (String topic : topics) {
            for (GroupDescription.Progress partition :
                    only != null ? admin.groupProgress(group.group(), topic) : progressIfAny(admin, group, topic)) {
                if (only != null || !group.subscriptions().isEmpty() || partition.offset() >= 0) {
                    progress.add(partition);
                }
            }
        }
        return progress;
    }

    /** A group may subscribe to topics that were deleted, or do not exist yet. */
    private static List<GroupDescription.Progress> progressIfAny(Admin admin, GroupDescription group, String topic) {
        try {
            return admin.groupProgress(group.group(), topic);
        } catch (RaftMqException e) {
            if (e.code() == FailureCode.UNKNOWN_TOPIC) {
                return List.of();
            }
            throw e;
        }
    }
}
