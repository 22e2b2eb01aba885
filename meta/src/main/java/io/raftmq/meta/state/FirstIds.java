package io.raftmq.meta.state;

import io.raftmq.meta.model.MetadataImage;
import java.util.UUID;

/**
 * Where a cluster's topic and producer ids begin. They are drawn from its id, so that a client which does not check cluster
 * ids and meets a replacement cluster finds its old ids unknown there. Only decisions use this: the records carry the ids, and
 * every release replays them alike. All stay below 2^53, which JSON readers keep exact.
 */
final class FirstIds {
    private static final long UNUSED = 1;
    private static final long TOPIC_RANGE = 1L << 30;
    private static final long PRODUCER_RANGE = 1L << 47;

    private FirstIds() {}

    static long nextTopicUid(MetadataImage image) {
        return next(image.nextTopicUid(), image.clusterId(), TOPIC_RANGE);
    }

    static long nextProducerId(MetadataImage image) {
        return next(image.nextProducerId(), image.clusterId(), PRODUCER_RANGE);
    }

    private static long next(long counter, String clusterId, long range) {
        if (counter != UNUSED) {
            return counter;
        }
        try {
            return range + Math.floorMod(UUID.fromString(clusterId).getLeastSignificantBits(), range);
        } catch (IllegalArgumentException noRandomBits) {
            return counter;
        }
    }
}
