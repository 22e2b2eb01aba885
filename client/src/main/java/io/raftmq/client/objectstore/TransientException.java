package io.raftmq.client.objectstore;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A request failed in a way that another attempt may not. */
final class TransientException extends IOException {
    private static final long serialVersionUID = 1L;

    TransientException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
