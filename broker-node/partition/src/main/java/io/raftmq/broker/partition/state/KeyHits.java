package io.raftmq.broker.partition.state;

import java.util.List;

/**
 * What a look into the index by keys found.
 *
 * @param offsets of messages with the hash asked for, in the order of the search; another text may have the same hash
 * @param next where to go on looking; what was asked for is done if it is not below the end that was asked for.
 *     A search for the newest continues below it, and is done at 0
 */
public record KeyHits(List<Long> offsets, long next) {
    public KeyHits {
        offsets = List.copyOf(offsets);
    }
}
