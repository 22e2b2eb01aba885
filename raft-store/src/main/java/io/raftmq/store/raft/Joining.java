package io.raftmq.store.raft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;
import io.raftmq.store.GroupId;
import io.raftmq.store.GroupOptions;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.commitlog.CommitLog;
import io.raftmq.store.state.StateStore;
import io.raftmq.store.transport.ReadIndex;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The disk and network side of an {@link Admission}. */
final class Joining {
    static final String ORIGINS_NOTED = "origins";

    private final HostResources host;
    private final GroupId group;
    private final Node node;
    private final LocalWrites writes;

    Joining(HostResources host, GroupId group, Node node, LocalWrites writes) {
        this.writes = writes;
        this.host = host;
        this.group = group;
        this.node = node;
    }

    /** The admission of a replica that is about to start. */
    Admission admission(GroupOptions options, ConfigurationHistory history) {
        JoinPoint known = JoinPoint.read(host.state(), group);
        return new Admission(group, known != null ? known : infer(options, history), this::readIndex, this::persist);
    }

    /**
     * A replica that joins flushes its join point before it votes or stores anything. So one that has data and no join point is an
     * initial voter, whose own mark needs no flush. That does not hold for what 0.1.0 wrote, or after the state was lost. Such replicas
     * are noted here, once for each state directory.
     */
    static void noteUnknownOrigins(StateStore state, CommitLog commitLog) {
        if (state.hasMarker(ORIGINS_NOTED)) {
            return;
        }
        Set<GroupId> groups = new HashSet<>(commitLog.groups());
        groups.addAll(commitLog.votes().groups());
        for (GroupId group : groups) {
            if (JoinPoint.read(state, group) == null) {
                state.writeLocal(group, changes -> changes.put(LocalKinds.UNKNOWN_ORIGIN, 0, new byte[0]));
            }
        }
        state.writeMarker(ORIGINS_NOTED);
        state.flushIfRoom();
    }

    /** Decides about a replica without a stored join point. */
    private @Nullable JoinPoint infer(GroupOptions options, ConfigurationHistory history) {
        PeerAddress self = host.options().self();
        Set<PeerAddress> voters = options.committedVoters();
        if (options.initialVoters().contains(self)) {
            return founder();
        }
        if (!hasData()) {
            // An initial voter that starts late. An erased replica is a voter again only after it has stored something.
            return voters.contains(self) ? founder() : null;
        }
        if (host.state().readLocal(group, LocalKinds.UNKNOWN_ORIGIN, 0) == null) {
            return founder();
        }
        // An earlier release may have been copying the log. If the committed voters are in it, it is past its own
        // removal.
        boolean copied = voters.isEmpty()
                || history.all().stream()
                        .anyMatch(each -> voters.equals(Peers.fromJraft(each.voters()))
                                || voters.equals(Peers.fromJraft(each.oldVoters())));
        return copied ? founder() : null;
    }

    private JoinPoint founder() {
        JoinPoint.FOUNDER.write(host.state(), group);
        return JoinPoint.FOUNDER;
    }

    private boolean hasData() {
        return host.commitLog().group(group).lastIndex() > 0
                || host.commitLog().votes().read(group).term() > 0;
    }

    private CompletableFuture<Void> persist(JoinPoint point) {
        return writes.durably(() -> point.write(host.state(), group));
    }

    private CompletableFuture<Long> readIndex(String leader) {
        PeerId peer = new PeerId();
        if (!peer.parse(leader)) {
            return CompletableFuture.failedFuture(new IllegalArgumentException("not a peer: " + leader));
        }
        // In the leader's own name: it answers only members, and a replica being promoted is none for a moment.
        return ReadIndex.ask(node, peer, peer, host.transport().slackMillis());
    }
}
