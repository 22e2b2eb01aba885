package io.raftmq.store.raft;

import io.raftmq.store.PeerAddress;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a stopped node has of one Raft group.
 *
 * @param unusable why it cannot lead; empty if it can
 * @param corrupt whether it cannot follow a leader either
 * @param member whether the configurations in its log are about it: false while it was still copying the log
 * @param highestTerm the highest in its log, vote and join point
 * @param terms the log's terms by their first index, from {@code appliedIndex} on
 * @param voters in the log's last configuration, committed or not
 * @param oldVoters empty unless that configuration is joint
 */
public record StoredReplica(
        String unusable,
        boolean corrupt,
        boolean member,
        long lastIndex,
        long lastTerm,
        long highestTerm,
        long appliedIndex,
        long appliedTerm,
        SortedMap<Long, Long> terms,
        Set<PeerAddress> voters,
        Set<PeerAddress> oldVoters) {

    static StoredReplica unusable(String why, boolean corrupt, long highestTerm) {
        return new StoredReplica(why, corrupt, false, 0, 0, highestTerm, 0, 0, new TreeMap<>(), Set.of(), Set.of());
    }
}
