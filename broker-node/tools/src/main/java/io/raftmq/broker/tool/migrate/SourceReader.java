package io.raftmq.broker.tool.migrate;

import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads one queue of the source in order, and holds one pull. Not thread-safe. */
final class SourceReader {
    private static final int MAX_PULLED = 256;

    private final Source source;
    private final String topic;
    private final SourceQueue queue;
    private final ArrayDeque<SourceMessage> pulled = new ArrayDeque<>();
    private long offset;
    private long end;

    SourceReader(Source source, String topic, SourceQueue queue, long offset) {
        this.source = source;
        this.topic = topic;
        this.queue = queue;
        this.offset = offset;
    }

    /** Visits the retained messages from an offset up to the queue's current end. */
    static void scan(Source source, String topic, SourceQueue queue, long from, Consumer<SourceMessage> visitor) {
        long to = source.end(topic, queue);
        SourceReader reader = new SourceReader(source, topic, queue, Math.max(0, from));
        while (reader.offset() < to) {
            SourceMessage message = reader.peek();
            if (message != null) {
                visitor.accept(message);
                reader.remove();
            } else if (reader.offset() < to) {
                throw new IllegalStateException(
                        "RocketMQ did not deliver offset " + reader.offset() + " of " + topic + " " + queue);
            }
        }
    }

    /** The next message that the source has, or null if it delivers none now. */
    @Nullable
    SourceMessage peek() {
        while (pulled.isEmpty()) {
            Source.Pulled pull = source.pull(topic, queue, offset, MAX_PULLED);
            end = pull.end();
            if (pull.next() < offset) {
                throw RewindException.shorter(topic, end, offset);
            }
            pull.messages().stream()
                    .filter(message -> message.offset() >= offset)
                    .forEach(pulled::add);
            if (pull.next() == offset) {
                return null;
            }
            offset = pull.next();
        }
        return pulled.peek();
    }

    void remove() {
        pulled.remove();
    }

    /** The offset of the message that {@link #peek} returned, or else where the next one is expected. */
    long offset() {
        return pulled.isEmpty() ? offset : pulled.element().offset();
    }

    /** The queue's end offset at the last pull. */
    long end() {
        return end;
    }
}
