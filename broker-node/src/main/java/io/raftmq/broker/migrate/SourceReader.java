package io.raftmq.broker.migrate;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** Reads one queue of the source in order, and holds one pull. Not thread-safe. */
final class SourceReader {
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

    /** The next message that the source has, or null if it delivers none now. */
    @Nullable
    SourceMessage peek() {
        while (pulled.isEmpty()) {
            Source.Pulled pull = source.pull(topic, queue, offset);
            end = pull.end();
            if (pull.next() < offset) {
                throw new MigrationException(
                        "the source's queue ends at offset " + end + ", but the mirror is at " + offset
                                + ". If that remains after a restart of the mirror, the source lost messages or its topic was"
                                + " recreated. To mirror it again, delete the topic here; that also deletes what producers sent here");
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
