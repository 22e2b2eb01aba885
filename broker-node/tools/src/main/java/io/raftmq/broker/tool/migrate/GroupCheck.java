package io.raftmq.broker.tool.migrate;

import io.raftmq.client.cli.support.Migration;
import io.raftmq.client.wire.SystemTopic;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;

/** Finds the groups that still depend on the source. */
final class GroupCheck {
    private final Source source;
    private final SourceOffsets offsets;
    private final Journal journal;
    private final List<String> problems = new ArrayList<>();
    /** The groups that moved without a look at POP's state, with their topics. */
    private final Map<String, Set<String>> withoutPop = new TreeMap<>();

    GroupCheck(Source source, Target target) {
        this.source = source;
        offsets = new SourceOffsets(source);
        journal = new Journal(target);
    }

    /**
     * Covers the job's groups, and every group that reads one of its topics.
     *
     * @param ignored each a {@code GROUP} or a {@code GROUP@TOPIC}
     */
    List<String> problems(Migration.Job job, List<String> ignored) {
        Set<String> groups = source.groups().keySet();
        for (String name : ignored) {
            String[] parts = name.split("@", 2);
            if (!groups.contains(parts[0]) || (parts.length == 2 && !offsets.reads(parts[0], parts[1]))) {
                throw new MigrationException("RocketMQ has no group " + name + " to ignore");
            }
        }
        Set<String> existing = source.topics();
        for (String group : groups) {
            boolean named = job.isWhole() || job.groups().contains(group);
            List<String> topics = offsets.topics(group).stream()
                    .filter(topic -> existing.contains(topic) && !SystemTopic.RETRY.matches(topic))
                    .filter(topic -> (named || job.topics().contains(topic)) && !ignored.contains(group + "@" + topic))
                    .toList();
            if (!ignored.contains(group) && (named || !topics.isEmpty())) {
                check(group, topics, existing.contains(SystemTopic.RETRY.of(group)));
            }
        }
        PopState pop = new PopState(source, withoutPop.keySet(), offsets);
        SourceOffsets after = new SourceOffsets(source);
        withoutPop.forEach((group, topics) -> {
            if (!pop.unfinished(group, topics, after).isEmpty()) {
                problems.add(
                        "group " + group
                                + " left unfinished POP messages at the source; move it again when they are due, with --allow-repeats");
            } else if (pop.unknown() != null
                    && after.of(group, SystemTopic.RETRY.of(group)).isEmpty()) {
                problems.add("it is unknown whether group " + group + " left unfinished POP messages: " + pop.unknown()
                        + " (if its consumers only pull, add --ignore-group " + group + ")");
            }
        });
        return problems;
    }

    private void check(String group, List<String> topics, boolean hasRetryTopic) {
        SortedSet<String> consumers = source.consumers(group);
        if (!consumers.isEmpty()) {
            problems.add("group " + group + " has live consumers at the source, such as " + consumers.first());
        }
        boolean shared = false;
        for (String topic : topics) {
            Journal.Entry move = journal.find(group, topic);
            if (move == null) {
                problems.add("group " + group + " has not moved in topic " + topic + " (move it, or add --ignore-group "
                        + group + "@" + topic + ")");
                continue;
            }
            if (offsets.hasChanged(group, topic, move.offsetSum())) {
                problems.add("the offsets of group " + group + " in topic " + topic
                        + " have changed at the source since it moved (stop its consumers there, then move it again or add --ignore-group "
                        + group + ")");
            }
            if (!move.withPop()) {
                withoutPop.computeIfAbsent(group, name -> new HashSet<>()).add(topic);
            }
            shared |= !move.classic();
        }
        String retries = SystemTopic.RETRY.of(group);
        if (shared
                && hasRetryTopic
                && offsets.backlog(source, group, retries, source.route(retries).queues()) > 0) {
            problems.add(
                    "group " + group + " has moved for gRPC clients, which cannot receive what waits in " + retries);
        }
    }
}
