package io.raftmq.broker.partition.decide.classic;

import io.raftmq.broker.partition.decide.classic.FormerOwners.Client;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicFilters;
import io.raftmq.client.wire.proto.ClassicPull;
import io.raftmq.client.wire.proto.ClassicQueueRequest;

/**
 * A client's statement that it is at an offset, made by a pull or by a request. The other of the two is empty.
 *
 * @param reached some client is known to have pulled this far
 */
record OffsetClaim(Kind kind, long offset, ClassicPull pull, ClassicQueueRequest request, boolean reached) {
    enum Kind {
        COMMIT,
        /** In a split queue. */
        FILTER_COMMIT,
        /** By a tool. */
        OVERWRITE,
        PULL,
        /** In a split queue. */
        FILTER_PULL,
        /** It cannot move the group's offset: the client broadcasts, or the queue is split and its filter is not known yet. */
        DETACHED_PULL,
        /** A broadcasting client begins with an offset from its file. */
        RESUME
    }

    static OffsetClaim ofPull(ClassicPull pull, long offset, boolean split) {
        Kind kind = split ? Kind.FILTER_PULL : Kind.PULL;
        boolean detached = pull.getBroadcast() || (split && pull.getFilters().getOwn() == 0);
        return new OffsetClaim(
                detached ? Kind.DETACHED_PULL : kind, offset, pull, ClassicQueueRequest.getDefaultInstance(), false);
    }

    static OffsetClaim ofWholeCommit(ClassicQueueRequest commit, boolean reached) {
        return of(
                commit.getAction() == ClassicAction.CLASSIC_OVERWRITE ? Kind.OVERWRITE : Kind.COMMIT, commit, reached);
    }

    static OffsetClaim ofFilterCommit(ClassicQueueRequest commit) {
        return of(Kind.FILTER_COMMIT, commit, false);
    }

    static OffsetClaim ofResume(ClassicQueueRequest resume) {
        return of(Kind.RESUME, resume, false);
    }

    private static OffsetClaim of(Kind kind, ClassicQueueRequest request, boolean reached) {
        return new OffsetClaim(kind, request.getOffset(), ClassicPull.getDefaultInstance(), request, reached);
    }

    Client client() {
        return isPull() ? Client.of(pull) : Client.of(request);
    }

    ClassicFilters filters() {
        return isPull() ? pull.getFilters() : request.getFilters();
    }

    private boolean isPull() {
        return kind == Kind.PULL || kind == Kind.FILTER_PULL || kind == Kind.DETACHED_PULL;
    }
}
