package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory.Member;
import io.raftmq.client.wire.proto.GatewayConsumer;
import io.raftmq.meta.model.ConsumerGroup;
import org.jspecify.annotations.Nullable;

/** Caches {@link Subscriptions#filter} for each connection, group and topic, until one of its inputs changes. */
final class ResolvedFilters {
    /** A longer expression in a pull is not cached, which bounds the memory. */
    private static final int MAX_SENT_CHARS = 128;

    private final Subscriptions subscriptions;
    private final ConnectionMemory<Key, Resolved> resolved = new ConnectionMemory<>();

    private record Key(String group, String topic) {}

    private record Resolved(
            long changes,
            GatewayConsumer consumer,
            @Nullable ConsumerGroup registered,
            @Nullable Selector sent,
            PullFilter filter) {}

    ResolvedFilters(Subscriptions subscriptions) {
        this.subscriptions = subscriptions;
    }

    @SuppressWarnings("ReferenceEquality") // all are immutable, and equals would compare all subscriptions
    PullFilter of(Pull pull, @Nullable Member member, @Nullable Selector sent) {
        if (member == null || (sent != null && sent.toString().length() > MAX_SENT_CHARS)) {
            return subscriptions.filter(pull.group(), pull.topic(), member, sent);
        }
        long changes = subscriptions.changes();
        ConsumerGroup registered = pull.exchange().image().groups().get(pull.group());
        Key key = new Key(pull.group(), pull.topic());
        Resolved known = resolved.get(pull.connection(), key);
        if (known == null
                || known.changes() != changes
                || known.consumer() != member.consumer()
                || known.registered() != registered
                || known.sent() != sent) {
            PullFilter filter = subscriptions.filter(pull.group(), pull.topic(), member, sent);
            known = new Resolved(changes, member.consumer(), registered, sent, filter);
            resolved.put(pull.connection(), key, known);
        }
        return known.filter();
    }
}
