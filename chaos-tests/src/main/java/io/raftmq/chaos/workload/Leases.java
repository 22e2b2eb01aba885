package io.raftmq.chaos.workload;

import io.raftmq.broker.partition.model.group.LeaseId;
import io.raftmq.chaos.history.GroupEvent.Delivered;
import io.raftmq.chaos.history.History;
import io.raftmq.client.Lease;
import io.raftmq.client.MessageView;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;

/** Writes down what members of a shared group were given. */
final class Leases {
    private Leases() {}

    /** @param asked when the member's request began */
    static void write(History history, int member, MessageView message, long asked) {
        long lease = leaseOf(message).id();
        history.add(nanos -> new Delivered(
                nanos,
                member,
                TailReader.stampOf(message),
                message.partition(),
                message.offset(),
                message.attempt(),
                LeaseId.term(lease),
                lease,
                asked));
    }

    /** For how many nanoseconds from now the message surely is nobody else's; less than 0 if it may be. */
    static long surelyLeft(MessageView message) {
        // The cluster's clock is one of its nodes', and at least two of three go by this machine's.
        Instant surely = leaseOf(message).deadline().minus(Site.SLACK);
        return Duration.between(Instant.now(), surely).toNanos();
    }

    private static Lease leaseOf(MessageView message) {
        return Objects.requireNonNull(message.lease(), "received under a lease");
    }
}
