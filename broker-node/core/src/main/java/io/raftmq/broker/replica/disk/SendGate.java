package io.raftmq.broker.replica.disk;

import io.raftmq.broker.api.Failures;
import io.raftmq.broker.partition.decide.produce.StateRoom;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.broker.replica.host.ByteBudget;
import io.raftmq.broker.replica.host.DiskWatch;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.replica.runtime.TierSizes;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.Failure;
import io.raftmq.meta.model.Topic;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.RaftGroup;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Admits a send if the leader and a quorum of the partition have room for it. Thread-safe; does not block. */
public final class SendGate {
    private static final int RETRY_MS = 1_000;
    private static final int UPLOAD_RETRY_MS = 100;
    private static final int MIN_WAITING_BYTES = 1 << 20;

    private final DiskWatch disk;
    private final ClusterDisks disks;
    private final TierStore tier;

    public SendGate(DiskWatch disk, ClusterDisks disks, TierStore tier) {
        this.tier = tier;
        this.disk = disk;
        this.disks = disks;
    }

    /**
     * Null if the send may go on to the partition. A follower lets it, so that the sender learns who leads.
     *
     * @param retry whether it goes to a classic group's retry or dead-letter topic. Full nodes take those while their logs can: the
     *     group cannot commit past the original before, so its backlog would never free any space
     */
    public @Nullable Failure refusal(PartitionRuntime partition, @Nullable Topic topic, int bytes, boolean retry) {
        RaftGroup group = partition.group();
        if (group == null || !group.isLeader()) {
            return null;
        }
        Failure behind =
                topic != null && topic.wasTiered() && !retry ? tierRefusal(partition, group, topic, bytes) : null;
        return behind != null ? behind : diskRefusal(group, bytes, retry);
    }

    /** Stops a tiered topic before its unarchived messages make a majority of the partition's nodes short of space. */
    private @Nullable Failure tierRefusal(PartitionRuntime partition, RaftGroup group, Topic topic, int bytes) {
        TierSizes sizes = partition.status().tierSizes();
        if (!sizes.isTiered(topic)) {
            return null;
        }
        boolean uploads = topic.config().localRetention().isOn();
        // Waiting long polls count too, and could exceed a tiny share for ever.
        long waiting = partition.waitingBytes();
        long unarchived = sizes.unarchived() + (waiting < MIN_WAITING_BYTES ? 0 : waiting);
        Set<PeerAddress> voters = group.membership().voters();
        int lacking = 0;
        int indexFull = 0;
        for (PeerAddress voter : voters) {
            ClusterDisks.Entry node = disks.of(voter);
            lacking += node.admitsTiered(unarchived, bytes) ? 0 : 1;
            indexFull += node.status().getTierIndexFull() ? 1 : 0;
            if (uploads && sizes.unarchived() > 0 && node.needsUpload(unarchived, bytes)) {
                tier.uploadNow(partition.id());
            }
        }
        if (indexFull > voters.size() / 2) {
            return Failures.of(
                    ErrorCode.DISK_FULL,
                    "the disk is nearly full, and has no room for the index of tiered topic " + topic.name()
                            + "; add space, or shorten the retention of tiered topics",
                    RETRY_MS);
        } else if (lacking <= voters.size() / 2) {
            return null;
        }
        boolean soon =
                uploads && tier.lastFailure().isEmpty() && tier.conflict().isEmpty();
        String cause = soon
                ? "its uploads to the object store are behind"
                : uploads
                        ? "the object store is failing (see raftmq doctor)"
                        : "its local retention is off while it still has an archive";
        return Failures.of(
                ErrorCode.DISK_FULL,
                "the disk is nearly full, and tiered topic " + topic.name() + " cannot free space because " + cause,
                soon ? UPLOAD_RETRY_MS : RETRY_MS);
    }

    private @Nullable Failure diskRefusal(RaftGroup group, int bytes, boolean retry) {
        boolean fitsHere = retry ? disk.admitsRetry(bytes) : disk.admits(bytes);
        if (fitsHere && !disks.hasPeerReports()) {
            return null;
        }
        Set<PeerAddress> voters = group.membership().voters();
        int withRoom = fitsHere ? 1 : 0;
        boolean lacking = !fitsHere;
        for (PeerAddress voter : voters) {
            if (!voter.equals(group.self())) {
                ByteBudget budget = disks.of(voter).sends();
                boolean fits =
                        (retry || !disks.of(voter).isFull()) && (fitsHere ? budget.take(bytes) : budget.left() > bytes);
                lacking |= !fits;
                withRoom += fits && group.isReachable(voter) ? 1 : 0;
            }
        }
        boolean quorum = withRoom > voters.size() / 2;
        if (!lacking || (quorum && fitsHere)) {
            return null;
        }
        return quorum
                ? Failures.notLeader(
                        ErrorCode.NOT_LEADER,
                        "this node's disk is nearly full; retry, since another replica has room to lead",
                        null,
                        false)
                : Failures.of(
                        ErrorCode.DISK_FULL,
                        "the disk is nearly full on too many of the partition's nodes; sends are refused until space is freed",
                        RETRY_MS);
    }

    /** The size from which a majority of the partition's nodes has no room for more of its dedupe keys, claims or timers. */
    public long stateLimit(@Nullable RaftGroup group) {
        if (group == null || (!disks.hasPeerReports() && disks.own().isAmple())) {
            return StateRoom.UNLIMITED;
        }
        Set<PeerAddress> voters = group.membership().voters();
        return voters.stream()
                .mapToLong(voter -> disks.of(voter).status().getStateLimitBytes())
                .filter(limit -> limit != StateBudget.NO_LIMIT)
                .sorted()
                .skip(voters.size() / 2)
                .findFirst()
                .orElse(StateRoom.UNLIMITED);
    }
}
