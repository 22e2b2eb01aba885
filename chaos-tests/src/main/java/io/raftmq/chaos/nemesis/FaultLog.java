package io.raftmq.chaos.nemesis;

import io.raftmq.chaos.history.History;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Records faults that overlap in time, each with its own beginning, end and evidence. */
final class FaultLog {
    private final History history;
    private final List<Entry> entries = new ArrayList<>();
    private int numbered;

    FaultLog(History history) {
        this.history = history;
    }

    /** A fault is about to be injected. */
    Entry begin(FaultKind kind, List<Integer> nodes) {
        history.faultBegan(kind.text(), nodes.get(0));
        Entry entry = new Entry(++numbered, kind, nodes, history.now());
        entries.add(entry);
        return entry;
    }

    /** The faults since the last call, now that the cluster has recovered or failed to. One that never ended is not proven. */
    List<Blow> take(int salt) {
        List<Blow> blows = new ArrayList<>();
        for (Entry entry : entries) {
            if (entry.ended < 0) {
                entry.prove(false, "it did not complete").end();
            }
            Duration held = Duration.ofNanos(entry.ended - entry.began);
            Strike strike = new Strike(entry.number, entry.kind, entry.nodes, Duration.ZERO, held, salt);
            Evidence evidence = entry.evidence.stream().reduce(Evidence::and).orElse(Evidence.of(false, "no evidence"));
            blows.add(new Blow(strike, evidence, entry.began, entry.ended, history.now()));
        }
        entries.clear();
        return blows;
    }

    /** One fault. It is proven if all of its evidence holds. */
    final class Entry {
        private final int number;
        private final FaultKind kind;
        private final List<Integer> nodes;
        private final long began;
        private final List<Evidence> evidence = new ArrayList<>();
        private long ended = -1;

        private Entry(int number, FaultKind kind, List<Integer> nodes, long began) {
            this.number = number;
            this.kind = kind;
            this.nodes = nodes;
            this.began = began;
        }

        /** The node it was aimed at. */
        int node() {
            return nodes.get(0);
        }

        Entry prove(Evidence more) {
            evidence.add(more);
            return this;
        }

        Entry prove(boolean holds, String text) {
            return prove(Evidence.of(holds, text));
        }

        void end() {
            history.faultEnded(kind.text(), node());
            ended = history.now();
        }
    }
}
