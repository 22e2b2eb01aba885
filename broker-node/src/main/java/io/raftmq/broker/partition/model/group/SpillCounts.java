package io.raftmq.broker.partition.model.group;

/**
 * What a group has spilled.
 *
 * @param lanes the spilled lanes, each of which is blocked by a failed first message
 * @param parked messages behind the first ones of those lanes
 * @param places rows that say where a message lies that retention has passed
 * @param placesEnd no such row reaches beyond this offset
 */
public record SpillCounts(long runs, long messages, long lanes, long parked, long places, long placesEnd) {
    public static final SpillCounts NONE = new SpillCounts(0, 0, 0, 0, 0, 0);

    SpillCounts plus(Run run, int sign) {
        long count = (long) sign * run.count();
        return new SpillCounts(
                runs + sign, messages + count, lanes, parked + (run.isParked() ? count : 0), places, placesEnd);
    }

    SpillCounts plus(Kept place, int sign) {
        return new SpillCounts(runs, messages, lanes, parked, places + sign, Math.max(placesEnd, place.end()));
    }

    SpillCounts plusLanes(int more) {
        return new SpillCounts(runs, messages, lanes + more, parked, places, placesEnd);
    }
}
