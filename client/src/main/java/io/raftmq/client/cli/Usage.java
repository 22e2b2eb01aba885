package io.raftmq.client.cli;

import io.raftmq.client.Admin;
import io.raftmq.client.FailureCode;
import io.raftmq.client.GroupDescription;
import io.raftmq.client.PartitionUsage;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.cli.support.Json;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import io.raftmq.client.wire.text.Counts;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What the partitions of some topics hold, and how far their groups are behind. */
final class Usage {
    private final List<PartitionUsage> partitions;
    private final SortedMap<String, Totals> groups = new TreeMap<>();

    private static final class Totals {
        private final SortedSet<String> topics = new TreeSet<>();
        private long lag;
        private long deadLetters;
    }

    Usage(List<PartitionUsage> partitions) {
        this.partitions = partitions;
        for (PartitionUsage partition : partitions) {
            for (PartitionUsage.Group group : partition.groups()) {
                Totals totals = groups.computeIfAbsent(group.name(), name -> new Totals());
                totals.topics.add(partition.partition().topic());
                totals.lag += group.lag();
                totals.deadLetters += group.deadLetters();
            }
        }
    }

    /**
     * Asks the partitions' leaders, and warns if some do not respond.
     *
     * @param topics empty for all topics
     * @return null if the user is no administrator, or the brokers are too old to tell
     */
    static @Nullable Usage ifAvailable(RootCommand root, Admin admin, List<String> topics) {
        try {
            return of(root, admin, topics);
        } catch (RaftMqException e) {
            if (e.code() == FailureCode.FORBIDDEN || e.code() == FailureCode.UNKNOWN_API) {
                return null;
            }
            throw e;
        }
    }

    private static Usage of(RootCommand root, Admin admin, List<String> topics) {
        PartitionUsage.Report report = admin.usage(topics);
        if (!report.unavailable().isEmpty()) {
            root.warn("the figures and groups of "
                    + Counts.of(report.unavailable().size(), "partition") + ", such as "
                    + report.unavailable().get(0) + ", are missing: no leader responded");
        }
        return new Usage(report.partitions());
    }

    /** Includes the groups that only commit offsets, which the metadata does not know. */
    SortedSet<String> groupNames() {
        return new TreeSet<>(groups.keySet());
    }

    /** One row for each group. Without usage, lag and dead letters are unknown. */
    static Shown groups(Admin admin, SortedSet<String> names, @Nullable Usage usage) {
        Table table = new Table("GROUP", "MODE", "MEMBERS", "LAG", "DEAD LETTERS", "TOPICS");
        List<Object> rows = new ArrayList<>();
        for (String name : names) {
            Optional<GroupDescription> group = admin.describeGroup(name);
            Totals totals = usage == null ? null : usage.groups.getOrDefault(name, new Totals());
            SortedSet<String> topics = totals == null ? new TreeSet<>() : new TreeSet<>(totals.topics);
            group.ifPresent(known -> topics.addAll(known.subscriptions().keySet()));
            GroupDescription.Mode mode = group.map(GroupDescription::mode).orElse(GroupDescription.Mode.QUEUE_BOUND);
            int members = group.map(known -> known.members().size()).orElse(0);
            table.row(
                    name,
                    mode,
                    members,
                    totals == null ? "?" : totals.lag,
                    totals == null ? "?" : totals.deadLetters,
                    topics.isEmpty() ? "-" : String.join(",", topics));
            rows.add(Json.map(
                    "group", name,
                    "mode", mode,
                    "members", members,
                    "lag", totals == null ? null : totals.lag,
                    "deadLetters", totals == null ? null : totals.deadLetters,
                    "topics", topics));
        }
        return Shown.of(table.toString(), rows);
    }

    /** The topic's description with these figures added. */
    Shown addedTo(Shown described) {
        Table offsets = new Table("PARTITION", "START", "END", "MESSAGES", "BYTES");
        List<Object> offsetRows = new ArrayList<>();
        long messages = 0;
        long bytes = 0;
        for (PartitionUsage usage : partitions) {
            int partition = usage.partition().partition();
            long held = usage.endOffset() - usage.logStartOffset();
            messages += held;
            bytes += usage.bytes();
            offsets.row(partition, usage.logStartOffset(), usage.endOffset(), held, usage.bytes());
            offsetRows.add(Json.map(
                    "partition", partition,
                    "logStartOffset", usage.logStartOffset(),
                    "endOffset", usage.endOffset(),
                    "bytes", usage.bytes()));
        }
        offsets.row("total", "", "", messages, bytes);
        Table lags = new Table("GROUP", "LAG", "DEAD LETTERS");
        List<Object> groupRows = new ArrayList<>();
        groups.forEach((name, totals) -> {
            lags.row(name, totals.lag, totals.deadLetters);
            groupRows.add(Json.map("group", name, "lag", totals.lag, "deadLetters", totals.deadLetters));
        });
        Map<Object, Object> json = new LinkedHashMap<>((Map<?, ?>) described.json());
        json.put("messages", messages);
        json.put("bytes", bytes);
        json.put("offsets", offsetRows);
        json.put("groups", groupRows);
        String added = "\n\n" + offsets + (groups.isEmpty() ? "" : "\n\n" + lags);
        return Shown.of(described.text() + added, json);
    }
}
