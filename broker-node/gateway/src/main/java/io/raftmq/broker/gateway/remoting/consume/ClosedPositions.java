package io.raftmq.broker.gateway.remoting.consume;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The topics that closed connections were reading, by the place where they stopped. A client that reconnects pulls before it gives
 * its id, so only that place identifies it. The oldest are forgotten. Thread-safe.
 */
final class ClosedPositions<P> {
    private static final int MAX_PLACES = 16_384;

    private final Map<P, Readers> places = new LinkedHashMap<>();

    private record Readers(long topicUid, int count) {}

    /** If readers of several topics stopped at one place, all count as of the first, and at worst repeat messages. */
    synchronized void add(P place, long topicUid) {
        places.merge(
                place,
                new Readers(topicUid, 1),
                (known, one) -> new Readers(Math.min(known.topicUid(), topicUid), known.count() + 1));
        if (places.size() > MAX_PLACES) {
            places.remove(places.keySet().iterator().next());
        }
    }

    /** The topic of one reader that stopped there, or else the given one. */
    synchronized long take(P place, long otherwise) {
        Readers readers = places.remove(place);
        if (readers == null) {
            return otherwise;
        }
        if (readers.count() > 1) {
            places.put(place, new Readers(readers.topicUid(), readers.count() - 1));
        }
        return readers.topicUid();
    }
}
