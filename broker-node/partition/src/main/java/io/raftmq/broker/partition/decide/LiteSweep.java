package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.format.LiteRecord;
import io.raftmq.broker.partition.format.LiteRecord.SubscribeLite;
import io.raftmq.broker.partition.model.deadletter.DeadReason;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.Run;
import io.raftmq.broker.partition.model.lite.LiteSubscription;
import io.raftmq.broker.partition.result.ExpiredMember;
import io.raftmq.broker.partition.state.LiteReady;
import io.raftmq.broker.partition.state.LiteSubscriptions;
import io.raftmq.broker.partition.state.PartitionState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;

/** Removes the subscriptions of silent members, and the retries that they leave behind retention. Each round is bounded. */
final class LiteSweep {
    static final long SILENT_MS = 180_000;
    private static final int PAGE = 1_000;
    private static final int MAX_REMOVALS = 10_000;
    private static final String NOTE = "its lite topic had no subscriber when retention ended";

    private static final class Progress {
        /** A member enters when a round first finds it, so a new leader gives each the full time. */
        final Map<String, Long> heardMs = new HashMap<>();

        String afterMember = "";
        long fromOffset;
        long anyHeardMs;

        Progress(long time) {
            anyHeardMs = time;
        }
    }

    private final Pipeline pipeline;
    private final LiteOpener opener;
    private final DeadLetterDecider deadLetters;
    /** An entry ends with its group, or with the leader's view. */
    private final Map<ConsumerGroup, Progress> groups = new WeakHashMap<>();

    LiteSweep(Pipeline pipeline, LiteOpener opener, DeadLetterDecider deadLetters) {
        this.pipeline = pipeline;
        this.opener = opener;
        this.deadLetters = deadLetters;
    }

    void heard(ConsumerGroup group, String member, long time) {
        Progress progress = groups.get(group);
        if (progress != null) {
            progress.heardMs.replace(member, time);
            if (time - progress.anyHeardMs >= SILENT_MS) {
                setUnattended(group, false);
            }
            progress.anyHeardMs = time;
        }
    }

    List<ExpiredMember> run(long time) {
        List<ExpiredMember> expired = new ArrayList<>();
        PartitionState view = pipeline.view();
        for (ConsumerGroup known : view.groups.all()) {
            if (known.isLite() && pipeline.refused() == null) {
                ConsumerGroup group = Objects.requireNonNull(view.groups.find(known.number(), view.head.logStart()));
                Progress progress = groups.computeIfAbsent(group, absent -> new Progress(time));
                setUnattended(group, time - progress.anyHeardMs >= SILENT_MS);
                removeSilent(group, progress, time, expired);
                buryAbandoned(group, progress, time);
            }
        }
        return expired;
    }

    private void setUnattended(ConsumerGroup group, boolean unattended) {
        LiteReady ready = opener.ready(group);
        if (ready != null) {
            ready.setUnattended(unattended);
        }
    }

    private void removeSilent(ConsumerGroup group, Progress progress, long time, List<ExpiredMember> expired) {
        LiteSubscriptions subscriptions = pipeline.view().lite.subscriptions;
        List<String> page = subscriptions.members(group.number(), progress.afterMember, PAGE);
        int removed = 0;
        for (String member : page) {
            if (removed >= MAX_REMOVALS) {
                return;
            }
            if (time - progress.heardMs.computeIfAbsent(member, first -> time) >= SILENT_MS) {
                List<LiteSubscription> ended = subscriptions.of(group.number(), member);
                for (LiteSubscription each : ended) {
                    pipeline.append(
                            new SubscribeLite(group.number(), member, each.name(), LiteRecord.Change.REMOVE), time);
                }
                removed += ended.size();
                noteWaiting(group, member, ended, expired);
            }
            progress.afterMember = member;
        }
        if (page.size() < PAGE) {
            progress.afterMember = "";
            progress.heardMs
                    .entrySet()
                    .removeIf(heard -> time - heard.getValue() >= SILENT_MS
                            && !subscriptions.hasMember(group.number(), heard.getKey()));
        }
    }

    private void noteWaiting(
            ConsumerGroup group, String member, List<LiteSubscription> ended, List<ExpiredMember> expired) {
        PartitionState view = pipeline.view();
        List<String> names = new ArrayList<>();
        long messages = 0;
        for (LiteSubscription each : ended) {
            long lane = each.lane();
            if (!each.evicted()
                    && view.lite.subscriptions.subscribers(group.number(), lane).isEmpty()) {
                long waiting = view.lite.index.count(lane, view.lite.position(group, lane), view.head.endOffset())
                        + group.lanes().runs(lane).stream()
                                .mapToLong(Run::count)
                                .sum();
                if (waiting > 0) {
                    names.add(each.name());
                    messages += waiting;
                }
            }
        }
        if (messages > 0) {
            expired.add(new ExpiredMember(group.name(), member, names, messages));
        }
    }

    /** Otherwise they would pin their batches forever. */
    private void buryAbandoned(ConsumerGroup group, Progress progress, long time) {
        PartitionState view = pipeline.view();
        List<Run> page = progress.fromOffset < view.head.logStart()
                ? group.outstanding().within(progress.fromOffset, view.head.logStart(), PAGE)
                : List.of();
        progress.fromOffset = page.size() < PAGE ? 0 : page.get(PAGE - 1).end();
        List<Run> abandoned = page.stream()
                .filter(run -> !run.leased()
                        && view.lite
                                .subscriptions
                                .subscribers(group.number(), run.lane())
                                .isEmpty())
                .toList();
        deadLetters.bury(group, abandoned, DeadReason.EXPIRED, NOTE, time);
    }
}
