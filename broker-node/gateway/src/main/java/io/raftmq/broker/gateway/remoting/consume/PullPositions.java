package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.gateway.remoting.cluster.Registration;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.consume.PullOffset.Step;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicFilters;
import io.raftmq.client.wire.proto.ClassicPull;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import io.raftmq.client.wire.proto.ClassicQueueResponse;
import io.raftmq.client.wire.proto.ListOffsetsRequest;
import io.raftmq.client.wire.proto.ReadFence;
import io.raftmq.meta.model.Topic;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Where each connection stands in its queues, and the responses that move it. A client knows a topic only by name and keeps its own
 * position, so it has to be told of a reset and of a recreated topic.
 */
final class PullPositions {
    /** With the longest wait this stays below the 30 s after which clients give up. */
    static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final int STANDBY_MS = 1_000;
    private static final int TURN_MS = 100;

    private final GatewayContext context;
    private final QueueCalls queues;
    private final Rebalances rebalances;
    private final FilterSplits splits;
    private final BroadcastOffsets broadcasts;
    private final ClosedPositions<Place> closed = new ClosedPositions<>();
    private final ConnectionMemory<Key, Position> positions =
            new ConnectionMemory<>((key, position) -> closed.add(new Place(key, position.next()), position.topicUid()));

    /** The queues that a pull consumer has read. Whatever offset it asked for before is out of date. */
    private final ConnectionMemory<Key, Boolean> served = new ConnectionMemory<>();

    /** When a push consumer was last told to drop a queue, by {@link System#nanoTime}. */
    private final ConnectionMemory<Key, Long> dropped = new ConnectionMemory<>();

    private record Place(Key queue, long offset) {}

    private record Key(String group, String topic, int partition) {
        Key(Pull pull) {
            this(pull.group(), pull.topic(), pull.partition());
        }
    }

    /** @param deliveredTo the offset after the last message of these consecutive pulls; 0 if they had none */
    private record Position(long topicUid, long next, long min, long max, Step step, long deliveredTo) {}

    PullPositions(
            GatewayContext context,
            QueueCalls queues,
            Rebalances rebalances,
            FilterSplits splits,
            BroadcastOffsets broadcasts) {
        this.broadcasts = broadcasts;
        this.splits = splits;
        this.context = context;
        this.queues = queues;
        this.rebalances = rebalances;
    }

    /** Notes a pull. Returns false if it continues at a position in a deleted topic of the same name. */
    CompletableFuture<Boolean> admit(Pull pull, Topic topic) {
        boolean sameTopic = isOfSameTopic(pull, topic);
        if (!sameTopic || !pull.isBroadcast()) {
            return CompletableFuture.completedFuture(sameTopic);
        }
        return broadcasts.isCurrent(pull, topic, offsetOf(pull).continues());
    }

    private PullOffset offsetOf(Pull pull) {
        Position last = last(pull);
        return new PullOffset(
                pull.offset(),
                pull.commitOffset(),
                pull.isPush(),
                pull.followsResponses(),
                pull.isBroadcast(),
                pull.hasUnfinished(),
                last == null ? Step.REQUESTED : last.step());
    }

    /** Serves the pull, unless it must first go back to its {@linkplain BroadcastOffsets#start start}. */
    CompletableFuture<Command> fromStart(Pull pull, Topic topic, Supplier<CompletableFuture<Command>> serve) {
        return broadcasts
                .start(pull, topic, served.get(pull.connection(), new Key(pull)) != null)
                .thenCompose(start -> start == pull.offset()
                        ? serve.get()
                        : CompletableFuture.completedFuture(respond(
                                pull,
                                topic.uid(),
                                ResponseCode.PULL_RETRY_IMMEDIATELY,
                                new Fetched(List.of(), start, start, pull.offset()))));
    }

    private boolean isOfSameTopic(Pull pull, Topic topic) {
        Position last = last(pull);
        if (last == null || (last.topicUid() != topic.uid() && pull.offset() == 0)) {
            Position former = positions.get(pull.connection(), new Key(pull));
            boolean resumes = pull.offset() > 0 && pull.isBroadcast() && former == null;
            long uid = resumes ? closed.take(new Place(new Key(pull), pull.offset()), topic.uid()) : topic.uid();
            Step step = former != null && pull.offset() < former.next() ? Step.WENT_BACK : Step.REQUESTED;
            note(pull, new Position(uid, pull.offset(), 0, 0, step, 0));
            return uid == topic.uid();
        }
        return last.topicUid() == topic.uid();
    }

    ReadFence fence(Pull pull, Topic topic) {
        PullOffset offset = offsetOf(pull);
        boolean given = !offset.continues() && broadcasts.wasGiven(pull, topic);
        ClassicPull.Builder classic = offset.describe(
                        given,
                        isAwaited(pull.exchange(), pull.group(), topic, pull.partition()),
                        isRecreated(pull.exchange(), pull.group(), topic))
                .setOrigin(
                        offset.origin(given && (pull.isPush() || served.get(pull.connection(), new Key(pull)) == null)))
                .setConnection(pull.connection().address())
                .setClientId(reader(pull));
        filters(pull).ifPresent(classic::setFilters);
        if (classic.getLite()
                && (classic.getFilters().getDeclared() != 0
                        || pull.exchange().image().hasBacklogLimit(topic.uid()))) {
            classic.setDeliveredTo(deliveredTo(pull));
        }
        return ReadFence.newBuilder().setGroup(pull.group()).setClassic(classic).build();
    }

    /** Broadcasting processes that share an id each have their own position, so a recovery's check applies to each connection. */
    private String reader(Pull pull) {
        String id = pull.connection().clientId();
        boolean shared = pull.isBroadcast()
                && !id.isEmpty()
                && offsetOf(pull).step() != Step.SERVED
                && context.relay().processes(pull.group(), id).size() > 1;
        return shared ? pull.connection().address() : id;
    }

    boolean readsApart(Pull pull, PullFilter filter) {
        return splits.readsApart(pull.group(), pull.topic(), pull.member(), filter);
    }

    private Optional<ClassicFilters> filters(Pull pull) {
        return splits.of(pull.group(), pull.topic(), pull.member());
    }

    /** Whether the queue was created after the group had subscribed to its topic's name. */
    static boolean isAwaited(Exchange exchange, String group, Topic topic, int partition) {
        return exchange.image()
                .group(group)
                .filter(known -> known.awaited(topic, partition))
                .isPresent();
    }

    /** Whether the group's clients may have offsets of a deleted topic of the same name. */
    static boolean isRecreated(Exchange exchange, String group, Topic topic) {
        return exchange.image()
                .group(group)
                .filter(known -> known.isRecreated(topic))
                .isPresent();
    }

    Command respond(Pull pull, long topicUid, int code, Fetched fetched) {
        Step step = code == ResponseCode.PULL_OFFSET_MOVED ? Step.MOVED : Step.SERVED;
        if (step == Step.MOVED && pull.isPush() && !dropOnce(pull)) {
            return pull.exchange()
                    .request()
                    .response(ResponseCode.FLOW_CONTROL)
                    .withRemark("another pull of this queue has been told its new offset");
        }
        if (step == Step.MOVED) {
            rebalances.queueDropped(pull.connection(), pull.group());
        } else if (!pull.isPush()) {
            served.put(pull.connection(), new Key(pull), true);
        }
        List<Fetched.Encoded> messages = fetched.messages();
        long deliveredTo = messages.isEmpty()
                ? Math.min(deliveredTo(pull), fetched.nextOffset())
                : messages.get(messages.size() - 1).offset() + 1;
        note(
                pull,
                new Position(
                        topicUid, fetched.nextOffset(), fetched.minOffset(), fetched.maxOffset(), step, deliveredTo));
        return pull.response(code, fetched, pullFrom(pull, topicUid));
    }

    /**
     * False if the client was told to drop the queue while this pull waited. It has two pulls after it has dropped a queue and taken it
     * again. A second move would reach it while it takes the queue once more, and the Java client then never advances its offset.
     */
    private boolean dropOnce(Pull pull) {
        Long droppedNanos = dropped.get(pull.connection(), new Key(pull));
        if (droppedNanos != null && droppedNanos - pull.exchange().arrivedNanos() > 0) {
            return false;
        }
        dropped.put(pull.connection(), new Key(pull), System.nanoTime());
        return true;
    }

    /** Has the client send the same pull again. */
    Command repeat(Pull pull, long topicUid, long min, long max) {
        note(pull, new Position(topicUid, pull.offset(), min, max, Step.REPEATED, deliveredTo(pull)));
        return pull.response(
                ResponseCode.PULL_RETRY_IMMEDIATELY,
                new Fetched(List.of(), pull.offset(), min, max),
                pullFrom(pull, topicUid));
    }

    /** An empty response for messages that cannot be read now. PULL_NOT_FOUND would tell an application that it has read them all. */
    CompletableFuture<Command> stay(Pull pull, Topic topic) {
        return OffsetHandlers.list(
                        pull.exchange(), topic, ListOffsetsRequest.newBuilder().setLatest(true))
                .thenApply(queue -> pull.response(
                        ResponseCode.PULL_RETRY_IMMEDIATELY,
                        new Fetched(List.of(), pull.offset(), queue.getLogStartOffset(), queue.getEndOffset()),
                        pullFrom(pull, topic.uid())));
    }

    boolean isRepeated(Pull pull) {
        Position last = last(pull);
        return last != null && last.step() == Step.REPEATED;
    }

    /**
     * Sends a consumer that this node has served so far back to broker 0, which an error response cannot do. Returns null if that has
     * been tried, or if the application would see the response.
     */
    @Nullable
    Command redirect(Pull pull) {
        Position last = last(pull);
        if (last == null || last.step() != Step.SERVED || !pull.followsResponses()) {
            return null;
        }
        note(
                pull,
                new Position(last.topicUid(), last.next(), last.min(), last.max(), Step.REQUESTED, last.deliveredTo()));
        return pull.response(
                ResponseCode.PULL_RETRY_IMMEDIATELY, new Fetched(List.of(), last.next(), last.min(), last.max()), 0);
    }

    /**
     * Responds to a pull whose offset is not valid. The client discards its position, so the bounds come from a leader that has
     * confirmed its leadership.
     *
     * @param recreated the offset is known to be of a deleted topic
     */
    CompletableFuture<Command> move(Pull pull, Topic topic, boolean recreated) {
        ClassicQueueRequest request = offsetOf(pull)
                .moveRequest(request(pull, topic), pull.connection().address(), recreated);
        return queues.call(pull.exchange(), request, TIMEOUT)
                .thenCompose(queue -> target(pull, queue, recreated)
                        .thenApply(target -> respond(
                                pull,
                                topic.uid(),
                                target.moved() ? ResponseCode.PULL_OFFSET_MOVED : ResponseCode.PULL_RETRY_IMMEDIATELY,
                                at(target.offset(), queue))));
    }

    private CompletableFuture<PullOffset.Target> target(Pull pull, ClassicQueueResponse queue, boolean recreated) {
        PullOffset offset = offsetOf(pull);
        PullOffset.Target target = offset.target(queue, recreated);
        if (!offset.mayDropWanted(target, queue)) {
            return CompletableFuture.completedFuture(target);
        }
        return pull.exchange()
                .onLoop(RunningInfo.firstCached(pull.connection(), pull.group(), pull.topic(), pull.partition()))
                .thenApply(first -> offset.refetching(first, target, queue));
    }

    CompletableFuture<Boolean> holdsLock(Pull pull, Topic topic) {
        return query(pull, topic)
                .thenApply(
                        queue -> queue.getLockHolder().equals(pull.connection().clientId()));
    }

    /** Responds to a member whose queue another cohort reads. It follows the committed offset, where it may have to take over. */
    CompletableFuture<Command> standBy(Pull pull, Topic topic) {
        return pull.exchange()
                .after(Math.min(pull.waitMs(), STANDBY_MS))
                .thenCompose(due -> query(pull, topic))
                .thenApply(queue -> {
                    Fetched next = at(queue.getOffset() < 0 ? pull.offset() : queue.getOffset(), queue);
                    boolean back = next.nextOffset() < pull.offset();
                    return respond(
                            pull,
                            topic.uid(),
                            back ? ResponseCode.PULL_OFFSET_MOVED : ResponseCode.PULL_RETRY_IMMEDIATELY,
                            next);
                });
    }

    /** Responds to a member whose next retry is another cohort's. That cohort may be waiting for this member's commit. */
    CompletableFuture<Command> awaitTurn(Pull pull, Topic topic) {
        ClassicQueueRequest.Builder request = request(pull, topic);
        if (pull.commitOffset() > 0) {
            request.setAction(ClassicAction.CLASSIC_ADVANCE).setOffset(Math.min(pull.commitOffset(), pull.offset()));
        }
        return queues.call(pull.exchange(), request.build(), TIMEOUT).thenCompose(queue -> {
            Fetched next = at(Math.max(pull.offset(), queue.getOffset()), queue);
            return pull.exchange()
                    .after(next.nextOffset() > pull.offset() ? 0 : TURN_MS)
                    .thenApply(due -> respond(pull, topic.uid(), ResponseCode.PULL_RETRY_IMMEDIATELY, next));
        });
    }

    private CompletableFuture<ClassicQueueResponse> query(Pull pull, Topic topic) {
        return queues.call(pull.exchange(), request(pull, topic).build(), TIMEOUT);
    }

    private ClassicQueueRequest.Builder request(Pull pull, Topic topic) {
        ClassicQueueRequest.Builder request = QueueCalls.request(
                        ClassicAction.CLASSIC_QUERY, pull.group(), topic, pull.partition())
                .setClientId(reader(pull));
        filters(pull).ifPresent(request::setFilters);
        return request;
    }

    private static Fetched at(long offset, ClassicQueueResponse queue) {
        return new Fetched(
                List.of(), PullOffset.within(queue, offset), queue.getLogStartOffset(), queue.getEndOffset());
    }

    /** Null unless the pull continues where the last one on its connection ended. */
    private @Nullable Position last(Pull pull) {
        Position last = positions.get(pull.connection(), new Key(pull));
        return last != null && last.next() == pull.offset() ? last : null;
    }

    private long deliveredTo(Pull pull) {
        Position last = last(pull);
        return last == null ? 0 : last.deliveredTo();
    }

    private void note(Pull pull, Position position) {
        positions.put(pull.connection(), new Key(pull), position);
    }

    /** The leader, once it has the client's heartbeat: a client sends no SQL92 pull to an address that has not answered one. */
    private int pullFrom(Pull pull, long topicUid) {
        int leader = context.routes()
                .pullFrom(topicUid, pull.partition(), pull.connection().listener());
        List<Registration> heard = context.clients().connected(pull.connection().clientId());
        for (Registration each : heard) {
            if (each.node() == leader && (pull.member() == null || each.consumer(pull.group()) != null)) {
                return leader;
            }
        }
        return heard.isEmpty() ? leader : 0;
    }
}
