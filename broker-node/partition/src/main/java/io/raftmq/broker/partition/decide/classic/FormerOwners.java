package io.raftmq.broker.partition.decide.classic;

import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.group.ResetFollowers;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicOrigin;
import io.raftmq.client.wire.proto.ClassicPull;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import java.util.List;

/**
 * A reset ends when one member pulls from its offset, but a former owner of the queue may still have a position from before it. Only a
 * {@linkplain ResetFollowers follower} may therefore move the committed offset: a client that has since asked for that offset, or pulled from
 * a valid one. The same holds in a recreated topic, after a recovery and after a split.
 */
final class FormerOwners {
    /** Beyond this the oldest follower counts as a former owner again, which can only repeat messages. */
    private static final int MAX_FOLLOWERS = 256;

    /** For how long push consumers with an id are checked. */
    static final long PUSH_CHECK_MS = 24 * 3_600_000L;

    /** For how long all clients are checked. Some never become followers: they commit without pulling, or never tell their id. */
    static final long FULL_CHECK_MS = 15 * 60_000L;

    private final Pipeline pipeline;
    private final PartitionState applied;

    /** @param id empty until the connection's first heartbeat */
    record Client(String id, String connection) {
        static Client of(ClassicPull pull) {
            return new Client(pull.getClientId(), pull.getConnection());
        }

        static Client of(ClassicQueueRequest request) {
            return new Client(request.getClientId(), request.getConnection());
        }

        private int hash() {
            return (id.isEmpty() ? connection : id).hashCode();
        }

        private boolean has(int hash) {
            return hash == hash() || hash == connection.hashCode();
        }
    }

    FormerOwners(Pipeline pipeline, PartitionState applied) {
        this.pipeline = pipeline;
        this.applied = applied;
    }

    /** Begins the list of followers if the queue is about to be read from a new position, and drops one that is no longer needed. */
    ClassicQueue refresh(ClassicQueue queue, boolean recreated, long nowMs) {
        ResetFollowers known = queue.marks().followers();
        if (queue.resetPending() || (queue.offset() == CommittedOffset.NONE && hasOtherHistory(recreated, nowMs))) {
            List<Integer> clients =
                    known != null && known.generation() == generation(queue) ? known.clients() : List.of();
            return begin(queue, clients, recreated, nowMs);
        }
        boolean over = known != null
                && nowMs - known.sinceMs() >= (queue.offset() < known.staleEnd() ? PUSH_CHECK_MS : FULL_CHECK_MS);
        return over ? queue.with(queue.marks().withFollowers(null)) : queue;
    }

    /** The list by which a commit for the whole queue is judged. If it ends a split, only its sender's position can be valid. */
    ClassicQueue atCommit(ClassicQueueRequest commit, ClassicQueue queue, long nowMs) {
        if (queue.marks().split()) {
            return begin(queue, List.of(Client.of(commit).hash()), commit.getRecreated(), nowMs);
        }
        return queue.resetPending() ? queue : refresh(queue, commit.getRecreated(), nowMs);
    }

    private ClassicQueue begin(ClassicQueue queue, List<Integer> clients, boolean recreated, long nowMs) {
        if (!pipeline.keepsClassicPositions()) {
            return queue;
        }
        long staleEnd = hasOtherHistory(recreated, nowMs) ? ResetFollowers.UNBOUNDED : applied.head.endOffset();
        return queue.with(queue.marks().withFollowers(new ResetFollowers(generation(queue), staleEnd, nowMs, clients)));
    }

    private boolean hasOtherHistory(boolean recreated, long nowMs) {
        return recreated || applied.head.reuse().isRecent(nowMs);
    }

    /** A recovery does not count as a reset of a group without an offset. */
    private long generation(ClassicQueue queue) {
        return queue.resets() + applied.head.reuse().raftIndex();
    }

    /** Whether {@link #admit} would change the list. */
    static boolean isUnlisted(Client client, ClassicQueue queue) {
        ResetFollowers followers = queue.marks().followers();
        return followers != null && !followers.clients().contains(client.hash());
    }

    static ClassicQueue admit(Client client, ClassicQueue queue) {
        ResetFollowers followers = queue.marks().followers();
        if (followers == null || !isUnlisted(client, queue)) {
            return queue;
        }
        followers = followers.with(client.hash());
        if (followers.clients().size() > MAX_FOLLOWERS) {
            followers = followers.withoutOldest();
        }
        return queue.with(queue.marks().withFollowers(followers));
    }

    /** Up to where the client may have a position from before the reset; {@link CommittedOffset#NONE} if it has none. */
    static long staleEnd(Client client, boolean push, ClassicQueue queue, long nowMs) {
        ResetFollowers followers = queue.marks().followers();
        return followers == null
                        || nowMs - followers.sinceMs()
                                >= (push && !client.id().isEmpty() ? PUSH_CHECK_MS : FULL_CHECK_MS)
                        || followers.clients().stream().anyMatch(client::has)
                ? CommittedOffset.NONE
                : followers.staleEnd();
    }

    /** Whether the client must return to the committed offset before it passes it. */
    private static boolean mustReturn(Client client, boolean push, ClassicQueue queue, long nowMs) {
        return queue.offset() != CommittedOffset.NONE && queue.offset() < staleEnd(client, push, queue, nowMs);
    }

    /** Whether the commit may undo the reset, in either direction. */
    static boolean isStale(ClassicQueueRequest commit, ClassicQueue queue, long nowMs) {
        boolean push = commit.getAction() == ClassicAction.CLASSIC_ADVANCE;
        return commit.getOffset() < queue.offset()
                ? staleEnd(Client.of(commit), push, queue, nowMs) != CommittedOffset.NONE
                : mustReturn(Client.of(commit), push, queue, nowMs);
    }

    /** Whether the pull may skip messages that the reset has made due again. */
    boolean isStale(ClassicPull pull, long offset, ClassicQueue queue, long nowMs) {
        return pull.getOrigin() == ClassicOrigin.CLASSIC_KEPT
                && offset > Math.max(queue.offset(), applied.head.logStart())
                && mustReturn(Client.of(pull), !pull.getLite(), queue, nowMs);
    }

    /** For a former owner the reset is still pending. */
    static ClassicQueue view(ClassicQueueRequest query, ClassicQueue queue, long nowMs) {
        return mustReturn(Client.of(query), query.getMovedFrom() == 0, queue, nowMs)
                ? new ClassicQueue(queue.offset(), queue.resets(), true, queue.holder(), queue.marks())
                : queue;
    }

    static boolean checksAll(ClassicQueue queue, long nowMs) {
        ResetFollowers followers = queue.marks().followers();
        return followers != null && nowMs - followers.sinceMs() < FULL_CHECK_MS;
    }

    /** Whether another client has followed a recent reset, and may still send {@linkplain StaleCommits commits from before it}. */
    static boolean hasOtherFollowers(Client client, ClassicQueue queue, long nowMs) {
        ResetFollowers followers = queue.marks().followers();
        return followers != null
                && checksAll(queue, nowMs)
                && !followers.clients().stream().allMatch(client::has);
    }
}
