package io.raftmq.broker.gateway.remoting.pop;

import io.raftmq.broker.filter.RocketMqFilters;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.common.lease.Demand;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.consume.GroupAccess;
import io.raftmq.broker.gateway.remoting.consume.Selector;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * A checked POP_MESSAGE request.
 *
 * @param topic as the client names it
 */
record Pop(Command request, String group, String topic, Demand demand, long bornMs, long arrivedNanos) {
    static final int ALL_QUEUES = -1;
    static final int MIN_INVISIBLE_MS = 1_000;

    private static final int MAX_INVISIBLE_MS = 12 * 3_600_000;
    private static final int MAX_MESSAGES = 32;
    private static final long MAX_WAIT_MS = 30_000;
    private static final long PUSH_WAIT_MS = 15_000;
    private static final long GRACE_MS = 2_000;

    static Pop read(Command request, String group, String topic) {
        if (request.isTrue("order")) {
            throw new RefusedException(
                    ResponseCode.NOT_SUPPORTED,
                    "RaftMQ does not support orderly POP: use an orderly push consumer, or message groups, which every POP keeps in order");
        }
        if (GroupAccess.isRetryTopic(group, topic)) {
            throw new RefusedException(
                    ResponseCode.INVALID_PARAMETER,
                    "a group's retries are popped from their own topic, not from its retry topic");
        }
        int queue = request.integer("queueId", ALL_QUEUES);
        Selector selector = Selector.of(request.text("expType", Selector.TAG), request.text("exp", "*"));
        Demand demand = new Demand(
                Map.of(TopicNames.toNative(topic), selector.toString()),
                within(request, "maxMsgNums", 1, MAX_MESSAGES),
                1,
                invisibleMs(request, MIN_INVISIBLE_MS),
                Math.max(0, Math.min(MAX_WAIT_MS, request.number("pollTime", 0))),
                GRACE_MS,
                GRACE_MS,
                queue < 0 ? Demand.ALL : queue,
                false);
        long bornMs = request.number("bornTime", 0);
        return new Pop(
                request, group, topic, demand, bornMs > 0 ? bornMs : System.currentTimeMillis(), System.nanoTime());
    }

    static int invisibleMs(Command request, int min) {
        return within(request, "invisibleTime", min, MAX_INVISIBLE_MS);
    }

    private static int within(Command request, String field, int min, int max) {
        long value = request.number(field);
        if (value < min || value > max) {
            throw new RefusedException(
                    ResponseCode.INVALID_PARAMETER, field + " is " + value + "; it must be from " + min + " to " + max);
        }
        return (int) value;
    }

    boolean fromFirst() {
        return request.integer("initMode", 0) == 0;
    }

    /** A push consumer that has reconnected pops before its next heartbeat. Its poll time is a constant. */
    boolean mayBePush() {
        return demand.waitMs() == PUSH_WAIT_MS;
    }

    /** The time by the client's clock, against which it checks whether a message has expired. */
    long clientNowMs() {
        return bornMs + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - arrivedNanos);
    }

    /** The tags by which a push consumer filters again; empty for all. */
    Set<String> tags() {
        String expression = request.text("exp", "*");
        return request.text("expType", Selector.TAG).equals("SQL92") || expression.equals("*")
                ? Set.of()
                : RocketMqFilters.tags(expression);
    }

    Command empty() {
        return request.response(ResponseCode.POLLING_TIMEOUT)
                .withRemark("no new message")
                .withFields(fields(clientNowMs()));
    }

    /** The fields of every response; a new, mutable map. */
    Map<String, String> fields(long popTimeMs) {
        return new HashMap<>(Map.of(
                "popTime",
                Long.toString(popTimeMs),
                "invisibleTime",
                Integer.toString(demand.invisibleMs()),
                "reviveQid",
                "0",
                "restNum",
                "0"));
    }
}
