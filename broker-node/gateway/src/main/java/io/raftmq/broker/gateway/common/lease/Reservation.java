package io.raftmq.broker.gateway.common.lease;

import io.raftmq.meta.model.UnnamedFilter;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps the group from skipping a topic's messages between a client's {@code subscribe()} and the receive that names its filter. It is
 * a member of its own, with the {@link UnnamedFilter}, since that receive may reach another node. Owned by the client's event loop.
 */
final class Reservation {
    /** Limited, since message groups wait at what no other filter matches, and the client may never receive. */
    private static final int MAX_SECONDS = 60;

    private final String topic;
    private final Membership member;
    private final Feed feed;
    private int secondsLeft = MAX_SECONDS;

    Reservation(LeaseClient client, String group, Profile profile, String topic) {
        this.topic = topic;
        this.member = new Membership(client, group, profile);
        this.feed = new Feed(
                client,
                member,
                Set.of(topic),
                Demand.ALL,
                profile.start().subscribedAt(client.node().clockMs()));
    }

    /** Completes when the partitions' leaders know of it, or that has failed once. */
    CompletableFuture<Boolean> begin() {
        return member.add(topic, UnnamedFilter.TEXT)
                .handle((done, thrown) -> feed)
                .thenCompose(Feed::startGroup);
    }

    /** Called once a second. Returns false once it has ended. */
    boolean tick() {
        if (--secondsLeft < 0 || (member.isSettled() && member.version(topic, UnnamedFilter.TEXT) == 0)) {
            var unused = leave();
            return false;
        }
        member.tick();
        feed.tick();
        return true;
    }

    CompletableFuture<?> leave() {
        return member.leave();
    }
}
