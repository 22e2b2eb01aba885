package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.common.Checks;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.format.LiteRecord;
import io.raftmq.broker.partition.format.LiteRecord.MoveLite;
import io.raftmq.broker.partition.format.LiteRecord.SubscribeLite;
import io.raftmq.broker.partition.format.PartitionRecord;
import io.raftmq.broker.partition.format.PartitionRecord.ChangeVisibility;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.OffsetRange;
import io.raftmq.broker.partition.model.group.Run;
import io.raftmq.broker.partition.result.ExpiredMember;
import io.raftmq.broker.partition.state.LiteState;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.broker.partition.state.QueueIndex;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.KeyHash;
import io.raftmq.client.wire.LiteTopics;
import io.raftmq.client.wire.proto.SyncLiteRequest;
import io.raftmq.client.wire.proto.SyncLiteResponse;
import io.raftmq.meta.model.LiteBinding;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Decides about subscriptions to lite topics and their start positions. All are committed before the response. */
public final class LiteDecider {
    private static final int MAX_NAMES = 20_000;
    private static final int MAX_RECENT_REMOVALS = 10_000;
    private static final int RETRY_INDEXING_MS = 50;
    private static final long STAY = -1;

    private record Removal(int group, String member, String name) {}

    private final Pipeline pipeline;
    private final PartitionState applied;
    private final QueueIndex queue;
    private final LiteOpener opener;
    private final LiteSweep sweep;
    /** With their times, oldest first. */
    private final Map<Removal, Long> recentRemovals = new LinkedHashMap<>();

    LiteDecider(Pipeline pipeline, PartitionState applied, QueueIndex queue, LiteOpener opener, LiteSweep sweep) {
        this.pipeline = pipeline;
        this.applied = applied;
        this.queue = queue;
        this.opener = opener;
        this.sweep = sweep;
    }

    /** To be called before a send to a parent topic, so that its first lite group need not wait for the index. */
    public void index(long nowMs) {
        opener.index(nowMs);
    }

    /** To be called with each retention check. Returns the expired members that leave messages behind. */
    public List<ExpiredMember> sweep(long nowMs) {
        if (pipeline.view().head.indexesLite() && pipeline.refused() == null) {
            long time = pipeline.time(nowMs);
            forgetRemovals(time);
            opener.index(time);
            return sweep.run(time);
        }
        return List.of();
    }

    /** INVALID_ARGUMENT, WRONG_GROUP_MODE, FEATURE_LEVEL, NOT_READY, BUSY, and a lasting QUOTA_EXCEEDED. */
    public Decision<SyncLiteResponse> decideSync(SyncLiteRequest request, LiteBinding binding, long nowMs) {
        Decision.Refused<SyncLiteResponse> refused = Checks.first(pipeline.refused(), check(request));
        refused = refused != null ? refused : opener.refusal(request.getGroup());
        if (refused != null) {
            return refused;
        }
        long time = pipeline.time(nowMs);
        ConsumerGroup group = opener.open(request.getGroup(), request.getSubscriptionVersion(), time);
        sweep.heard(group, request.getMember(), time);
        if (!isIndexed() && (hasStart(request) || binding.resetOnTakeover() || binding.resetOnUnsubscribe())) {
            return stillIndexing();
        }
        LiteSync sync = plan(request, group, binding, time);
        refused = sync.refusal();
        if (refused != null) {
            return refused;
        }
        for (SubscribeLite change : sync.changes()) {
            long lane = KeyHash.of(change.name());
            long target =
                    hasStart(request) ? start(request, group, lane) : isReset(request, binding, change) ? 0 : STAY;
            List<PartitionRecord> records = new ArrayList<>(List.of(change));
            if (change.change() == LiteRecord.Change.TAKE_OVER) {
                release(group, lane, records);
            }
            if (target != STAY) {
                records.add(new MoveLite(group.number(), lane, target));
            }
            pipeline.appendTogether(records, time);
        }
        return pipeline.afterAll(sync.response());
    }

    /** Resets one lite topic, and returns the offset clipped to the retained ones. The caller checks that the group is a lite group. */
    public Decision<Long> decideMove(String name, String liteTopic, long offset, long nowMs) {
        Decision.Refused<Long> refused = Checks.first(pipeline.refused(), Checks.group(name), checkName(liteTopic));
        refused = refused != null ? refused : opener.refusal(name);
        if (refused != null) {
            return refused;
        }
        long time = pipeline.time(nowMs);
        ConsumerGroup group = opener.open(name, 0, time);
        if (!isIndexed()) {
            return stillIndexing();
        }
        long target = Math.max(0, Math.min(offset, queue.end()));
        pipeline.append(new MoveLite(group.number(), KeyHash.of(liteTopic), target), time);
        return pipeline.afterAll(Math.max(target, pipeline.view().head.logStart()));
    }

    private LiteSync plan(SyncLiteRequest request, ConsumerGroup group, LiteBinding binding, long time) {
        LiteSync sync = new LiteSync(pipeline.view().lite.subscriptions, group, request.getMember(), binding);
        Set<String> names = new LinkedHashSet<>(request.getLiteTopicsList());
        Function<String, Removal> removal = name -> new Removal(group.number(), request.getMember(), name);
        forgetRemovals(time);
        switch (request.getAction()) {
            case ADD -> names.forEach(sync::add);
            case REMOVE -> {
                for (String name : names) {
                    sync.remove(name);
                    recentRemovals.remove(removal.apply(name));
                    recentRemovals.put(removal.apply(name), time);
                }
            }
            case REPLACE -> sync.replace(names, name -> recentRemovals.containsKey(removal.apply(name)), time);
            case REMOVE_ALL -> sync.removeAll();
            case UNRECOGNIZED -> throw new IllegalStateException("the action was not checked");
        }
        return sync;
    }

    private void forgetRemovals(long time) {
        Iterator<Long> oldestFirst = recentRemovals.values().iterator();
        while (oldestFirst.hasNext()
                && (time - oldestFirst.next() >= LiteSync.RACE_MS || recentRemovals.size() > MAX_RECENT_REMOVALS)) {
            oldestFirst.remove();
        }
    }

    /** An evicted member that unsubscribes must not reset its successor. */
    private boolean isReset(SyncLiteRequest request, LiteBinding binding, SubscribeLite change) {
        if (request.getAction() == SyncLiteRequest.Action.REMOVE && binding.resetOnUnsubscribe()) {
            return pipeline.view()
                    .lite
                    .subscriptions
                    .subscribers(change.group(), KeyHash.of(change.name()))
                    .contains(change.member());
        }
        return change.change() == LiteRecord.Change.TAKE_OVER && binding.resetOnTakeover();
    }

    /** The evicted member may be dead, so its successor does not wait for its lease. */
    private static void release(ConsumerGroup group, long lane, List<PartitionRecord> records) {
        List<OffsetRange> leased = group.lanes().runs(lane).stream()
                .filter(Run::leased)
                .map(Run::range)
                .toList();
        if (!leased.isEmpty()) {
            records.add(new ChangeVisibility(
                    group.number(), ChangeVisibility.Why.RELEASED, 0, LeaseDecider.relative(leased, group.cursor())));
        }
    }

    private long start(SyncLiteRequest request, ConsumerGroup group, long lane) {
        LiteState lite = pipeline.view().lite;
        return switch (request.getStartCase()) {
            case EARLIEST -> 0;
            case LATEST -> queue.end();
            case OFFSET -> Math.min(request.getOffset(), queue.end());
            case TIME_MS ->
                queue.firstWhere(batch -> pipeline.timeline().toClock(batch.storeTimeMs()) >= request.getTimeMs());
            case TAIL ->
                lite.index.back(
                        lane,
                        group.lanes().isBusy(lane) ? group.lanes().head(lane) : lite.position(group, lane),
                        request.getTail());
            case START_NOT_SET -> STAY;
        };
    }

    /** The view reads the applied index, which lacks nothing if there is no applied message. */
    private boolean isIndexed() {
        return applied.lite.index.isComplete()
                || (pipeline.view().lite.index.isComplete() && queue.start() == queue.end());
    }

    private static <A> Decision<A> stillIndexing() {
        return new Decision.Refused<>(
                ErrorCode.NOT_READY, "the partition is still indexing its lite topics; retry later", RETRY_INDEXING_MS);
    }

    private static boolean hasStart(SyncLiteRequest request) {
        return request.getStartCase() != SyncLiteRequest.StartCase.START_NOT_SET;
    }

    private static Decision.@Nullable Refused<SyncLiteResponse> check(SyncLiteRequest request) {
        if (request.getAction() == SyncLiteRequest.Action.UNRECOGNIZED) {
            return Checks.refusal("unknown action " + request.getActionValue());
        }
        if (hasStart(request) && request.getAction() != SyncLiteRequest.Action.ADD) {
            return Checks.refusal("only a new subscription can have a start position");
        }
        Decision.Refused<SyncLiteResponse> refused = Checks.first(
                Checks.group(request.getGroup()),
                Checks.member(request.getMember()),
                Checks.within("the number of lite topics", request.getLiteTopicsCount(), 0, MAX_NAMES),
                Checks.within("offset", request.getOffset(), 0, Long.MAX_VALUE),
                Checks.within("tail", request.getTail(), 0, Long.MAX_VALUE));
        for (int i = 0; refused == null && i < request.getLiteTopicsCount(); i++) {
            refused = checkName(request.getLiteTopics(i));
        }
        return refused;
    }

    private static <A> Decision.@Nullable Refused<A> checkName(String liteTopic) {
        String problem = LiteTopics.problem(liteTopic);
        return problem == null ? null : Checks.refusal(problem);
    }
}
