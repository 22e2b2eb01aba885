package io.raftmq.broker.gateway.remoting.pop;

import io.raftmq.broker.api.GroupStart;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.common.lease.LeaseConsumer;
import io.raftmq.broker.gateway.common.lease.Profile;
import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory.Member;
import io.raftmq.broker.gateway.remoting.consume.GroupAccess;
import io.raftmq.broker.gateway.remoting.consume.GroupReporter;
import io.raftmq.broker.gateway.remoting.consume.Selector;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.proto.GatewayConsumer;
import io.raftmq.client.wire.proto.GatewayConsumer.PopSupport;
import io.raftmq.client.wire.proto.GatewaySubscription;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.LeaseTerms;
import io.raftmq.client.wire.proto.StartFrom;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One connection's part in a group that pops. Owned by the connection's event loop. */
final class PopMember {
    private static final int MAX_BYTES = 1 << 20;

    /** Longer than a pop waits. */
    private static final int MAX_IDLE_SECONDS = 60;

    private final GatewayContext context;
    private final PopGroups groups;
    private final ClientConnection connection;
    private final String group;
    private final PopClient client;
    private final PushSettings settings;
    private final PopLeases leases;

    /** By {@code initMode}. A push consumer has only one. */
    private final Map<StartFrom, LeaseConsumer> consumers = new EnumMap<>(StartFrom.class);

    private List<GatewaySubscription> declared = List.of();
    private CompletableFuture<?> subscribed = CompletableFuture.completedFuture(true);
    private boolean unregistered;
    private int epoch;
    private int idleSeconds;
    private int stoppingSeconds;

    PopMember(GatewayContext context, PopGroups groups, ClientConnection connection, String group) {
        this.context = context;
        this.groups = groups;
        this.connection = connection;
        this.group = group;
        this.client = new PopClient(context.node(), connection);
        PopWindow window = new PopWindow();
        this.settings = new PushSettings(context, connection, group, window);
        this.leases = new PopLeases(client, group, window);
    }

    void usedBy(Exchange exchange) {
        client.signedBy(exchange.user());
        idleSeconds = 0;
    }

    PushSettings settings() {
        return settings;
    }

    PopLeases leases() {
        return leases;
    }

    /** Changes whenever its pops are cancelled. One that has waited across that must not subscribe with its former filter. */
    int epoch() {
        return epoch;
    }

    boolean isUnregistered() {
        return unregistered;
    }

    /** The push consumer in this connection's last heartbeat, if it is of a kind that can pop. */
    @Nullable
    GatewayConsumer announced() {
        Member member = context.clients().member(group, connection);
        return member != null && member.client().getConnection() == connection.number() && PopGroups.maySupport(member)
                ? member.consumer()
                : null;
    }

    /** Whether a heartbeat that arrives now is of a new consumer. */
    boolean isOutdated() {
        return unregistered || (announced() == null && settings.support() == PopSupport.POP_UNSUPPORTED);
    }

    /** Follows the heartbeats. Completes when other members skip nothing that this one wants, or it turns out to pull. */
    CompletableFuture<?> join() {
        CompletableFuture<?> declaring = declare();
        if (settings.support() != PopSupport.POP_UNKNOWN || announced() == null) {
            return declaring;
        }
        return settings.refresh().thenCompose(asked -> {
            groups.refresh(group);
            return declare();
        });
    }

    private CompletableFuture<?> declare() {
        GatewayConsumer consumer = announced();
        if (consumer == null
                || unregistered
                || !groups.phase(group).pops()
                || consumer.getSubscriptionsList().equals(declared)) {
            return subscribed;
        }
        // A consumer that may turn out to pull must not create a shared group, or convert a classic one.
        if (settings.support() == PopSupport.POP_SUPPORTED
                || client.image()
                        .group(group)
                        .filter(known -> known.mode() == GroupMode.SHARED)
                        .isPresent()) {
            declared = consumer.getSubscriptionsList();
            cancelPops(); // they may have the former filters
            boolean fromFirst = consumer.getConsumeFrom().equals("CONSUME_FROM_FIRST_OFFSET");
            subscribed = CompletableFuture.completedFuture(filters())
                    .thenCompose(filters -> consumer(fromFirst).declare(filters, true));
        }
        return subscribed;
    }

    private Map<String, String> filters() {
        Map<String, String> filters = new HashMap<>();
        for (GatewaySubscription subscription : declared) {
            String topic = TopicNames.toNative(subscription.getTopic());
            if (!GroupAccess.isRetryTopic(group, topic) && GroupReporter.isTopicName(topic)) {
                Selector.ifValid(subscription).ifPresent(selector -> filters.put(topic, selector.toString()));
            }
        }
        return filters;
    }

    LeaseConsumer consumer(boolean fromFirst) {
        return consumers.computeIfAbsent(fromFirst ? StartFrom.START_EARLIEST : StartFrom.START_LATEST, from -> {
            GroupStart start = new GroupStart(from, 0, !context.settings().grpcStartsAtLatest());
            return new LeaseConsumer(
                    client,
                    group,
                    new Profile(
                            start,
                            LeaseTerms.TERMS_NO_RETRY_DELAY,
                            MAX_BYTES,
                            PushSettings.DEFAULT_RETRIES + 1,
                            false,
                            0));
        });
    }

    /** Called once a second. Returns false once it is no longer needed. */
    boolean tick() {
        leases.forgetExpired();
        leases.checkUnanswered(settings::askUnfinished);
        if (consumers.isEmpty() || groups.admitsPops(group)) {
            stoppingSeconds = 0;
            var unused = join();
            consumers.values().forEach(LeaseConsumer::tick);
        } else if (++stoppingSeconds < PopGroups.HANDOVER_SECONDS) {
            cancelPops();
        } else {
            var unused = leave();
        }
        return announced() != null || ++idleSeconds < MAX_IDLE_SECONDS;
    }

    CompletableFuture<?> unregister() {
        unregistered = true;
        return CompletableFuture.allOf(leave(), leases.handBackHeld());
    }

    /** A client with an id may still be a member through another connection, so its session is left to run out. */
    void close() {
        if (connection.clientId().isEmpty()) {
            var unused = leave();
        } else {
            cancelPops();
        }
    }

    private void cancelPops() {
        epoch++;
        consumers.values().forEach(LeaseConsumer::close);
    }

    private CompletableFuture<?> leave() {
        cancelPops();
        CompletableFuture<?> left = CompletableFuture.allOf(
                consumers.values().stream().map(LeaseConsumer::leave).toArray(CompletableFuture<?>[]::new));
        consumers.clear();
        declared = List.of();
        return left;
    }
}
