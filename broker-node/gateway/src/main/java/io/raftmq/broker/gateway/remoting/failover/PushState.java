package io.raftmq.broker.gateway.remoting.failover;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.JsonBody;
import io.raftmq.broker.gateway.remoting.consume.Heartbeats;
import io.raftmq.broker.gateway.remoting.route.QueueTables;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.GatewaySubscription;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * What a clustering push consumer that divides queues by itself says in its running info.
 *
 * @param startedAt by the client's clock
 * @param subscriptions by the client's topic names
 */
record PushState(
        String startedAt, boolean orderly, Map<String, GatewaySubscription> subscriptions, Map<Queue, Held> queues) {
    /** How many unfinished messages a concurrent consumer may drop. */
    static final int MAX_REPEATS = 256;

    /** Others need not drop their queues when they are missing from the member list. */
    private static final String OWN_STRATEGIES = "org.apache.rocketmq.client.consumer.rebalance.";

    /** A client replaces a queue that has stopped pulling only in a rebalance. */
    private static final int MAX_PULL_AGE_MS = 60_000;

    record Queue(String topic, int partition) {}

    /**
     * @param pulledMs when it last began or postponed a pull, by the client's clock
     * @param offset of the first unfinished message; negative if unknown
     * @param repeats its unfinished messages, and the finished ones between them
     */
    record Held(long pulledMs, long offset, long repeats, boolean locked, boolean dropped) {}

    /** Empty for any other client, and for one that does not answer. */
    static CompletableFuture<Optional<PushState>> from(CompletableFuture<Command> runningInfo) {
        return runningInfo.thenApply(PushState::read).exceptionally(thrown -> Optional.empty());
    }

    private static Optional<PushState> read(Command info) {
        JsonNode properties = JsonBody.field(info, "properties");
        if (!properties.path("PROP_CONSUME_TYPE").asText().equals("CONSUME_PASSIVELY")
                || !properties.path("messageModel").asText().equals("CLUSTERING")
                || properties.path("clientRebalance").asText().equals("false")
                || !properties.path("allocateMessageQueueStrategy").asText().startsWith(OWN_STRATEGIES)) {
            return Optional.empty();
        }
        Map<String, GatewaySubscription> subscriptions = new HashMap<>();
        JsonBody.field(info, "subscriptionSet")
                .forEach(data -> subscriptions.put(data.path("topic").asText(), Heartbeats.subscription(data)));
        Map<Queue, Held> queues = new HashMap<>();
        QueueTables.forEach(
                info,
                (queue, state) -> queues.put(
                        new Queue(
                                queue.path("topic").asText(),
                                queue.path("queueId").asInt()),
                        held(state)));
        return Optional.of(new PushState(
                properties.path("PROP_CONSUMER_START_TIMESTAMP").asText(),
                properties.path("PROP_CONSUMEORDERLY").asText().equals("true"),
                subscriptions,
                queues));
    }

    private static Held held(JsonNode state) {
        // The second count is of the messages in an orderly listener.
        long unfinished = state.path("cachedMsgCount").asLong()
                + state.path("transactionMsgCount").asLong();
        long span = state.path("cachedMsgMaxOffset").asLong()
                - state.path("cachedMsgMinOffset").asLong();
        return new Held(
                state.path("lastPullTimestamp").asLong(),
                state.path("commitOffset").asLong(-1),
                Math.max(unfinished, span),
                state.path("locked").asBoolean(),
                state.path("droped").asBoolean());
    }

    /**
     * Whether this member needs no rebalance of the retry topic: the group's first member reads it, and no second one does. It must
     * also have another topic, since a client forgets the brokers that none of its routes name.
     */
    boolean isSettled(Queue retries, PushState first) {
        boolean isFirst = startedAt.equals(first.startedAt) && queues.keySet().equals(first.queues.keySet());
        return first.reads(retries)
                && (isFirst || !queues.containsKey(retries))
                && queues.keySet().stream().anyMatch(queue -> !SystemTopic.RETRY.matches(queue.topic()));
    }

    private boolean reads(Queue queue) {
        Held held = queues.get(queue);
        return held != null
                && !held.dropped
                && (held.locked || !orderly)
                && queues.values().stream().allMatch(other -> other.pulledMs - held.pulledMs < MAX_PULL_AGE_MS);
    }

    /** An orderly consumer must be idle: 4.x would otherwise unlock a queue 20 s after it has taken it again. */
    boolean mayDropQueues() {
        return queues.values().stream().allMatch(held -> held.offset >= 0)
                && queues.values().stream().mapToLong(Held::repeats).sum() <= (orderly ? 0 : MAX_REPEATS);
    }

    /** A running listener has kept it from removing a dropped queue. If that stayed assigned, it would rest for two minutes. */
    boolean isDropping() {
        return orderly && queues.values().stream().anyMatch(Held::dropped);
    }

    /** Whether the queue has begun no pull since the one at that time. */
    boolean awaits(Queue queue, long pulledMs) {
        Held held = queues.get(queue);
        return held != null && !held.dropped && held.pulledMs == pulledMs;
    }
}
