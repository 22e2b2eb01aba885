package io.raftmq.broker.partition.state.scan;

import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.held.BodyId;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Counts the bytes of an answer's batches: one that several queue entries refer to is sent once. */
public final class SentOnce {
    private @Nullable Set<BodyId> referredTo;

    /** The bytes that the answer would grow by. */
    public int bytesOf(QueueEntry entry) {
        return entry.isReference() && referredTo != null && referredTo.contains(body(entry)) ? 0 : entry.length();
    }

    /** The entry's batch is in the answer. */
    public void sent(QueueEntry entry) {
        if (entry.isReference()) {
            if (referredTo == null) {
                referredTo = new HashSet<>();
            }
            referredTo.add(body(entry));
        }
    }

    private static BodyId body(QueueEntry entry) {
        return new BodyId(entry.raftIndex(), entry.position());
    }
}
