package io.raftmq.client.cli;

import io.raftmq.client.Admin;
import io.raftmq.client.FailureCode;
import io.raftmq.client.GroupDescription;
import io.raftmq.client.PartitionUsage;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import io.raftmq.client.ops.UsageTotals;
import io.raftmq.client.ops.json.Json;
import io.raftmq.client.ops.json.TopicJson;
import io.raftmq.client.wire.text.Counts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What the partitions of some topics hold, and how far their groups are behind. */
final class Usage {

    private Usage() {}

    /**
     * Asks the partitions' leaders, and warns if some do not respond.
     *
     * @param topics empty for all topics
     * @return null if the user is no administrator, or the brokers are too old to tell
     */
    static @Nullable UsageTotals ifAvailable(RootCommand root, Admin admin, List<String> topics) {
        try {
            PartitionUsage.Report report = admin.usage(topics);
            if (!report.unavailable().isEmpty()) {
                root.warn("the figures and groups of "
                        + Counts.of(report.unavailable().size(), "partition") + ", such as "
                        + report.unavailable().get(0) + ", are missing: no leader responded");
            }
            return new UsageTotals(report.partitions());
        } catch (RaftMqException e) {
            if (e.code() == FailureCode.FORBIDDEN || e.code() == FailureCode.UNKNOWN_API) {
                return null;
            }
            throw e;
        }
    }

    /** One row for each group. Without usage, lag and dead letters are unknown. */
    static Shown groups(Admin admin, SortedSet<String> names, @Nullable UsageTotals usage) {
        Table table = new Table("GROUP", "MODE", "MEMBERS", "LAG", "DEAD LETTERS", "TOPICS");
        List<Object> rows = new ArrayList<>();
        Map<String, PartitionUsage.Group> figures = usage == null ? null : usage.groups();
        Map<String, SortedSet<String>> consumed = new HashMap<>();
        for (PartitionUsage each : usage == null ? List.<PartitionUsage>of() : usage.partitions()) {
            each.groups()
                    .forEach(group -> consumed.computeIfAbsent(group.name(), name -> new TreeSet<>())
                            .add(each.partition().topic()));
        }
        for (String name : names) {
            Optional<GroupDescription> group = admin.describeGroup(name);
            PartitionUsage.Group totals =
                    figures == null ? null : figures.getOrDefault(name, new PartitionUsage.Group(name, 0, 0));
            SortedSet<String> topics = consumed.getOrDefault(name, new TreeSet<>());
            group.ifPresent(known -> topics.addAll(known.subscriptions().keySet()));
            GroupDescription.Mode mode = group.map(GroupDescription::mode).orElse(GroupDescription.Mode.QUEUE_BOUND);
            int members = group.map(known -> known.members().size()).orElse(0);
            boolean paused = group.map(known -> known.settings().paused()).orElse(false);
            table.row(
                    name,
                    group.map(Descriptions::mode).orElse(mode.name()) + (paused ? ",PAUSED" : ""),
                    members,
                    totals == null ? "?" : totals.lag(),
                    totals == null ? "?" : totals.deadLetters(),
                    topics.isEmpty() ? "-" : String.join(",", topics));
            rows.add(Json.map(
                    "group",
                    name,
                    "mode",
                    mode,
                    "members",
                    members,
                    "lag",
                    totals == null ? null : totals.lag(),
                    "deadLetters",
                    totals == null ? null : totals.deadLetters(),
                    "topics",
                    topics,
                    "paused",
                    paused));
        }
        return Shown.of(table.toString(), rows);
    }

    /** The topic's description with these figures added. */
    static Shown addedTo(Shown described, UsageTotals totals) {
        Table offsets = new Table("PARTITION", "START", "END", "MESSAGES", "BYTES");
        for (PartitionUsage usage : totals.partitions()) {
            long held = usage.endOffset() - usage.logStartOffset();
            offsets.row(usage.partition().partition(), usage.logStartOffset(), usage.endOffset(), held, usage.bytes());
        }
        offsets.row("total", "", "", totals.messages(), totals.bytes());
        Table lags = new Table("GROUP", "LAG", "DEAD LETTERS");
        totals.groups().forEach((name, group) -> lags.row(name, group.lag(), group.deadLetters()));
        Map<Object, @Nullable Object> json = new LinkedHashMap<>((Map<?, ?>) described.json());
        json.putAll(TopicJson.USAGE.json(totals));
        String added =
                "\n\n" + offsets + TierText.usage(totals) + (totals.groups().isEmpty() ? "" : "\n\n" + lags);
        return Shown.of(described.text() + added, json);
    }
}
