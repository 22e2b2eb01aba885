package io.raftmq.broker.tool.migrate;

import io.raftmq.client.wire.MessageRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Which copies a bound group has finished at the source. RocketMQ indexes each lite topic in a light message queue, where groups have
 * their offsets. It deletes both when the lite topic expires, and numbers later messages from 0 again.
 */
final class LiteProgress {
    private static final String INDEX_OFFSET = "INNER_MULTI_QUEUE_OFFSET";
    private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");

    private record Index(String topic, SourceQueue queue) {}

    private final Source source;
    private final LiteParent parent;
    private final String group;
    private final SourceOffsets offsets;
    /** The offset of each index's last copy with the number 0. */
    private final Map<Index, Long> beginnings = new HashMap<>();

    private final Map<Index, Long> ends = new HashMap<>();
    private final Map<String, Boolean> expiresByBroker = new HashMap<>();

    LiteProgress(Source source, LiteParent parent, String group) {
        this.source = source;
        this.parent = parent;
        this.group = group;
        // Newer than the copies, so that an expired lite topic's offset is not applied to its successor.
        offsets = new SourceOffsets(source);
        parent.partitions()
                .forEach(partition -> partition.scan((offset, message, isCopy) -> {
                    if (isCopy && numberOf(message) == 0) {
                        beginnings.put(indexOf(message), offset);
                    }
                }));
    }

    /** @param offset of the copy in its partition; -1 if it has been removed */
    boolean isFinished(long offset, MessageRecord copy) {
        long number = numberOf(copy);
        if (number < 0) {
            return false;
        }
        Index index = indexOf(copy);
        long consumed = offsets.of(group, index.topic(), index.queue());
        return offset < beginnings.getOrDefault(index, -1L)
                || (consumed < 0 ? hasExpired(index, number) : number < consumed);
    }

    private boolean hasExpired(Index index, long number) {
        return expiresByBroker.computeIfAbsent(index.queue().broker(), broker -> parent.expiresAt(source, broker))
                && ends.computeIfAbsent(index, absent -> source.end(index.topic(), index.queue())) <= number;
    }

    private Index indexOf(MessageRecord copy) {
        return new Index(
                SourceOffsets.litePrefix(parent.topic()) + copy.messageGroup(),
                new SourceQueue(SourceMessage.queueOf(copy).broker(), 0));
    }

    /** -1 if RocketMQ has not indexed it. */
    private static long numberOf(MessageRecord copy) {
        String text = copy.properties().getOrDefault(INDEX_OFFSET, "");
        return NUMBER.matcher(text).matches() ? Long.parseLong(text) : -1;
    }
}
