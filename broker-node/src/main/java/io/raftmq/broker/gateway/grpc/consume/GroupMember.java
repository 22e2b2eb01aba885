package io.raftmq.broker.gateway.grpc.consume;

import io.raftmq.broker.gateway.common.FanOut;
import io.raftmq.broker.gateway.grpc.codec.StatusException;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.session.Client;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** What the gateway keeps for a consumer. Owned by the client's event loop. */
public final class GroupMember implements Client.Role {
    private static final int MAX_FEEDS = 1_000;

    private final Client client;
    private final String group;
    private final Membership membership;
    private final LeaseCalls leases;
    private final AutoRenewal renewal;
    private final Map<String, Feed> feeds = new HashMap<>();
    private final Set<Receive> receives = new HashSet<>();

    private GroupMember(Client client, String group) {
        this.client = client;
        this.group = group;
        this.membership = new Membership(client, group);
        this.leases = new LeaseCalls(client, group);
        this.renewal = new AutoRenewal(leases);
        client.showGroup(group);
    }

    /** The caller has checked that the client may act as the group. */
    public static GroupMember of(Client client, String group) {
        GroupMember member = client.role(GroupMember.class, created -> new GroupMember(created, group));
        if (!member.group.equals(group)) {
            throw new StatusException(
                    Code.ILLEGAL_CONSUMER_GROUP,
                    "this client id belongs to group " + member.group + "; use one consumer for each group");
        }
        return member;
    }

    /**
     * Completes when the group is subscribed and has a position in each partition.
     *
     * @param filters by the client's topic names
     */
    public CompletableFuture<?> declare(Map<String, String> filters) {
        Map<String, String> subscriptions = new HashMap<>();
        filters.forEach((topic, filter) -> subscriptions.put(feed(topic).subscribedName(), filter));
        return membership
                .declare(subscriptions)
                .thenCompose(subscribed -> FanOut.each(List.copyOf(filters.keySet()), client.loop(), topic -> {
                    Feed feed = feed(topic);
                    return feed.startGroup(
                            group,
                            membership.version(feed.subscribedName(), Objects.requireNonNull(filters.get(topic))));
                }));
    }

    /** The consumer has shut down. */
    public CompletableFuture<?> leave() {
        renewal.handBackAll();
        return membership.leave();
    }

    @Override
    public void tick() {
        membership.tick();
        renewal.tick(Membership.nowMs());
    }

    /** Leases are left to run out: the consumer may still be working, and ack through another node. */
    @Override
    public void close() {
        List.copyOf(receives).forEach(Receive::endEmpty);
    }

    Feed feed(String topic) {
        Feed feed = feeds.get(topic);
        if (feed == null) {
            if (feeds.size() >= MAX_FEEDS) {
                throw new StatusException(
                        Code.BAD_REQUEST, "a consumer subscribes to at most " + MAX_FEEDS + " topics");
            }
            feed = new Feed(client, topic);
            feeds.put(topic, feed);
        }
        return feed;
    }

    Client client() {
        return client;
    }

    String group() {
        return group;
    }

    Membership membership() {
        return membership;
    }

    LeaseCalls leases() {
        return leases;
    }

    AutoRenewal renewal() {
        return renewal;
    }

    /** The receives that have not ended. */
    Set<Receive> receives() {
        return receives;
    }
}
