package io.raftmq.store.commitlog.write;

import io.raftmq.store.GroupId;
import io.raftmq.store.commitlog.api.Vote;
import org.jspecify.annotations.Nullable;

/** Remembers a group's vote, or forgets it. */
public final class VoteRequest extends Request {
    final GroupId group;
    /** Null to forget the group. */
    final @Nullable Vote vote;

    public VoteRequest(GroupId group, @Nullable Vote vote) {
        this.group = group;
        this.vote = vote;
    }
}
