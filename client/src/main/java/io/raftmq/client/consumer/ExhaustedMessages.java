package io.raftmq.client.consumer;

import io.raftmq.client.FailureCode;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.PushMode;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.net.RetryLog;
import io.raftmq.client.wire.Printable;
import io.raftmq.client.wire.proto.AddDeadLetterRequest;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Disposes of one partition's messages that a push consumer reading by offset has given up on. They go to the group's dead letter
 * queue; where there is none (broadcast groups, older brokers) they are logged and skipped. Thread-safe; never blocks.
 */
final class ExhaustedMessages {
    private static final Logger LOG = LoggerFactory.getLogger(ExhaustedMessages.class);
    /** Refusals that waiting for the broker does not cure. */
    private static final Set<FailureCode> CANNOT_KEEP = Set.of(
            FailureCode.UNKNOWN_API, FailureCode.FEATURE_LEVEL, FailureCode.MESSAGE_GONE, FailureCode.WRONG_GROUP_MODE);

    enum Outcome {
        /** The offset may be committed past the message. */
        DONE,
        /** The broker has not confirmed the dead letter. */
        RETRY,
        /** The partition was lost or reset. */
        ABANDONED
    }

    private final PushConsumerOptions options;
    private final StreamPartition partition;
    private final PartitionReader reader;
    private final RetryLog retries = new RetryLog(LOG);

    ExhaustedMessages(PushConsumerOptions options, StreamPartition partition, PartitionReader reader) {
        this.options = options;
        this.partition = partition;
        this.reader = reader;
    }

    /** Never completes exceptionally. */
    CompletableFuture<Outcome> dispose(ReadMessage message, Failure failure) {
        if (options.mode() == PushMode.BROADCAST) {
            log(message, failure, "skipped (broadcast groups have no dead letter queue)");
            return CompletableFuture.completedFuture(Outcome.DONE);
        }
        AddDeadLetterRequest.Builder letter = AddDeadLetterRequest.newBuilder()
                .setOffset(message.offset())
                .setAttempts(message.attempt())
                .setRejected(failure.reject())
                .setNote(failure.note())
                .setFailingForMs(message.failingForMs());
        return partition.deadLetter(reader, letter).handle((added, thrown) -> {
            if (thrown != null) {
                return refused(message, failure, RequestException.of(thrown));
            }
            if (!added) {
                return Outcome.ABANDONED;
            }
            log(message, failure, "moved to the dead letter queue");
            return Outcome.DONE;
        });
    }

    private Outcome refused(ReadMessage message, Failure failure, RequestException refusal) {
        if (CANNOT_KEEP.contains(refusal.code())) {
            log(message, failure, "skipped (the broker cannot keep it as a dead letter: " + refusal.summary() + ")");
            return Outcome.DONE;
        }
        retries.failed(
                "group " + options.group() + ": cannot move " + message.view()
                        + " to the dead letter queue, retrying; commits wait for it",
                refusal);
        return Outcome.RETRY;
    }

    private void log(ReadMessage message, Failure failure, String fate) {
        LOG.warn(
                "group {}: {} is {} after attempt {}{}",
                options.group(),
                message.view(),
                fate,
                message.attempt(),
                failure.note().isEmpty() ? "" : ": " + Printable.line(failure.note()));
    }
}
