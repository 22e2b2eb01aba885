package io.raftmq.store.transport.liveness;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The replicas that a commit needs: a majority of the voters and, during a change, a majority of the old voters too. A leader counts
 * only where it is a voter. Every check of whether a replica still leads uses this rule.
 *
 * @param oldVoters empty unless the configuration is joint
 */
public record Quorum(List<PeerId> voters, List<PeerId> oldVoters) {
    public Quorum {
        voters = List.copyOf(voters);
        oldVoters = List.copyOf(oldVoters);
    }

    public static Quorum of(Collection<PeerId> voters) {
        return new Quorum(List.copyOf(voters), List.of());
    }

    public static Quorum of(ConfigurationEntry configuration) {
        return new Quorum(
                configuration.getConf().getPeers(), configuration.getOldConf().getPeers());
    }

    /** Whether the replicas that pass the test are a quorum. Never true of a configuration without voters. */
    public boolean isMetBy(Predicate<PeerId> replicas) {
        return isMajority(voters, replicas) && (oldVoters.isEmpty() || isMajority(oldVoters, replicas));
    }

    /** The voters of both halves. */
    public List<PeerId> members() {
        return oldVoters.isEmpty()
                ? voters
                : Stream.concat(voters.stream(), oldVoters.stream()).distinct().toList();
    }

    private static boolean isMajority(List<PeerId> half, Predicate<PeerId> replicas) {
        int count = 0;
        for (PeerId voter : half) {
            count += replicas.test(voter) ? 1 : 0;
        }
        return count > half.size() / 2;
    }
}
