package io.raftmq.broker.gateway.remoting.admin;

import io.raftmq.broker.api.Request;
import io.raftmq.broker.gateway.common.FanOut;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory;
import io.raftmq.broker.gateway.remoting.cluster.Registration;
import io.raftmq.broker.gateway.remoting.codec.ClientKind;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.route.QueueTables;
import io.raftmq.broker.gateway.remoting.route.Topics;
import io.raftmq.broker.gateway.remoting.session.CommandHandler;
import io.raftmq.broker.gateway.remoting.session.CommandTable;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.GatewayClient;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.ListOffsetsRequest;
import io.raftmq.client.wire.proto.ListOffsetsResponse;
import io.raftmq.client.wire.proto.ResetOffsetRequest;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Moves a group's offsets, whether it is running or not. The partitions tell running consumers at their next pull. */
final class ResetHandler implements CommandHandler {
    private static final int INVOKE_BROKER_TO_RESET_OFFSET = 222;
    private static final long TO_THE_END = -1;

    private final GatewayContext context;
    private final Catalog catalog;

    ResetHandler(GatewayContext context, Catalog catalog) {
        this.context = context;
        this.catalog = catalog;
    }

    void register(CommandTable table) {
        table.register(INVOKE_BROKER_TO_RESET_OFFSET, this);
    }

    @Override
    public CompletableFuture<Command> handle(Exchange exchange) {
        Command request = exchange.request();
        String name = request.text("topic");
        String group = request.text("group");
        int queue = request.integer("queueId", -1);
        exchange.requireGroup(group);
        exchange.requireReceive(TopicNames.toNative(name));
        // Tools send the request to both broker names. A second reset would deliver messages once more.
        if (exchange.connection().isNameServerPort() && queue < 0) {
            return Bodies.completed(exchange, QueueTables.offsetTable(List.of()));
        }
        return catalog.catchUp(exchange).thenCompose(image -> {
            Topic topic = image.topic(TopicNames.toNative(name)).orElseThrow(() -> Topics.missing(name));
            ConsumerGroup known = image.group(group).orElse(null);
            if (known == null && !catalog.groups(exchange).contains(group)) {
                throw GroupConfigHandlers.missing(group);
            }
            boolean inClients = (known != null && known.classic() && known.mode() == GroupMode.BROADCAST)
                    || context.clients().members(group).stream()
                            .anyMatch(member -> member.consumer().getBroadcast());
            List<Integer> partitions =
                    queue < 0 ? IntStream.range(0, topic.partitions()).boxed().toList() : List.of(queue);
            return FanOut.each(
                            partitions,
                            exchange.connection().loop(),
                            partition -> target(exchange, topic, partition)
                                    .thenCompose(offset -> inClients
                                            ? CompletableFuture.completedFuture(offset)
                                            : move(exchange, topic, partition, offset))
                                    .thenApply(offset -> Map.entry(partition, offset)))
                    .thenCompose(moved -> {
                        Map<Integer, Long> offsets = new TreeMap<>();
                        moved.forEach(each -> offsets.put(each.getKey(), each.getValue()));
                        Command response = Bodies.response(exchange, QueueTables.offsetTable(name, offsets));
                        return inClients
                                ? tellMembers(exchange, offsets, response)
                                : CompletableFuture.completedFuture(response);
                    });
        });
    }

    private static CompletableFuture<Long> target(Exchange exchange, Topic topic, int partition) {
        long timeMs = exchange.request().number("timestamp");
        long given = exchange.request().number("offset", -1);
        ListOffsetsRequest.Builder at =
                ListOffsetsRequest.newBuilder().setTopicUid(topic.uid()).setPartition(partition);
        ListOffsetsRequest header = (timeMs == TO_THE_END ? at.setLatest(true) : at.setTimeMs(timeMs)).build();
        return exchange.call(Request.of(ApiKey.LIST_OFFSETS, header)).thenApply(response -> {
            ListOffsetsResponse found = response.header();
            if (given >= 0 && (given < found.getLogStartOffset() || given > found.getEndOffset())) {
                throw new RefusedException(
                        ResponseCode.INVALID_PARAMETER,
                        "offset " + given + " is outside queue " + partition + " of topic " + topic.name()
                                + ", which spans " + found.getLogStartOffset() + " to " + found.getEndOffset());
            }
            return given >= 0 ? given : found.getOffset();
        });
    }

    /** Unless forced, a group is only moved back. A request for one queue has no such flag. */
    private static CompletableFuture<Long> move(Exchange exchange, Topic topic, int partition, long offset) {
        Command request = exchange.request();
        String group = request.text("group");
        ResetOffsetRequest header = ResetOffsetRequest.newBuilder()
                .setGroup(group)
                .setTopicUid(topic.uid())
                .setPartition(partition)
                .setOffset(offset)
                .build();
        Supplier<CompletableFuture<Long>> reset = () -> exchange.call(Request.of(ApiKey.RESET_OFFSET, header))
                .thenApply(response -> response.header().getOffset());
        if (request.isTrue("isForce") || request.integer("queueId", -1) >= 0) {
            return reset.get();
        }
        return QueueProgress.read(exchange, topic, group, partition)
                .thenCompose(
                        now -> now.isRewind(offset) ? reset.get() : CompletableFuture.completedFuture(now.consumed()));
    }

    /** Broadcasting consumers keep their offsets in their own files. */
    private CompletableFuture<Command> tellMembers(Exchange exchange, Map<Integer, Long> offsets, Command response) {
        Command request = exchange.request();
        String group = request.text("group");
        List<ClientDirectory.Member> members = context.clients().members(group);
        if (members.isEmpty()) {
            throw new RefusedException(
                    ResponseCode.SYSTEM_ERROR,
                    "group " + RefusedException.quote(group)
                            + " broadcasts, so its clients keep the offsets; start them before the reset");
        }
        Function<GatewayClient, Command> reset = client -> QueueTables.reset(
                ClientKind.of(client), group, request.text("topic"), request.number("timestamp"), offsets);
        List<Registration> processes = new ArrayList<>();
        for (ClientDirectory.Member member : members) {
            if (ClientKind.of(member.client()) == ClientKind.JAVASCRIPT) {
                throw new RefusedException(
                        ResponseCode.SYSTEM_ERROR,
                        "client " + RefusedException.quote(member.id())
                                + " broadcasts with ali-ons, which ignores resets; restart it with another start position");
            }
            if (!processes.addAll(context.relay().processes(group, member.id()))) {
                throw new RefusedException(
                        ResponseCode.CONSUMER_NOT_ONLINE,
                        "client " + RefusedException.quote(member.id()) + " is reconnecting; repeat the reset");
            }
        }
        return FanOut.each(
                        processes,
                        exchange.connection().loop(),
                        process -> context.relay()
                                .send(process, reset.apply(process.client()), Duration.ZERO)
                                .thenApply(sent -> {
                                    if (sent.code() != ResponseCode.SUCCESS) {
                                        throw new RefusedException(sent.code(), String.valueOf(sent.remark()));
                                    }
                                    return sent;
                                }))
                .thenApply(sent -> response);
    }
}
