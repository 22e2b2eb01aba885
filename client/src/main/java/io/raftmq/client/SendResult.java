package io.raftmq.client;

import org.jspecify.annotations.Nullable;

/**
 * The outcome of one message of {@link Producer#sendEach}. Exactly one component is non-null.
 *
 * @param receipt the receipt if the message was stored
 * @param failure the failure otherwise; the message may still be stored if {@link RaftMqException#outcomeUnknown()} is
 *     true
 */
public record SendResult(
        @Nullable SendReceipt receipt, @Nullable RaftMqException failure) {
    public SendResult {
        if ((receipt == null) == (failure == null)) {
            throw new IllegalArgumentException("a send result must have either a receipt or a failure");
        }
    }

    public boolean stored() {
        return receipt != null;
    }
}
