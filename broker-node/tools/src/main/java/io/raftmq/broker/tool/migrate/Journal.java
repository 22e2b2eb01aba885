package io.raftmq.broker.tool.migrate;

import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.proto.FetchOffsetResponse;
import io.raftmq.client.wire.text.Durations;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The completed group moves, kept in a topic. A group's offsets alone do not prove a move: consumers that were only given the new
 * address have offsets too, and may have skipped their backlog.
 */
final class Journal {
    static final String TOPIC = "raftmq-migrate";

    private static final String FORMAT = "1";

    private final Target target;
    private final Map<String, Entry> entries = new HashMap<>();

    /**
     * @param offsetSum see {@link SourceOffsets#sum}
     * @param withPop the move looked for unfinished POP messages
     */
    record Entry(String group, long topicUid, boolean classic, long offsetSum, boolean withPop) {}

    Journal(Target target) {
        this.target = target;
        target.admin().describeTopic(TOPIC).ifPresent(topic -> {
            TargetPartition partition = new TargetPartition(target, topic, 0);
            FetchOffsetResponse bounds = partition.bounds();
            partition.scan(bounds.getLogStartOffset(), bounds.getEndOffset(), false, (offset, message) -> {
                new String(message.body(), StandardCharsets.UTF_8).lines().forEach(this::read);
                return true;
            });
        });
    }

    private void read(String line) {
        if (line.matches(FORMAT + " \\S+( \\d{1,18} (true|false)){2}")) {
            String[] words = line.split(" ", -1);
            entries.put(
                    words[1] + " " + words[2],
                    new Entry(
                            words[1],
                            Long.parseLong(words[2]),
                            Boolean.parseBoolean(words[3]),
                            Long.parseLong(words[4]),
                            Boolean.parseBoolean(words[5])));
        }
    }

    /** Null if the group has not moved in this topic, or either has been deleted since. */
    @Nullable
    Entry find(String group, String topic) {
        Entry entry = target.admin()
                .describeTopic(TopicNames.toNative(topic))
                .map(here -> entries.get(group + " " + here.uid()))
                .orElse(null);
        return entry != null
                        && target.admin()
                                .describeGroup(group)
                                .filter(here -> !here.subscriptions().isEmpty())
                                .isPresent()
                ? entry
                : null;
    }

    void add(List<Entry> moved) {
        String text = moved.stream()
                .map(entry -> FORMAT + " " + entry.group() + " " + entry.topicUid() + " " + entry.classic() + " "
                        + entry.offsetSum() + " " + entry.withPop())
                .collect(Collectors.joining("\n"));
        target.firstPartition(TOPIC, TopicSettings.defaults().withRetention(Durations.UNLIMITED))
                .send(MessageRecord.ofBody(System.currentTimeMillis(), text.getBytes(StandardCharsets.UTF_8)));
    }
}
