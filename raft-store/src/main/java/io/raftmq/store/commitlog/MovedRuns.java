package io.raftmq.store.commitlog;

import io.raftmq.store.GroupId;
import io.raftmq.store.commitlog.index.Groups;
import io.raftmq.store.commitlog.segment.ContentRun;
import io.raftmq.store.commitlog.segment.Segment;
import io.raftmq.store.commitlog.segment.SegmentContents;
import java.io.IOException;
import java.util.Comparator;
import java.util.PriorityQueue;

/**
 * Replays the relocated runs of the cold segments during recovery, in the order of their keys. A segment's runs are loaded
 * only when the first of them is due, so that the heap does not hold those of all segments at once.
 */
final class MovedRuns {
    private final Groups groups;
    private final PriorityQueue<Waiting> waiting = new PriorityQueue<>(Comparator.comparingLong(Waiting::firstKey));
    private final PriorityQueue<Moved> loaded =
            new PriorityQueue<>(Comparator.<Moved>comparingLong(each -> each.run.key)
                    .thenComparingLong(each -> each.segment.start())
                    .thenComparingInt(Moved::position));

    private record Waiting(RecoveredSegment segment, long firstKey) {}

    private record Moved(Segment segment, int position, GroupId group, ContentRun run) {}

    MovedRuns(Groups groups) {
        this.groups = groups;
    }

    /** @param contents what the cold segment holds; not kept */
    void add(RecoveredSegment cold, SegmentContents contents) {
        contents.groups().values().stream()
                .flatMap(group -> group.runs.stream())
                .mapToLong(run -> run.key)
                .min()
                .ifPresent(firstKey -> waiting.add(new Waiting(cold, firstKey)));
    }

    /** Applies the runs that were moved up to that position of the main stream. */
    void applyUpTo(long position) throws IOException {
        while (!waiting.isEmpty() && waiting.element().firstKey <= position) {
            Waiting next = waiting.remove();
            applyLoaded(next.firstKey - 1);
            int number = 0;
            for (var group : next.segment.load().groups().entrySet()) {
                for (ContentRun run : group.getValue().runs) {
                    loaded.add(new Moved(next.segment.segment(), number++, group.getKey(), run));
                }
            }
        }
        applyLoaded(position);
    }

    private void applyLoaded(long position) {
        while (!loaded.isEmpty() && loaded.element().run.key <= position) {
            Moved moved = loaded.remove();
            groups.of(moved.group).recoverMoved(moved.segment, moved.run);
        }
    }
}
