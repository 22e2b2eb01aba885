package io.raftmq.client.objectstore;

import java.io.IOException;
import java.nio.file.FileSystemException;

/** A working store does not return one of its objects, for example because that is in an archive class. The object may be intact. */
public final class ObjectRefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    public ObjectRefusedException(IOException refusal) {
        super(refusal instanceof FileSystemException ? refusal.toString() : refusal.getMessage(), refusal);
    }

    /** False for timeouts, overload and interrupts, which say nothing about the object. */
    public static boolean isRefusal(IOException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof TransientException) {
                return false;
            }
        }
        return !Thread.currentThread().isInterrupted();
    }
}
