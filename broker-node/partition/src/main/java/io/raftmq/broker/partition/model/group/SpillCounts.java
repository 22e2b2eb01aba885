package io.raftmq.broker.partition.model.group;

import org.jspecify.annotations.Nullable;

/**
 * What a group has spilled.
 *
 * @param lanes the spilled lanes, each of which is blocked by a failed first message
 * @param parked messages behind the first ones of those lanes, and in tails
 * @param places rows that say where a message lies that retention has passed
 * @param placesEnd no such row reaches beyond this offset
 * @param tails lanes with a {@link Tail}
 * @param keptExcess messages in tails that outlive retention, beyond {@link Tail#ALWAYS_KEPT} of each
 */
public record SpillCounts(
        long runs, long messages, long lanes, long parked, long places, long placesEnd, long tails, long keptExcess) {
    public static final SpillCounts NONE = new SpillCounts(0, 0, 0, 0, 0, 0, 0, 0);

    SpillCounts plus(Run run, int sign) {
        long count = (long) sign * run.count();
        return new SpillCounts(
                runs + sign,
                messages + count,
                lanes,
                parked + (run.isParked() ? count : 0),
                places,
                placesEnd,
                tails,
                keptExcess);
    }

    SpillCounts plus(Kept place, int sign) {
        return new SpillCounts(
                runs, messages, lanes, parked, places + sign, Math.max(placesEnd, place.end()), tails, keptExcess);
    }

    SpillCounts plus(@Nullable Tail tail, int sign) {
        return tail == null
                ? this
                : new SpillCounts(
                        runs,
                        messages,
                        lanes,
                        parked,
                        places,
                        placesEnd,
                        tails + sign,
                        keptExcess + sign * tail.excess());
    }

    SpillCounts plusLanes(int more) {
        return new SpillCounts(runs, messages, lanes + more, parked, places, placesEnd, tails, keptExcess);
    }
}
