package io.raftmq.store.raft.sim;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import io.raftmq.store.raft.ReplicaView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What any replica of one group has taken for committed, and every configuration that any log has held. */
final class Commits {
    /** A configuration entry. Its rule for a quorum is written out again, so that a bug in the product's cannot hide here. */
    record Voters(long index, long term, Set<PeerId> voters, Set<PeerId> oldVoters, Set<PeerId> learners) {
        static Voters of(ConfigurationEntry entry) {
            return new Voters(
                    entry.getId().getIndex(),
                    entry.getId().getTerm(),
                    Set.copyOf(entry.getConf().getPeers()),
                    Set.copyOf(entry.getOldConf().getPeers()),
                    Set.copyOf(entry.getConf().getLearners()));
        }

        boolean areQuorum(Predicate<PeerId> replicas) {
            return 2 * voters.stream().filter(replicas).count() > voters.size()
                    && (oldVoters.isEmpty()
                            || 2 * oldVoters.stream().filter(replicas).count() > oldVoters.size());
        }

        boolean hasSameMembers(Voters other) {
            return voters.equals(other.voters) && oldVoters.equals(other.oldVoters) && learners.equals(other.learners);
        }
    }

    private final Map<Long, Long> terms = new HashMap<>();
    /** By term: the highest index that was found committed while a replica was in that term. */
    private final NavigableMap<Long, Long> committedIn = new TreeMap<>();
    /** By index, then by term. */
    private final NavigableMap<Long, Map<Long, Voters>> configurations = new TreeMap<>();

    private final Map<Voters, Long> firstSeenNanos = new HashMap<>();
    private long index;

    long index() {
        return index;
    }

    /** Of a committed entry; 0 if it is none, or was trimmed before anyone looked. */
    long term(long at) {
        return terms.getOrDefault(at, 0L);
    }

    /** Whether another entry than this one is committed at its index. */
    boolean contradicts(long at, long term) {
        return term != 0 && term(at) != 0 && term(at) != term;
    }

    /** The replica is the first to show that {@code last} is committed. */
    void advance(ReplicaView replica, LogId last) {
        if (replica.termAt(last.getIndex()) == last.getTerm()) {
            for (long at = last.getIndex() - 1; at > index && replica.termAt(at) != 0; at--) {
                terms.put(at, replica.termAt(at));
            }
        }
        index = last.getIndex();
        terms.put(index, last.getTerm());
        committedIn.put(Math.max(replica.term(), committedIn.isEmpty() ? 0 : committedIn.lastKey()), index);
    }

    /** The last entry that the leader of {@code term} must have. */
    long indexBefore(long term) {
        Map.Entry<Long, Long> earlier = committedIn.lowerEntry(term);
        return earlier == null ? 0 : earlier.getValue();
    }

    /** Returns the configuration that was first seen under the entry's index and term. */
    Voters note(ConfigurationEntry entry) {
        return configurations
                .computeIfAbsent(entry.getId().getIndex(), first -> new HashMap<>())
                .computeIfAbsent(entry.getId().getTerm(), first -> {
                    firstSeenNanos.put(Voters.of(entry), System.nanoTime());
                    return Voters.of(entry);
                });
    }

    long firstSeenNanos(Voters configuration) {
        return firstSeenNanos.getOrDefault(configuration, 0L);
    }

    /** The committed configuration in force at a committed index; null if nobody has seen it. */
    @Nullable
    Voters committedAt(long at) {
        for (var atIndex : configurations.headMap(at, true).descendingMap().entrySet()) {
            Voters committed = atIndex.getValue().get(term(atIndex.getKey()));
            if (committed != null || term(atIndex.getKey()) == 0) {
                return committed;
            }
        }
        return null;
    }

    /** The last configuration in the replica's log, or else that of its snapshot. */
    @Nullable
    Voters latestOn(ReplicaView replica) {
        long mark = replica.mark().getIndex();
        for (var atIndex : configurations.tailMap(mark, false).descendingMap().entrySet()) {
            Voters logged = atIndex.getValue().get(replica.termAt(atIndex.getKey()));
            if (logged != null) {
                return logged;
            }
        }
        return committedAt(mark);
    }

    /** The configurations of the replica's log that are in force at {@code from} or later. */
    List<Voters> since(ReplicaView replica, long from) {
        Voters inForce = committedAt(Math.min(from, index));
        return configurations.tailMap(inForce == null ? 0 : inForce.index(), true).values().stream()
                .flatMap(atIndex -> atIndex.values().stream())
                .filter(each -> each.term() == replica.termAt(each.index()) || each.term() == term(each.index()))
                .toList();
    }
}
