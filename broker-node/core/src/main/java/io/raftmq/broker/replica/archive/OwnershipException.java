package io.raftmq.broker.replica.archive;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The store works, but this cluster does not own it, or its metadata cannot confirm that now. */
public final class OwnershipException extends IOException {
    private static final long serialVersionUID = 1L;

    public OwnershipException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
