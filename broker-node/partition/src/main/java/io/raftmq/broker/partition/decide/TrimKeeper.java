package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.format.DeadLetterRecord.Keep;
import io.raftmq.broker.partition.format.LedgerRecord;
import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.Kept;
import io.raftmq.broker.partition.model.group.OffsetRange;
import io.raftmq.broker.partition.model.group.Run;
import io.raftmq.broker.partition.model.ledger.Disposition;
import io.raftmq.broker.partition.query.MessagePlaces;
import io.raftmq.broker.partition.result.RetryCounts;
import io.raftmq.broker.partition.state.QueueIndex;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Retention does not take a message from a group that still has to consume it once more: before the queue's start passes
 * an outstanding message, its group remembers itself where it lies. A trim that would have too many to remember goes less
 * far, by one batch at least, and the next one goes on. The exception is parked messages beyond the {@link TailAllowance}, which are
 * deleted like those that the group has not reached.
 */
final class TrimKeeper {
    /** Places that one trim has remembered. */
    private static final int MOST_PLACES = 2_000;

    /** Outstanding messages that a trim passes. Those without a place are deleted. */
    private record Of(
            ConsumerGroup group,
            OffsetRange range,
            @Nullable Kept place) {}

    /**
     * What is prepared for a trim.
     *
     * @param end how far it may go: to the target, or to the beginning of a batch before it
     * @param deleted how many outstanding messages each group has lost
     */
    record Prepared(long end, Map<String, Long> deleted) {}

    private final Pipeline pipeline;
    private final MessagePlaces places;
    private final RetryCounts counts;

    TrimKeeper(Pipeline pipeline, MessagePlaces places, RetryCounts counts) {
        this.pipeline = pipeline;
        this.places = places;
        this.counts = counts;
    }

    /**
     * Has groups remember their outstanding messages in [start, target).
     *
     * @param queue the partition's queue
     * @param why how the ledgers count deleted messages
     */
    Prepared keep(QueueIndex queue, long start, long target, Disposition why, long time) {
        long end = target;
        List<Of> wanted = outstanding(start, end, MOST_PLACES);
        while (wanted.size() > MOST_PLACES) {
            QueueEntry first = queue.floor(start);
            QueueEntry middle = queue.floor(start + (end - start) / 2);
            long least = first == null ? end : first.endOffset();
            if (end <= least) {
                // One batch may hold more than that, and less than a batch is not trimmed.
                wanted = outstanding(start, end, Integer.MAX_VALUE - 1);
                break;
            }
            end = Math.min(end, middle == null ? least : Math.max(least, middle.baseOffset()));
            if (wanted.stream().mapToLong(each -> each.range().end()).max().orElse(0) > end) {
                wanted = outstanding(start, end, MOST_PLACES);
            }
        }
        return new Prepared(end, append(wanted, why, time));
    }

    /** The groups' outstanding messages there; it stops once it has more than {@code most}. */
    private List<Of> outstanding(long start, long end, int most) {
        List<Of> found = new ArrayList<>();
        for (ConsumerGroup group : pipeline.view().groups.all()) {
            TailAllowance allowance = new TailAllowance(group, pipeline.limits());
            for (Run run : passed(group, start, end, most + 1)) {
                long keptEnd = run.first() + allowance.take(run);
                for (Kept place : places.places(group, run.first(), keptEnd)) {
                    found.add(new Of(group, new OffsetRange(place.first(), place.count()), place));
                }
                if (keptEnd < run.end()) {
                    found.add(new Of(group, run.part(keptEnd, run.end()).range(), null));
                }
                if (found.size() > most) {
                    return found;
                }
            }
        }
        return found;
    }

    /** How many outstanding messages in [start, end) each group would lose. Changes nothing. */
    Map<String, Long> preview(long start, long end) {
        Map<String, Long> lost = new TreeMap<>();
        for (ConsumerGroup group : pipeline.view().groups.all()) {
            TailAllowance allowance = new TailAllowance(group, pipeline.limits());
            List<Run> page = allowance.applies() ? passed(group, start, end, MOST_PLACES) : List.of();
            while (!page.isEmpty()) {
                page.forEach(run -> lost.merge(group.name(), run.count() - allowance.take(run), Long::sum));
                page = passed(group, page.get(page.size() - 1).end(), end, MOST_PLACES);
            }
        }
        return lost;
    }

    private static List<Run> passed(ConsumerGroup group, long start, long end, int most) {
        return start >= end || DeadLetterNames.isReader(group.name())
                ? List.of()
                : group.outstanding().within(start, end, most);
    }

    private Map<String, Long> append(List<Of> wanted, Disposition why, long time) {
        Map<ConsumerGroup, List<Kept>> kept = new LinkedHashMap<>();
        Map<ConsumerGroup, List<OffsetRange>> deleted = new LinkedHashMap<>();
        Map<String, Long> lost = new TreeMap<>();
        for (Of each : wanted) {
            if (each.place() != null) {
                kept.computeIfAbsent(each.group(), group -> new ArrayList<>()).add(each.place());
                counts.kept += each.range().count();
            } else {
                deleted.computeIfAbsent(each.group(), group -> new ArrayList<>())
                        .add(each.range());
                lost.merge(each.group().name(), (long) each.range().count(), Long::sum);
            }
        }
        kept.forEach((group, parts) -> pipeline.append(new Keep(group.number(), parts), time));
        deleted.forEach((group, ranges) -> pipeline.append(
                new LedgerRecord.Dismiss(group.number(), why, LeaseDecider.relative(ranges, group.cursor())), time));
        return lost;
    }
}
