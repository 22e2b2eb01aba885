package io.raftmq.broker.gateway.common.lease;

import io.raftmq.broker.api.GroupStart;
import io.raftmq.client.wire.proto.LeaseTerms;

/**
 * What differs between the consumers of different front ends.
 *
 * @param expiry what follows when a lease runs out
 * @param maxBytes of one receive, as stored
 * @param newGroupAttempts for a group that the consumer creates; 0 keeps the default
 * @param strictJoin whether it receives only once the metadata leader has admitted it, which it does not beside orderly members
 * @param keepUnmatchedMs for how long after it has brought a new filter it skips nothing, since other workers may be starting too
 */
public record Profile(
        GroupStart start,
        LeaseTerms expiry,
        int maxBytes,
        int newGroupAttempts,
        boolean strictJoin,
        int keepUnmatchedMs) {}
