package io.raftmq.broker.gateway.common;

import io.raftmq.broker.api.CallFailedException;
import io.raftmq.client.wire.ErrorCode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Helpers for failed futures. */
public final class Futures {
    private Futures() {}

    /** Whether a read failed because the object store is slow or down. */
    public static boolean isArchiveUnavailable(Throwable thrown) {
        return cause(thrown) instanceof CallFailedException failed
                && failed.failure().getArchiveUnavailable();
    }

    /** The exception itself, without the wrapper that a dependent future adds. */
    public static Throwable cause(Throwable thrown) {
        Throwable cause = thrown.getCause();
        return thrown instanceof CompletionException && cause != null ? cause : thrown;
    }

    /** The error code of a failed {@link BrokerApi} call; null for any other exception. */
    public static @Nullable ErrorCode code(Throwable thrown) {
        return cause(thrown) instanceof CallFailedException failed ? failed.code() : null;
    }

    /** Whether a native call failed only because its partition or the metadata group has no leader at the moment. */
    public static boolean isUnavailable(Throwable thrown) {
        ErrorCode code = code(thrown);
        return code == ErrorCode.NOT_LEADER
                || code == ErrorCode.NOT_META_LEADER
                || code == ErrorCode.NOT_READY
                || code == ErrorCode.TIMED_OUT;
    }

    /** For passing on an exception that a recovery function does not handle. */
    public static CompletionException rethrow(Throwable thrown) {
        return new CompletionException(cause(thrown));
    }

    /** All results in order, or a failure if any fails. */
    public static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }
}
