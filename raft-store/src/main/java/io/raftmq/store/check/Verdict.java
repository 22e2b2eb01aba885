package io.raftmq.store.check;

import io.raftmq.store.check.CheckRequest.Step;
import io.raftmq.store.state.StateHash;
import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the hashes of a group's voters show.
 *
 * @param outcome {@link Step#ABORT}, {@link Step#MATCH} or {@link Step#MISMATCH}
 * @param majority after a mismatch, the hash of more than half of all voters; null if there is none, and then no replica
 *     may be quarantined
 */
record Verdict(Step outcome, @Nullable StateHash majority) {
    /** @param voters counts those that delivered no hash, too */
    static Verdict of(Collection<StateHash> hashes, int voters) {
        if (hashes.size() < 2) {
            return new Verdict(Step.ABORT, null);
        }
        if (Set.copyOf(hashes).size() == 1) {
            return new Verdict(Step.MATCH, null);
        }
        return new Verdict(
                Step.MISMATCH,
                hashes.stream()
                        .filter(hash -> Collections.frequency(hashes, hash) > voters / 2)
                        .findAny()
                        .orElse(null));
    }
}
