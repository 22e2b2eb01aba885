package io.raftmq.client;

import java.time.Instant;

/**
 * A consumer's temporary, exclusive right to a received message. Only the consumer that received it can use it.
 *
 * @param id a fencing id: once the message is delivered again, acknowledgements with this id have no effect
 * @param deadline when the lease expires unless it is acknowledged or renewed, in group time
 * @param deadLetter a consumed dead letter's number in its queue, or -1 for other messages
 */
public record Lease(long id, Instant deadline, long deadLetter) {
    /** Creates the lease of a message that is not a dead letter. */
    public Lease(long id, Instant deadline) {
        this(id, deadline, -1);
    }
}
