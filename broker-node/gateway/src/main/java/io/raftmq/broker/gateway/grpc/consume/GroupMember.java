package io.raftmq.broker.gateway.grpc.consume;

import io.raftmq.broker.api.GroupStart;
import io.raftmq.broker.gateway.common.lease.LeaseConsumer;
import io.raftmq.broker.gateway.common.lease.Profile;
import io.raftmq.broker.gateway.grpc.codec.StatusException;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.session.Client;
import io.raftmq.client.wire.proto.LeaseTerms;
import io.raftmq.client.wire.proto.StartFrom;
import io.raftmq.meta.model.LiteBinding;
import io.raftmq.meta.record.FeatureLevel;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** What the gateway keeps for a consumer. Owned by the client's event loop. */
public final class GroupMember implements Client.Role {
    /** RocketMQ's 16 retries follow a first delivery. */
    private static final int ROCKETMQ_ATTEMPTS = 17;

    private static final int MAX_BYTES = 1 << 20;

    private static final int MAX_CACHES = 8 * LeaseConsumer.MAX_TOPICS;

    private record Queue(String topic, int id) {}

    private record Attempt(String id, Runnable handBack) {}

    /** The filter that a push consumer's receives name, and the one that applies to them. */
    private record PushFilter(String named, String current) {}

    private final Client client;
    private final String group;
    private final LeaseConsumer consumer;
    /** The last receive of each queue that delivered messages. */
    private final Map<Queue, Attempt> attempts = new HashMap<>();

    private final Map<Queue, ClientCache> caches = new HashMap<>();
    private final Map<String, PushFilter> pushFilters = new HashMap<>();

    private GroupMember(Client client, String group) {
        this.client = client;
        this.group = group;
        GroupStart start = new GroupStart(
                StartFrom.START_LATEST, 0, !client.node().defaults().startsAtLatest(group));
        this.consumer = new LeaseConsumer(
                client,
                group,
                new Profile(start, LeaseTerms.TERMS_NO_RETRY_DELAY, MAX_BYTES, ROCKETMQ_ATTEMPTS, false, 0));
        client.showGroup(group);
        client.server().progress().add(consumer);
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

    public LeaseConsumer consumer() {
        return consumer;
    }

    /** See {@link LeaseConsumer#declare}. */
    public CompletableFuture<?> declare(Map<String, String> filters, boolean push) {
        if (client.image().featureLevel() >= FeatureLevel.MEMBER_SUBSCRIPTIONS) {
            pushFilters.replaceAll(
                    (topic, known) -> new PushFilter(known.named, filters.getOrDefault(topic, known.current)));
        }
        return consumer.declare(filters, push);
    }

    /** After {@code subscribe()} has changed a filter, a push consumer keeps naming the old one. Only its settings have the new one. */
    String filterFor(ReceiveTerms terms) {
        String topic = terms.topic();
        PushFilter known = pushFilters.get(topic);
        if (known != null && known.named.equals(terms.filter())) {
            return known.current;
        }
        if (terms.isPush() && (known != null || pushFilters.size() < LeaseConsumer.MAX_TOPICS)) {
            pushFilters.put(topic, new PushFilter(terms.filter(), terms.filter()));
        }
        return terms.filter();
    }

    @Override
    public void tick() {
        consumer.tick();
        client.server().progress().update(consumer);
    }

    @Override
    public void close() {
        client.server().progress().remove(consumer);
        consumer.close();
    }

    /** For a push consumer's queue. Beyond the limit, nothing is remembered from one receive to the next. */
    ClientCache cache(ReceiveTerms terms) {
        Queue queue = new Queue(terms.topic(), terms.queue());
        return caches.size() < MAX_CACHES || caches.containsKey(queue)
                ? caches.computeIfAbsent(queue, added -> new ClientCache())
                : new ClientCache();
    }

    void delivered(ReceiveTerms terms, Runnable handBack) {
        if (client.isJava() && !terms.attemptId().isEmpty()) {
            attempts.put(new Queue(terms.topic(), terms.queue()), new Attempt(terms.attemptId(), handBack));
        }
    }

    /** Java's client repeats the id if its last call timed out, and so has not got those messages. */
    void handBackIfRepeated(ReceiveTerms terms) {
        Queue queue = new Queue(terms.topic(), terms.queue());
        Attempt last = attempts.get(queue);
        if (last != null && last.id.equals(terms.attemptId())) {
            attempts.remove(queue);
            last.handBack.run();
        }
    }

    LiteBinding binding() {
        return LiteAdmission.bindingOf(client.image(), group);
    }

    Client client() {
        return client;
    }

    String group() {
        return group;
    }
}
