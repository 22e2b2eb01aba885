package io.raftmq.broker.replica.archive;

import io.raftmq.client.objectstore.ObjectStore;
import io.raftmq.client.wire.proto.StampTierRequest;
import io.raftmq.client.wire.proto.StampTierRequest.Step;
import io.raftmq.meta.model.Cluster;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.TierClaim;
import io.raftmq.meta.model.TierStamp;
import io.raftmq.meta.record.FeatureLevel;
import java.io.IOException;
import java.security.SecureRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Tells from the stamp in the marker whether this cluster may change the store, and renews the stamp on the metadata leader. A stamp is
 * committed before it is written, so no failed, repeated or late write looks like another cluster's. Checks are thread-safe; one thread
 * renews and claims. Whatever takes a store blocks.
 */
public final class StoreOwner {
    /** A cluster that has just started may be a copy. If the original runs, it renews the stamp within these rounds. */
    private static final int ROUNDS_AFTER_START = 2;

    /** This node's access to the metadata group. */
    public interface Metadata {
        MetadataImage image();

        /** An image with all that was committed before the call. Blocks. */
        MetadataImage upToDate() throws OwnershipException;

        /** Returns the counter of the last stamp issued. Fails unless this node leads. Blocks. */
        long commit(StampTierRequest request) throws OwnershipException;

        boolean isLeader();

        boolean isStandby();
    }

    enum State {
        OWNED(""),
        UNKNOWN("is not yet known to be this cluster's"),
        INHERITED("was last used before the recovery, and is taken over once that cluster has stayed silent"),
        STALE("is an outdated copy of this cluster's store"),
        FOREIGN("was last used by another cluster: a copy of this one, or its original");

        private final String description;

        State(String description) {
            this.description = description;
        }

        String describe(ObjectStore store) {
            return "the store " + store + " " + description;
        }

        boolean isConflict() {
            return this == STALE || this == FOREIGN;
        }
    }

    private record Reading(StoreMarker.Content marker, State state) {}

    private final StoreMarker marker;
    private final Metadata metadata;
    private final long writer = new SecureRandom().nextLong();

    private volatile State state = State.UNKNOWN;

    /** Whether this process has seen its own cluster renew the stamp. */
    private volatile boolean renewed;

    /** The highest own counter read from this store; -1 before the first read. A late write may put a lower one back. */
    private long highest = -1;

    private @Nullable TierStamp lastRound;
    private long silentRounds;

    StoreOwner(StoreMarker marker, Metadata metadata) {
        this.marker = marker;
        this.metadata = metadata;
    }

    /** As of the last check. */
    State state() {
        return state;
    }

    boolean mayDelete() {
        return state == State.OWNED && (renewed || !usesStamps());
    }

    State check(ObjectStore store) throws IOException {
        return read(store).state();
    }

    /** One round. Every node counts them, so that a new leader need not start again. */
    void renew(ObjectStore store) throws IOException {
        TierStamp before = lastRound;
        lastRound = null; // an outage is not silence
        Reading found = read(store);
        TierStamp stamp = found.marker().stamp();
        silentRounds = stamp.equals(before) ? silentRounds + 1 : 0;
        lastRound = stamp;
        if (!usesStamps() || !metadata.isLeader() || metadata.isStandby()) {
            return;
        }
        TierClaim claim = metadata.image().cluster().tierClaim();
        if (found.state() == State.INHERITED && !claim.includes(stamp)) {
            commit(Step.STAMP_INHERIT, stamp);
        } else if (mayRenew(found, claim)) {
            TierStamp next = issue(stamp);
            if (read(store).equals(found)) {
                write(store, found, next);
            }
        }
    }

    /** Stamps the store whatever its marker holds. */
    void claim(ObjectStore store) throws IOException {
        Reading found = read(store);
        write(store, found, issue(found.marker().stamp()));
    }

    private boolean mayRenew(Reading found, TierClaim claim) {
        boolean waited = silentRounds >= ROUNDS_AFTER_START;
        return switch (found.state()) {
            case OWNED -> renewed || waited || claim.equals(TierClaim.NONE);
            case INHERITED -> waited;
            // An operator names a new store by creating the marker without a stamp.
            case STALE -> waited && found.marker().stamp().equals(TierStamp.NONE);
            case UNKNOWN, FOREIGN -> false;
        };
    }

    private TierStamp issue(TierStamp found) throws OwnershipException {
        return new TierStamp(writer, commit(Step.STAMP_ISSUE, found));
    }

    private void write(ObjectStore store, Reading found, TierStamp next) throws IOException {
        marker.stamp(store, found.marker().key(), next);
        if (!read(store).marker().stamp().equals(next)) {
            throw new OwnershipException("the marker in " + store + " was overwritten at the same time", null);
        }
        commit(Step.STAMP_CONFIRM, next);
    }

    private long commit(Step step, TierStamp found) throws OwnershipException {
        return metadata.commit(StampTierRequest.newBuilder()
                .setStep(step)
                .setWriter(writer)
                .setFoundWriter(found.writer())
                .setFoundCounter(found.counter())
                .build());
    }

    private Reading read(ObjectStore store) throws IOException {
        // What the store must hold is taken before the read, and what it may hold afterwards. A standby's store may be
        // a lagging replica.
        Cluster before = metadata.image().cluster();
        long required = metadata.isStandby() ? 0 : before.tierClaim().confirmedUnder(before.id());
        StoreMarker.Content content = marker.verify(store);
        Cluster after = metadata.image().cluster();
        if (!after.tierClaim().includes(content.stamp())) {
            try {
                after = metadata.upToDate().cluster();
            } catch (OwnershipException e) {
                LoggerFactory.getLogger(StoreOwner.class).debug("cannot check the store's stamp: {}", e.getMessage());
                return new Reading(content, undecided());
            }
        }
        return new Reading(content, decide(content, required, after));
    }

    private synchronized State undecided() {
        state = state.isConflict() ? state : State.UNKNOWN;
        return state;
    }

    private synchronized State decide(StoreMarker.Content content, long required, Cluster cluster) {
        TierClaim claim = cluster.tierClaim();
        TierStamp stamp = content.stamp();
        boolean inherited = claim.includes(stamp)
                ? claim.confirmed() == 0 && stamp.counter() > 0 && stamp.equals(claim.inherited())
                : usesStamps()
                        && !claim.clusterId().equals(cluster.id())
                        && cluster.formerIds().contains(content.clusterId());
        if (inherited || !claim.includes(stamp)) {
            highest = 0;
            renewed = false;
            state = inherited ? State.INHERITED : State.FOREIGN;
        } else {
            renewed = renewed || (highest >= 0 && stamp.counter() > highest);
            highest = Math.max(highest, stamp.counter());
            state = highest < required ? State.STALE : State.OWNED;
        }
        return state;
    }

    private boolean usesStamps() {
        return metadata.image().featureLevel() >= FeatureLevel.STORE_OWNER;
    }
}
