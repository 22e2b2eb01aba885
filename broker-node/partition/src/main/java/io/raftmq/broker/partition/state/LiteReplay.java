package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.LiteRecord;
import io.raftmq.broker.partition.format.LiteRecord.AdvanceLite;
import io.raftmq.broker.partition.format.LiteRecord.MoveLite;
import io.raftmq.broker.partition.format.LiteRecord.OpenLite;
import io.raftmq.broker.partition.format.LiteRecord.StartLite;
import io.raftmq.broker.partition.format.LiteRecord.SubscribeLite;
import io.raftmq.broker.partition.format.layout.LiteLayout;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.OffsetRange;
import io.raftmq.broker.partition.model.group.Run;
import io.raftmq.broker.partition.model.ledger.Disposition;
import io.raftmq.broker.partition.model.ledger.Ledger;
import io.raftmq.broker.partition.model.ledger.Tally;
import io.raftmq.broker.partition.model.lite.LaneRun;
import io.raftmq.broker.partition.state.PartitionState.At;
import io.raftmq.client.wire.KeyHash;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What records do to lite topics. A leader's view changes cursors and subscriptions, but not the index or any count that needs it. */
final class LiteReplay {
    private final PartitionState state;
    private final LiteState lite;

    LiteReplay(PartitionState state) {
        this.state = state;
        lite = state.lite;
    }

    void apply(LiteRecord record, At at, Changes changes) {
        switch (record) {
            case StartLite r -> start(r.older());
            case OpenLite r ->
                find(r.group())
                        .filter(group -> !group.isLite() && group.cursor() != ConsumerGroup.NOT_STARTED)
                        .ifPresent(group -> group.makeLite(changes));
            case SubscribeLite r -> {
                findLite(r.group()).ifPresent(group -> {
                    lite.subscriptions.apply(r, at.timeMs());
                    lite.changed(group, KeyHash.of(r.name()));
                });
            }
            case AdvanceLite r -> findLite(r.group()).ifPresent(group -> advance(group, r.runs(), at, changes));
            case MoveLite r -> findLite(r.group()).ifPresent(group -> move(group, r.lane(), r.offset(), at, changes));
        }
    }

    /** To be called before the log's start moves. A lane that loses its last message loses its cursors too. */
    void trim(long logStart) {
        if (!state.head.indexesLite() || state.groups.isView() || logStart <= state.head.logStart()) {
            return;
        }
        List<ConsumerGroup> groups =
                state.groups.held().stream().filter(ConsumerGroup::isLite).toList();
        groups.forEach(group -> lite.cursors.addToTotals(group, 0, -lite.ahead(group, 0, logStart)));
        Map<Long, Boolean> emptied = lite.index.trim(logStart);
        for (ConsumerGroup group : groups) {
            long removed = 0;
            for (Map.Entry<Long, Boolean> lane : emptied.entrySet()) {
                removed += lane.getValue() && lite.cursors.remove(group, lane.getKey()) ? 1 : 0;
                lite.changed(group, lane.getKey());
            }
            lite.cursors.addToTotals(group, -removed, 0);
        }
    }

    void removeGroup(ConsumerGroup group) {
        if (group.isLite()) {
            LiteLayout.rangesOf(group.number(), state.overlay::abandon);
        }
    }

    /** A dead letter can outlast the index, and must go back to its lane if it is resent. */
    void addLetter(ConsumerGroup group, long letter, long offset) {
        if (group.isLite()) {
            List<Run> runs = group.outstanding().within(offset, offset + 1);
            long lane = runs.isEmpty() ? lite.index.laneAt(offset) : runs.get(0).lane();
            state.overlay.put(LiteLayout.letterKey(group.number(), letter), LiteLayout.number(lane));
        }
    }

    /** Returns the letter's lane; 0 unless the group is lite. */
    long removeLetter(ConsumerGroup group, long letter) {
        if (!group.isLite()) {
            return 0;
        }
        byte[] key = LiteLayout.letterKey(group.number(), letter);
        long lane = LiteLayout.number(state.overlay.get(key), 0);
        state.overlay.delete(key);
        return lane;
    }

    private void start(List<LaneRun> older) {
        if (!state.head.indexesLite()) {
            state.head.liteFrom(state.head.endOffset());
        }
        if (!older.isEmpty()) {
            state.head.liteFrom(older.get(0).first());
            if (!state.groups.isView()) {
                lite.index.prepend(older);
            }
        }
    }

    private void advance(ConsumerGroup group, List<LaneRun> runs, At at, Changes changes) {
        Map<Long, Long> ends = new LinkedHashMap<>();
        List<Run> parked = new ArrayList<>(runs.size());
        long messages = 0;
        for (LaneRun run : runs) {
            ends.put(run.lane(), run.end());
            parked.add(Run.parked(run.first(), run.count(), 0, run.lane()));
            messages += run.count();
        }
        group.park(parked, at.timeMs(), changes);
        long added = 0;
        for (Map.Entry<Long, Long> end : ends.entrySet()) {
            added += lite.cursors.put(group, end.getKey(), end.getValue()) ? 1 : 0;
            lite.changed(group, end.getKey());
        }
        if (!state.groups.isView()) {
            lite.cursors.addToTotals(group, added, messages);
        }
    }

    /** Outstanding messages from the offset on that retention has passed stay, since no cursor would find them again. */
    private void move(ConsumerGroup group, long lane, long offset, At at, Changes changes) {
        long from = lite.position(group, lane);
        long to = Math.max(offset, state.head.logStart());
        List<Run> outstanding = group.lanes().runs(lane);
        List<OffsetRange> skipped = parts(outstanding, 0, offset);
        List<OffsetRange> dropped = new ArrayList<>(skipped);
        dropped.addAll(parts(outstanding, to, Long.MAX_VALUE));
        new Storyteller(state.head).deleted(group, dropped, changes);
        group.done(dropped, at.timeMs(), changes);
        state.deadLetters.release(group, dropped, changes);
        if (state.groups.isView()) {
            lite.cursors.put(group, lane, to);
            return;
        }
        long passed = lite.index.count(lane, from, to);
        if (lite.index.end(lane) > 0) {
            lite.cursors.addToTotals(
                    group, lite.cursors.put(group, lane, to) ? 1 : 0, passed - lite.index.count(lane, to, from));
        }
        lite.changed(group, lane);
        if (state.ledgers.of(group) != null) {
            state.ledgers.settle(group, Disposition.SKIPPED, skipped);
            Ledger ledger = state.ledgers.edit(group);
            ledger.settle(new Tally(Disposition.SKIPPED, from, to, passed));
            ledger.reopenSome(
                    to,
                    from,
                    (first, end) -> lite.index.count(lane, first, end)
                            - parts(outstanding, first, end).stream()
                                    .mapToLong(OffsetRange::count)
                                    .sum(),
                    group.deadLetters().next());
        }
    }

    private static List<OffsetRange> parts(List<Run> runs, long from, long to) {
        return runs.stream()
                .filter(run -> Math.max(from, run.first()) < Math.min(to, run.end()))
                .map(run -> run.part(from, to).range())
                .toList();
    }

    private Optional<ConsumerGroup> find(int number) {
        return Optional.ofNullable(state.groups.find(number, state.head.logStart()));
    }

    private Optional<ConsumerGroup> findLite(int number) {
        return find(number).filter(ConsumerGroup::isLite);
    }
}
