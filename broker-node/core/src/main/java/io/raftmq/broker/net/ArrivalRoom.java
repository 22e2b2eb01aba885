package io.raftmq.broker.net;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Room for large requests of which only a part is here. Whoever is let in may stay until the request is whole; the others
 * are to come again. Thread-safe.
 */
final class ArrivalRoom {
    private final long bound;
    private final LongSupplier nanoTime;
    private final Map<Arrival, Guest> inside = new LinkedHashMap<>();
    private long taken;

    private record Guest(int bytes, long since) {}

    /** @param bound in bytes */
    ArrivalRoom(long bound, LongSupplier nanoTime) {
        this.bound = bound;
        this.nanoTime = nanoTime;
    }

    /** Answers whether there is room. What is larger than all of it has it to itself. */
    synchronized boolean enter(Arrival arrival, int bytes) {
        if (!inside.isEmpty() && taken + bytes > bound) {
            return false;
        }
        inside.put(arrival, new Guest(bytes, nanoTime.getAsLong()));
        taken += bytes;
        return true;
    }

    /** Also for those who are not in. */
    synchronized void leave(Arrival arrival) {
        Guest guest = inside.remove(arrival);
        if (guest != null) {
            taken -= guest.bytes();
        }
    }

    /** Those who have been in for so long. */
    synchronized List<Arrival> insideFor(Duration least) {
        long now = nanoTime.getAsLong();
        return inside.entrySet().stream()
                .filter(guest -> now - guest.getValue().since() >= least.toNanos())
                .map(Map.Entry::getKey)
                .toList();
    }
}
