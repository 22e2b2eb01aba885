package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.client.wire.FilterSyntax;
import io.raftmq.client.wire.MessageRecord;
import java.util.Set;

/**
 * What a pull does with each message.
 *
 * @param ownIsGuess the client has sent no heartbeat on this connection yet, so {@code own} is another member's
 * @param others the subscriptions of the group's other members, if they conflict
 * @param holding whether the conflict is so recent that it may be a rolling change
 */
record PullFilter(Selector own, boolean ownIsGuess, Set<Selector> others, boolean holding) {
    enum Verdict {
        DELIVER,
        SKIP,
        /** The pull ends before the message, which stays for a member that wants it. */
        STOP,
        /** Skipped, although another member wants it. */
        LOSE
    }

    static PullFilter of(Selector own) {
        return new PullFilter(own, false, Set.of(), false);
    }

    /** For the fetch; empty for all messages. */
    String nativeFilter() {
        return !others.isEmpty() || own.nativeFilter().equals(FilterSyntax.ALL) ? "" : own.nativeFilter();
    }

    /** Of a message that passed {@link #nativeFilter}. */
    Verdict verdict(MessageRecord message) {
        if (others.isEmpty() && own.fitsNative()) {
            return Verdict.DELIVER;
        }
        if (own.matches(message)) {
            // A client drops the tags that it has not subscribed to.
            boolean mayBeDropped = holding && ownIsGuess && !others.stream().allMatch(other -> other.matches(message));
            return mayBeDropped ? Verdict.STOP : Verdict.DELIVER;
        }
        if (others.stream().noneMatch(other -> other.matches(message))) {
            return Verdict.SKIP;
        }
        return holding ? Verdict.STOP : Verdict.LOSE;
    }
}
