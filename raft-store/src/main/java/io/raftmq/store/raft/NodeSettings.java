package io.raftmq.store.raft;

import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.option.RaftOptions;
import io.raftmq.store.GroupId;
import io.raftmq.store.GroupOptions;
import io.raftmq.store.transport.RaftNodeOptions;
import io.raftmq.store.transport.RaftTransport;

/** JRaft's settings for one of many groups on a node. */
final class NodeSettings {
    private static final int APPLY_BATCH = 512;
    /** Slots of each of a group's four rings. */
    private static final int RING = 512;

    private static final int INFLIGHT = 16;
    private static final int MAX_BATCH = 1 << 20;
    /** What goes to a follower at once. It refuses what its log cache has no room for, and has all of that sent again. */
    private static final int MAX_BODY = 512 << 10;

    private static final int MAX_FILE_PIECE = 512 << 10;
    /** The random part of an election timeout. */
    private static final int ELECTION_SPREAD_MILLIS = 1_000;
    /** The same where nodes' liveness decides when to stand: JRaft's timers of a large new topic should not run at once. */
    private static final int QUIET_ELECTION_SPREAD_MILLIS = 60_000;

    /** Every broker waits for the metadata's last entries; a partition's followers only have to be ready to take over. */
    private static final long METADATA_TOLD_WITHIN_MILLIS = 20;

    private NodeSettings() {}

    static RaftNodeOptions of(
            RaftStoreOptions store,
            GroupOptions group,
            RaftTransport transport,
            GroupServices services,
            StateMachine stateMachine) {
        RaftNodeOptions options = new RaftNodeOptions(transport);
        if (!store.transport().nodeLiveness()) {
            options.setElectionTimeoutMs((int) store.stockElectionTimeout().toMillis());
        }
        if (group.id().equals(GroupId.METADATA)) {
            options.setCommitToldWithinMillis(METADATA_TOLD_WITHIN_MILLIS);
            options.goFirst();
        }
        options.setInitialConf(new Configuration(Peers.toJraft(group.initialVoters())));
        options.setFsm(stateMachine);
        options.setServiceFactory(services);
        options.setLogUri(group.id().toString());
        options.setRaftMetaUri(group.id().toString());
        options.setSnapshotUri(group.id().toString());
        // Snapshots are taken by trims alone.
        options.setSnapshotIntervalSecs(0);
        options.setDisableCli(true);
        // A large state takes as long as it takes. The request fails when the follower's fetch does, or the connection.
        options.setRpcInstallSnapshotTimeout(Integer.MAX_VALUE);

        RaftOptions raft = options.getRaftOptions();
        raft.setApplyBatch(APPLY_BATCH);
        raft.setDisruptorBufferSize(RING);
        raft.setMaxReplicatorInflightMsgs(INFLIGHT);
        raft.setMaxBodySize(MAX_BODY);
        raft.setMaxAppendBufferSize(MAX_BATCH);
        raft.setMaxByteCountPerRpc(MAX_FILE_PIECE);
        raft.setMaxElectionDelayMs(
                store.transport().nodeLiveness()
                        ? QUIET_ELECTION_SPREAD_MILLIS
                        : Math.min(options.getElectionTimeoutMs(), ELECTION_SPREAD_MILLIS));
        return options;
    }
}
