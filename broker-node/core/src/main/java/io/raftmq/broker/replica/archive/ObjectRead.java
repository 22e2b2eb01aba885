package io.raftmq.broker.replica.archive;

import io.raftmq.client.objectstore.ObjectRefusedException;
import io.raftmq.client.objectstore.ObjectStore;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A store's response to one read: the bytes, that the object is missing, or a refusal. */
final class ObjectRead {
    private final byte @Nullable [] content;
    private final @Nullable IOException refusal;

    private ObjectRead(byte @Nullable [] content, @Nullable IOException refusal) {
        this.content = content;
        this.refusal = refusal;
    }

    static ObjectRead of(ObjectStore store, String key, long offset, int limit) throws IOException {
        try {
            return new ObjectRead(store.get(key, offset, limit), null);
        } catch (IOException e) {
            if (!ObjectRefusedException.isRefusal(e)) {
                throw e;
            }
            return new ObjectRead(null, e);
        }
    }

    boolean isFound() {
        return content != null;
    }

    boolean isRefused() {
        return refusal != null;
    }

    /** Null if the object is missing. */
    byte @Nullable [] content() throws ObjectRefusedException {
        if (refusal != null) {
            throw new ObjectRefusedException(refusal);
        }
        return content;
    }
}
