package io.raftmq.client.consumer;

import io.raftmq.client.MessageView;
import io.raftmq.client.PushConsumerOptions;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The lease durations and the ordering that follow from a push consumer's options and its group's settings. */
record PushTerms(PushConsumerOptions options, Membership membership) {
    static final Duration LONG_POLL = Duration.ofSeconds(5);
    /** Renewed while the message is held, a lease need not be long: what a dead consumer held waits for its end. */
    private static final Duration LONGEST_LEASE = Duration.ofMinutes(1);

    /** What the message must keep its order in, or null. */
    @Nullable
    String lane(MessageView message) {
        return options.orderly() ? "" : message.messageGroup();
    }

    Duration lease() {
        Duration own = options.lease();
        return own == null ? shorter(membership.consumeTimeout(), LONGEST_LEASE) : own;
    }

    Duration leaseOf(MessageView message) {
        return lane(message) == null ? lease() : laneLease();
    }

    /** Short against the leases: a lease is taken to have begun when it was asked for. */
    Duration longPoll() {
        return shorter(laneLease().dividedBy(2), LONG_POLL);
    }

    Duration laneLease() {
        return shorter(lease(), options.messageGroupLease());
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }
}
