package io.raftmq.client.claim;

import io.raftmq.client.BatchMessageListener;
import io.raftmq.client.BatchResult;
import io.raftmq.client.MessageId;
import io.raftmq.client.MessageView;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tells a push consumer which messages of one listener call have no answer to their claims, and so have not reached the application.
 * It is bound to the calling thread, because the idempotent listener may be wrapped in others. Thread-safe.
 */
public final class ClaimWatch {
    private static final ThreadLocal<@Nullable ClaimWatch> CURRENT = new ThreadLocal<>();

    private @Nullable Set<MessageId> unclaimed;

    /** Calls the listener under this watch. */
    public @Nullable BatchResult call(BatchMessageListener listener, List<MessageView> messages) {
        CURRENT.set(this);
        try {
            return listener.onMessages(messages);
        } finally {
            CURRENT.set(null); // cheaper than adding the thread's entry again for each call
        }
    }

    public synchronized boolean isUnclaimed(MessageView message) {
        return unclaimed != null && unclaimed.contains(message.id());
    }

    static void claiming(MessageView message) {
        ClaimWatch watch = CURRENT.get();
        if (watch != null) {
            watch.add(message.id());
        }
    }

    static void answered(MessageView message) {
        ClaimWatch watch = CURRENT.get();
        if (watch != null) {
            watch.remove(message.id());
        }
    }

    private synchronized void add(MessageId id) {
        if (unclaimed == null) {
            unclaimed = new HashSet<>(2);
        }
        unclaimed.add(id);
    }

    private synchronized void remove(MessageId id) {
        if (unclaimed != null) {
            unclaimed.remove(id);
        }
    }
}
