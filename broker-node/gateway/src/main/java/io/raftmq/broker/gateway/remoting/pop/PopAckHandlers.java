package io.raftmq.broker.gateway.remoting.pop;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.common.lease.LeaseCalls;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.JsonBody;
import io.raftmq.broker.gateway.remoting.codec.PopReceipt;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.consume.GroupAccess;
import io.raftmq.broker.gateway.remoting.consume.Heartbeats;
import io.raftmq.broker.gateway.remoting.route.Topics;
import io.raftmq.broker.gateway.remoting.session.CommandTable;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.broker.metrics.Refusal;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Acks of popped messages, and changes of their invisible time. The partition's leader checks the grant for a receipt's topic. */
final class PopAckHandlers {
    private static final int ACK_MESSAGE = 200_051;
    private static final int CHANGE_MESSAGE_INVISIBLETIME = 200_053;
    private static final int BATCH_ACK_MESSAGE = 200_151;
    private static final int MAX_BATCH = 4_096;

    private final PopMembers members;

    private record Ack(String group, PopReceipt receipt) {}

    PopAckHandlers(PopMembers members) {
        this.members = members;
    }

    void register(CommandTable table) {
        table.register(ACK_MESSAGE, exchange -> acknowledge(exchange, List.of(read(exchange))));
        table.register(BATCH_ACK_MESSAGE, exchange -> acknowledge(exchange, readBatch(exchange)));
        table.register(CHANGE_MESSAGE_INVISIBLETIME, this::changeInvisibleTime);
    }

    private static Ack read(Exchange exchange) {
        Command request = exchange.request();
        String group = GroupAccess.requireName(exchange, request.text("consumerGroup"));
        return new Ack(group, PopReceipt.read(request, group, () -> topicUid(exchange, request.text("topic"))));
    }

    private static List<Ack> readBatch(Exchange exchange) {
        List<Ack> acks = new ArrayList<>();
        for (JsonNode entry : JsonBody.read(exchange.request()).path("acks")) {
            String group = GroupAccess.requireName(exchange, Heartbeats.name(entry, "c"));
            long uid = topicUid(exchange, Heartbeats.name(entry, "t"));
            BitSet offsets = offsets(entry.path("b"));
            if (offsets.isEmpty() || acks.size() + offsets.cardinality() > MAX_BATCH) {
                throw invalidBatch();
            }
            offsets.stream()
                    .forEach(bit -> acks.add(new Ack(
                            group,
                            PopReceipt.ofReviveQueue(
                                    entry.path("rq").asInt(),
                                    group,
                                    uid,
                                    entry.path("q").asInt(),
                                    entry.path("so").asLong() + bit))));
        }
        if (acks.isEmpty()) {
            throw invalidBatch();
        }
        return acks;
    }

    private static BitSet offsets(JsonNode bits) {
        try {
            return BitSet.valueOf(Base64.getDecoder().decode(bits.asText()));
        } catch (IllegalArgumentException notBase64) {
            throw invalidBatch();
        }
    }

    private static RefusedException invalidBatch() {
        return new RefusedException(
                ResponseCode.INVALID_PARAMETER,
                "a batch ack must name 1 to " + MAX_BATCH + " messages, as bit sets in Base64");
    }

    private static long topicUid(Exchange exchange, String topic) {
        String name = TopicNames.toNative(topic);
        exchange.requireReceive(name);
        return exchange.image()
                .topic(name)
                .orElseThrow(() -> Topics.missing(topic))
                .uid();
    }

    /** Fails if any ack does. The others still count. */
    private CompletableFuture<Command> acknowledge(Exchange exchange, List<Ack> acks) {
        return CompletableFuture.allOf(acks.stream()
                        .map(ack -> settle(exchange, ack, LeaseCalls.Kind.ACK, 0))
                        .toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> exchange.request().success());
    }

    private CompletableFuture<Command> changeInvisibleTime(Exchange exchange) {
        Command request = exchange.request();
        Ack ack = read(exchange);
        int ms = Pop.invisibleMs(request, 0);
        boolean suspend = request.isTrue("suspend");
        if (suspend && ms > 0) {
            throw new RefusedException(
                    ResponseCode.NOT_SUPPORTED,
                    "RaftMQ supports suspend only with an invisibleTime of 0; any delay counts as an attempt");
        }
        LeaseCalls.Kind kind = switch (ack.receipt.kind()) {
            // No lease is shorter than the minimum, so the attempt then ends now.
            case DIRECT -> ms < Pop.MIN_INVISIBLE_MS ? LeaseCalls.Kind.RETRY_AFTER : LeaseCalls.Kind.RENEW;
            case PUSH -> LeaseCalls.Kind.RETRY_AFTER;
            case LAST -> LeaseCalls.Kind.DEAD_LETTER;
        };
        Command response = request.success()
                .withFields(Map.of(
                        "popTime", Long.toString(System.currentTimeMillis()),
                        "invisibleTime", Integer.toString(ms),
                        "reviveQid", Integer.toString(ack.receipt.reviveQueue(ack.group))));
        return settle(exchange, ack, suspend ? LeaseCalls.Kind.RENEW : kind, ms).thenApply(done -> response);
    }

    private CompletableFuture<Boolean> settle(Exchange exchange, Ack ack, LeaseCalls.Kind kind, int invisibleMs) {
        String note = kind == LeaseCalls.Kind.DEAD_LETTER ? PopDelivery.EXHAUSTED : "";
        PopLeases leases = members.of(exchange, ack.group).leases();
        leases.finished(ack.receipt);
        return leases.settle(ack.receipt, kind, invisibleMs, note).handle((done, thrown) -> {
            if (thrown != null && !LeaseCalls.isGone(thrown)) {
                throw Futures.rethrow(thrown);
            }
            if (thrown != null || !done) {
                throw new RefusedException(
                                ResponseCode.NO_MESSAGE,
                                "the receipt has expired: the message is settled, or is delivered again")
                        .as(Refusal.Kind.ACK);
            }
            return true;
        });
    }
}
