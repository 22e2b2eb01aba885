package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory.Member;
import io.raftmq.client.wire.proto.GatewayConsumer;
import io.raftmq.meta.model.ConsumerGroup;
import org.jspecify.annotations.Nullable;

/** Caches {@link Subscriptions#filter} for each connection, group and topic, until one of its inputs changes. */
final class ResolvedFilters {
    private final Subscriptions subscriptions;
    private final ConnectionMemory<Key, Resolved> resolved = new ConnectionMemory<>();

    private record Key(String group, String topic) {}

    private record Resolved(
            long changes,
            GatewayConsumer consumer,
            @Nullable ConsumerGroup registered,
            PullFilter filter) {}

    ResolvedFilters(Subscriptions subscriptions) {
        this.subscriptions = subscriptions;
    }

    @SuppressWarnings("ReferenceEquality") // both are immutable, and equals would compare all subscriptions
    PullFilter of(Pull pull, @Nullable Member member, @Nullable Selector sent) {
        if (member == null || sent != null) {
            return subscriptions.filter(pull.group(), pull.topic(), member, sent);
        }
        long changes = subscriptions.changes();
        ConsumerGroup registered = pull.exchange().image().groups().get(pull.group());
        Key key = new Key(pull.group(), pull.topic());
        Resolved known = resolved.get(pull.connection(), key);
        if (known == null
                || known.changes() != changes
                || known.consumer() != member.consumer()
                || known.registered() != registered) {
            PullFilter filter = subscriptions.filter(pull.group(), pull.topic(), member, null);
            known = new Resolved(changes, member.consumer(), registered, filter);
            resolved.put(pull.connection(), key, known);
        }
        return known.filter();
    }
}
