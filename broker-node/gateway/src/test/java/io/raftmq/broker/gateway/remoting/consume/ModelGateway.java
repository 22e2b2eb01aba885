package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.gateway.remoting.consume.ModelQueue.Message;
import io.raftmq.broker.gateway.remoting.consume.PullOffset.Step;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicFilters;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import io.raftmq.client.wire.proto.ClassicQueueResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The gateway without sockets and futures. It runs {@link PullOffset}, {@link ClosedPositions} and {@link StalledResets.Pending}, and models
 * what {@link PullPositions}, {@link CommitHandlers}, {@link BroadcastOffsets} and {@link FilterSplits} remember and send.
 */
final class ModelGateway {
    /** A fault to plant. Most disable the defense against one cause of invalid offsets. */
    enum Fault {
        NONE,
        COMMITS_OVERRIDE_RESETS,
        MOVES_NOT_REPORTED,
        CACHE_NOT_ASKED,
        RECREATION_NOT_REPORTED,
        BROADCASTERS_NOT_RECORDED,
        OTHER_FILTERS_NOT_REPORTED,
        OWN_OFFSETS_NOT_REPORTED,
        MOVES_FOREVER,
        /** The stable members keep their position when a canary comes or goes. */
        CANARIES_NOT_IN_ID,
        UNMATCHED_NOT_PASSED,
        FINISHED_NOT_SKIPPED,
        HANDOVER_NOT_AWAITED,
        SEEKS_ONLY_ADVANCE,
        SEND_BACKS_NOT_RECORDED,
        /** A whole queue is treated as a split with one filter. A new leader then moves every consumer that is ahead of its commit. */
        ALWAYS_SPLIT
    }

    record Pulled(List<Message> messages, long next, boolean moved) {}

    private static final class Connection {
        final StalledResets.Pending resets = new StalledResets.Pending();
        String address = "";
        /** Empty until the first heartbeat. */
        String client = "";

        /** Whether {@link VipMembers} has found the member behind its second connection. */
        boolean vipIdentified;

        long topicUid;
        long next = -1;
        Step step = Step.REQUESTED;
        long recordedUid;
        long givenUid;
        long given;

        /** Whether a lite pull consumer has read the queue. */
        boolean served;
    }

    /** The tags that members subscribe to; each is a filter. */
    final Set<Integer> filters = new TreeSet<>();

    /** The node remembers a split for a minute. */
    private boolean splitLingers;

    /** If it is set, it replaces the two fields above. */
    @Nullable
    ModelCanaries canaries;

    final ModelDeliveries deliveries = new ModelDeliveries();

    private final ModelQueue queue;
    private final Fault fault;
    private final Map<ModelConsumer, Connection> connections = new HashMap<>();
    private final Map<ModelConsumer, Long> anonymousSeeks = new HashMap<>();
    private ClosedPositions<Long> closed = new ClosedPositions<>();
    private int ports;

    ModelGateway(ModelQueue queue, Fault fault) {
        this.queue = queue;
        this.fault = fault;
    }

    void heartbeat(ModelConsumer client) {
        connection(client).client = client.id;
    }

    void disconnect(ModelConsumer client) {
        Connection connection = connections.remove(client);
        if (connection != null && connection.next >= 0) {
            closed.add(connection.next, connection.topicUid);
        }
    }

    void restart() {
        connections.clear();
        closed = new ClosedPositions<>();
        forgetSplit();
    }

    void forgetSplit() {
        splitLingers = false;
        if (canaries != null) {
            canaries.forgetSplit();
        }
    }

    /** The committed offset, or the start of the queue. */
    long query(ModelConsumer client) {
        long offset =
                call(client, offsetRequest(client, ClassicAction.CLASSIC_QUERY)).getOffset();
        deliveries.began(client, !connection(client).client.isEmpty());
        return offset >= 0 ? offset : queue.start();
    }

    long maxOffset(ModelConsumer client) {
        connection(client).givenUid = queue.topicUid;
        connection(client).given = queue.end();
        return queue.end();
    }

    /** The offset of a seek before a heartbeat, until the client pulls with its id; otherwise 0. */
    long anonymousSeek(ModelConsumer client) {
        return anonymousSeeks.getOrDefault(client, 0L);
    }

    /** Returns whether the client holds the lock afterwards. */
    boolean lock(ModelConsumer client, ClassicAction action) {
        heartbeat(client);
        return queue.call(request(client, action).build()).getLockHolder().equals(client.id);
    }

    /** As {@code CopyRecorder}. */
    void sendBack(Message original, ModelRetries.Copy copy) {
        if (fault != Fault.SEND_BACKS_NOT_RECORDED) {
            queue.call(ClassicQueueRequest.newBuilder()
                    .setGroup(ModelQueue.GROUP)
                    .setAction(ClassicAction.CLASSIC_SENT_BACK)
                    .setOffset(original.offset)
                    .setCopyCluster(copy.cluster())
                    .setCopyPosition(copy.position())
                    .build());
        }
    }

    void commit(ModelConsumer client, long offset) {
        Connection connection = connection(client);
        ClassicAction action = client.isPush() || fault == Fault.SEEKS_ONLY_ADVANCE
                ? ClassicAction.CLASSIC_ADVANCE
                : ClassicAction.CLASSIC_SEEK;
        var commit = offsetRequest(
                        client, fault == Fault.COMMITS_OVERRIDE_RESETS ? ClassicAction.CLASSIC_OVERWRITE : action)
                .setOffset(offset)
                .setUnawaited(true)
                .setFromStart(isRecreated());
        long before = queue.committed();
        ClassicQueueResponse outcome = call(client, commit);
        if (outcome == null) {
            return;
        }
        if (!client.isPush()) {
            deliveries.mayReturn(
                    commit.getFilters().getOwn(), offset, commit.getFilters().getDeclared() == 0 ? before : 0);
        }
        if (commit.hasFilters()) { // any other may be deferred, and lost with its leader
            deliveries.committed(client, commit.getFilters().getOwn(), Math.min(offset, outcome.getOffset()));
        }
        if (outcome.getDoubted() && (client.firstCached().orElse(-1) >= offset || fault == Fault.CACHE_NOT_ASKED)) {
            queue.call(commit.setAction(ClassicAction.CLASSIC_ADVANCE).build());
        }
        long target = Math.max(outcome.getOffset(), queue.start());
        if (!client.isPush()
                || !outcome.getResetPending()
                || (offset == target && commit.getFilters().getDeclared() == 0)) {
            connection.resets.followed(0);
        } else if (connection.resets.seen(0, target, TimeUnit.MILLISECONDS.toNanos(queue.nowMs()))) {
            client.move(connection.resets.takeOverdue().get(0));
        }
    }

    /** Null if the pull fails, and the client will repeat it. */
    @Nullable
    Pulled pull(ModelConsumer client, long offset, long commitOffset, int most) {
        Connection connection = connection(client);
        if (connection.next != offset || (connection.topicUid != queue.topicUid && offset == 0)) {
            boolean resumes = offset > 0 && client.isBroadcast() && connection.next < 0;
            connection.topicUid = resumes ? closed.take(offset, queue.topicUid) : queue.topicUid;
            connection.next = offset;
            connection.step = Step.REQUESTED;
        }
        PullOffset pull = new PullOffset(
                offset,
                commitOffset,
                client.isPush(),
                true,
                client.isBroadcast(),
                client.isPush() && commitOffset < offset,
                connection.step);
        if (connection.topicUid != queue.topicUid) {
            return move(client, pull, true);
        }
        boolean given = connection.givenUid == queue.topicUid && (connection.given == offset || !client.isPush());
        if (client.isBroadcast()
                && isRecreated()
                && connection.recordedUid != queue.topicUid
                && fault != Fault.BROADCASTERS_NOT_RECORDED) {
            boolean current = pull.continues() || offset == 0 || given;
            if (!connection.client.isEmpty()) {
                var resume = request(client, ClassicAction.CLASSIC_RESUME).setOffset(current ? 0 : offset);
                if (queue.call(resume.build()).getResetPending()) {
                    return move(client, pull, true);
                }
                connection.recordedUid = queue.topicUid;
            } else if (!current) {
                return null;
            }
        }
        var fence = pull.describe(given || fault == Fault.OWN_OFFSETS_NOT_REPORTED, isRecreated(), isRecreated())
                .setOrigin(pull.origin(given && !pull.continues() && !connection.served))
                .setConnection(connection.address)
                .setClientId(connection.client);
        filters(client).ifPresent(fence::setFilters);
        if (!connection.client.isEmpty()) {
            anonymousSeeks.remove(client);
        } else if (fence.getRewinds()) {
            anonymousSeeks.put(client, offset);
        }
        if (fault == Fault.HANDOVER_NOT_AWAITED && fence.hasFilters()) {
            fence.getFiltersBuilder().setCanary(false);
        }
        if (commitOffset > 0 && fence.hasFilters()) {
            deliveries.excuseOtherOwners(client);
        }
        ErrorCode refusal = queue.fetch(fence.build(), offset, fault != Fault.UNMATCHED_NOT_PASSED);
        if (refusal == null) {
            Finished finished = new Finished(
                    fault == Fault.FINISHED_NOT_SKIPPED ? List.of() : queue.finished(fence.build(), offset));
            return canaries == null ? read(client, offset, most) : read(canaries, finished, client, offset, most);
        }
        return refusal == ErrorCode.POSITION_RESET || refusal == ErrorCode.OFFSET_OUT_OF_RANGE
                ? move(client, pull, false)
                : null;
    }

    private @Nullable Pulled read(ModelConsumer client, long offset, int most) {
        // A client that is not known as a member stops where the members' filters disagree. Only a lite pull names its
        // filter.
        boolean unknown = isSplit(client) && connection(client).client.isEmpty();
        List<Message> passed = queue.messages.subList((int) offset, (int) Math.min(queue.end(), offset + most)).stream()
                .takeWhile(message -> !unknown || (!client.isPush() && message.tag == client.filter))
                .toList();
        if (passed.isEmpty() && offset < queue.end()) {
            return null;
        }
        List<Message> matching =
                passed.stream().filter(message -> message.tag == client.filter).toList();
        return respond(client, new Pulled(matching, offset + passed.size(), false));
    }

    private @Nullable Pulled read(ModelCanaries known, Finished finished, ModelConsumer client, long offset, int most) {
        Connection connection = connection(client);
        PullFilter filter = known.filter(client, connection.client);
        List<Message> passed = queue.messages.subList((int) offset, (int) Math.min(queue.end(), offset + most)).stream()
                .takeWhile(message -> ModelCanaries.verdict(filter, message, finished) != PullFilter.Verdict.STOP)
                .toList();
        if (passed.isEmpty() && offset < queue.end()) {
            return null;
        }
        List<Message> matching = passed.stream()
                .filter(message -> ModelCanaries.verdict(filter, message, finished) == PullFilter.Verdict.DELIVER)
                .toList();
        if (client.filter == ModelCanaries.STABLE && matching.stream().anyMatch(known::isReserved)) {
            throw new AssertionError(client.id + " is handed a canary's message in " + matching);
        }
        deliveries.handed(client, filters(client).map(ClassicFilters::getOwn).orElse(0L), matching);
        return respond(client, new Pulled(matching, offset + passed.size(), false));
    }

    private @Nullable Pulled move(ModelConsumer client, PullOffset pull, boolean ofDeletedTopic) {
        ClassicQueueRequest request = pull.moveRequest(
                request(client, ClassicAction.CLASSIC_QUERY), connection(client).address, ofDeletedTopic);
        ClassicQueueResponse state = queue.call(
                fault == Fault.MOVES_NOT_REPORTED
                        ? request.toBuilder().clearMovedFrom().build()
                        : request);
        if (state == null) {
            return null;
        }
        PullOffset.Target target = pull.target(state, ofDeletedTopic);
        if (pull.mayDropWanted(target, state) && fault != Fault.CACHE_NOT_ASKED) {
            target = pull.refetching(client.firstCached(), target, state);
        }
        return respond(
                client,
                new Pulled(List.of(), fault == Fault.MOVES_FOREVER ? pull.offset() : target.offset(), target.moved()));
    }

    private Pulled respond(ModelConsumer client, Pulled response) {
        Connection connection = connection(client);
        connection.topicUid = queue.topicUid;
        connection.next = response.next();
        connection.step = response.moved() ? Step.MOVED : Step.SERVED;
        connection.served |= !response.moved() && !client.isPush();
        return response;
    }

    private boolean isRecreated() {
        return queue.topicUid > 1 && fault != Fault.RECREATION_NOT_REPORTED;
    }

    private boolean isSplit(ModelConsumer client) {
        return (filters.size() > 1 || fault == Fault.ALWAYS_SPLIT) && !client.isBroadcast();
    }

    private Optional<ClassicFilters> filters(ModelConsumer client) {
        if (canaries != null) {
            return canaries.filters(connection(client).client)
                    .map(all -> fault == Fault.CANARIES_NOT_IN_ID && all.getDeclared() != 0
                            ? all.toBuilder().setOwn(all.getDeclared()).build()
                            : all);
        }
        splitLingers |= isSplit(client);
        if (!splitLingers) {
            return Optional.empty();
        }
        ClassicFilters.Builder all = ClassicFilters.newBuilder().setSplit(isSplit(client));
        if (!connection(client).client.isEmpty()) {
            all.setOwn(client.filter);
            filters.stream()
                    .filter(other -> other != client.filter && fault != Fault.OTHER_FILTERS_NOT_REPORTED)
                    .forEach(all::addOthers);
        }
        return Optional.of(all.build());
    }

    private @Nullable ClassicQueueResponse call(ModelConsumer client, ClassicQueueRequest.Builder request) {
        ClassicQueueResponse response = queue.call(request.build());
        if (response == null || !client.vip || !response.getNeedsClientId()) {
            return response;
        }
        connection(client).vipIdentified = true;
        return queue.call(request.setClientId(connection(client).client).build());
    }

    /** With the VIP channel, queries and commits use a connection that gets no heartbeat. */
    private ClassicQueueRequest.Builder offsetRequest(ModelConsumer client, ClassicAction action) {
        Connection connection = connection(client);
        var request = request(client, action)
                .setConnection((client.vip ? "VIP " : "") + connection.address)
                .setVipPort(client.vip)
                .setRecreated(isRecreated());
        connection.vipIdentified |= request.hasFilters();
        return client.vip && !connection.vipIdentified ? request.clearClientId() : request;
    }

    private ClassicQueueRequest.Builder request(ModelConsumer client, ClassicAction action) {
        var request = ClassicQueueRequest.newBuilder()
                .setGroup(ModelQueue.GROUP)
                .setAction(action)
                .setClientId(connection(client).client);
        filters(client).ifPresent(request::setFilters);
        return request;
    }

    private Connection connection(ModelConsumer client) {
        return connections.computeIfAbsent(client, absent -> {
            Connection connection = new Connection();
            connection.address = "port " + ++ports;
            return connection;
        });
    }
}
