package io.raftmq.broker.gateway.remoting.send;

import io.netty.channel.EventLoop;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.access.Rights;
import io.raftmq.broker.api.Recipient;
import io.raftmq.broker.api.ReservedMemory;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.TakenChecks;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.cluster.Registration;
import io.raftmq.broker.gateway.remoting.codec.ClientKind;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.codec.StoredMessageWriter;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.lookup.FoundMessage;
import io.raftmq.client.wire.proto.TransactionCheck;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import io.raftmq.meta.model.User;
import io.raftmq.store.GroupId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends CHECK_TRANSACTION_STATE for the partitions that this node leads, to a producer of the group on any node. Checks are taken
 * only for groups that have a RocketMQ producer, and as that producer's user, so a native group keeps its own and a user sees only
 * what it may decide. Owned by one event loop.
 */
final class TransactionChecks {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionChecks.class);
    private static final int CODE = 39;

    /** Partitions and groups with checks in flight. */
    private static final int MAX_RUNNING = 32;

    /** Further ones are reported again in a later round. */
    private static final int MAX_WAITING = 65_536;

    private final GatewayContext context;
    private final EventLoop loop;
    private final Recipient recipient;
    private final Set<Due> running = new HashSet<>();
    private final Set<Due> waiting = new LinkedHashSet<>();

    private record Due(GroupId partition, String group) {}

    TransactionChecks(GatewayContext context) {
        this.context = context;
        this.recipient = new Recipient(context.node().server().responses(), Recipient.BINARY_COPIES);
        this.loop = context.node().loops().next();
    }

    /** On the partition's loop. */
    void onDue(GroupId partition, String group) {
        if (context.open().getAsBoolean()) {
            loop.execute(() -> enqueue(new Due(partition, group)));
        }
    }

    private void enqueue(Due due) {
        if (waiting.size() < MAX_WAITING && !running.contains(due)) {
            waiting.add(due);
            startWaiting();
        }
    }

    private void startWaiting() {
        while (running.size() < MAX_RUNNING && !waiting.isEmpty()) {
            Due next = waiting.iterator().next();
            waiting.remove(next);
            check(next);
        }
    }

    private void check(Due due) {
        Topic topic =
                context.node().api().image().topic(due.partition().topicUid()).orElse(null);
        if (topic == null) {
            return;
        }
        CompletableFuture<?> done = CompletableFuture.completedFuture(true);
        for (var producers : producersByUser(due.group()).entrySet()) {
            done = done.thenCompose(earlier -> checkAs(producers.getKey(), producers.getValue(), topic, due));
        }
        running.add(due);
        var unused = done.whenCompleteAsync(
                (result, thrown) -> {
                    running.remove(due);
                    if (thrown != null) {
                        LOG.debug(
                                "checks for {} failed and will be repeated: {}",
                                due,
                                Futures.cause(thrown).toString());
                    }
                    startWaiting();
                },
                loop);
    }

    /** In random order, so that a producer that ignores checks does not get the same one every time. */
    private Map<String, ArrayDeque<Registration>> producersByUser(String group) {
        List<Registration> producers =
                new ArrayList<>(context.relay().reachable(context.clients().producers(group)));
        Collections.shuffle(producers);
        Map<String, ArrayDeque<Registration>> byUser = new LinkedHashMap<>();
        producers.forEach(each -> byUser.computeIfAbsent(each.client().getUser(), user -> new ArrayDeque<>())
                .add(each));
        return byUser;
    }

    /** @param userName empty for anonymous producers */
    private CompletableFuture<Boolean> checkAs(
            String userName, ArrayDeque<Registration> producers, Topic topic, Due due) {
        Principal principal = null;
        if (!userName.isEmpty()) {
            MetadataImage image = context.node().api().image();
            User user = image.users().get(userName);
            principal = user == null ? null : new Principal(userName, user.verifier());
            Rights rights = principal == null ? null : principal.in(image);
            if (rights == null || !rights.maySendTo(topic.name())) {
                return CompletableFuture.completedFuture(true);
            }
        }
        ReservedMemory memory = recipient.newReservation();
        return context.node()
                .api()
                .call(
                        context.node().admittedCaller(loop, context.open(), principal),
                        TakenChecks.request(due.partition(), due.group()).into(memory))
                .thenCompose(response -> new Delivery(topic, due, new TakenChecks(response), producers).from(0))
                .whenComplete((sent, thrown) -> memory.close());
    }

    /** Sends the checks of one response in turn, so that only one batch is decompressed at a time. */
    private final class Delivery {
        private final Topic topic;
        private final Due due;
        private final TakenChecks taken;
        private final ArrayDeque<Registration> producers;

        Delivery(Topic topic, Due due, TakenChecks taken, ArrayDeque<Registration> producers) {
            this.topic = topic;
            this.due = due;
            this.taken = taken;
            this.producers = producers;
        }

        /** A producer that cannot be reached is skipped. If none is left, the remaining checks are due again after their interval. */
        CompletableFuture<Boolean> from(int index) {
            if (index == taken.checks().size() || producers.isEmpty()) {
                return CompletableFuture.completedFuture(true);
            }
            Registration producer = producers.remove();
            return context.relay()
                    .send(producer, request(taken.checks().get(index), producer), Duration.ZERO)
                    .handle((sent, thrown) -> thrown == null && sent.code() == ResponseCode.SUCCESS)
                    .thenComposeAsync(
                            sent -> {
                                if (sent) {
                                    producers.add(producer);
                                }
                                return from(sent ? index + 1 : index);
                            },
                            loop);
        }

        private Command request(TransactionCheck check, Registration producer) {
            StoredMessageWriter writer =
                    context.writer(producer.client().getListener()).to(ClientKind.of(producer.client()));
            var place = new StoredMessageWriter.Place(
                    TopicNames.toClient(topic.name()),
                    topic.uid(),
                    due.partition().partition(),
                    check.getId(),
                    true);
            FoundMessage half = new FoundMessage(topic, place, check.getStoreTimeMs(), taken.message(check));
            Map<String, String> added = Map.of(
                    HalfMessages.PRODUCER_GROUP,
                    due.group(),
                    "TRANSACTION_CHECK_TIMES",
                    Integer.toString(check.getCheck()));
            return Command.request(
                            CODE,
                            Map.of(
                                    "topic", place.topic(),
                                    "commitLogOffset", Long.toString(place.id().pack()),
                                    "tranStateTableOffset",
                                            Long.toString(HalfMessages.stateOffset(check.getId(), check.getCheck())),
                                    "msgId", half.uniqueKey(),
                                    "transactionId", half.uniqueKey(),
                                    "offsetMsgId", writer.messageId(place.id())))
                    .withBody(writer.write(place, half.storeTimeMs(), half.message(), added));
        }
    }
}
