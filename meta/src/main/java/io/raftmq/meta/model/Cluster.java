package io.raftmq.meta.model;

import io.raftmq.store.Membership;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The single values of the image.
 *
 * @param index Raft index of the last metadata entry applied; 0 = none
 * @param id the cluster's id; empty until it is formed
 * @param featureLevel the level at which entries are written; rises only when every node can replay it
 * @param settings the cluster's settings
 * @param metaGroup the metadata group's own membership, as its leader last recorded it
 * @param nextTopicUid the uid the next topic gets; a uid below it that names no topic was deleted
 * @param nextProducerId the id the next producer gets
 * @param subscriptionFloor the highest subscription version of any deleted group; a group of the same name starts above
 * @param formerIds its ids before recoveries, oldest first
 * @param tierMarker the key of the object that identifies the store for tiered storage; empty until a node has written it
 */
public record Cluster(
        long index,
        String id,
        int featureLevel,
        ClusterSettings settings,
        Membership metaGroup,
        long nextTopicUid,
        long nextProducerId,
        long subscriptionFloor,
        List<String> formerIds,
        String tierMarker,
        TierClaim tierClaim,
        Sites sites) {
    /** Adds the current id to the former ones. */
    public Cluster retiringId() {
        List<String> ids = Stream.concat(formerIds.stream(), Stream.of(id)).toList();
        return changed(copy -> copy.formerIds = ids);
    }

    public Cluster withIndex(long value) {
        return changed(copy -> copy.index = value);
    }

    public Cluster withId(String value) {
        return changed(copy -> copy.id = value);
    }

    public Cluster withFeatureLevel(int value) {
        return changed(copy -> copy.featureLevel = value);
    }

    public Cluster withSettings(ClusterSettings value) {
        return changed(copy -> copy.settings = value);
    }

    public Cluster withMetaGroup(Membership value) {
        return changed(copy -> copy.metaGroup = value);
    }

    public Cluster withNextTopicUid(long value) {
        return changed(copy -> copy.nextTopicUid = value);
    }

    public Cluster withNextProducerId(long value) {
        return changed(copy -> copy.nextProducerId = value);
    }

    public Cluster withSubscriptionFloor(long value) {
        return changed(copy -> copy.subscriptionFloor = value);
    }

    public Cluster withTierMarker(String value) {
        return changed(copy -> copy.tierMarker = value);
    }

    public Cluster withTierClaim(TierClaim value) {
        return changed(copy -> copy.tierClaim = value);
    }

    public Cluster withSites(Sites value) {
        return changed(copy -> copy.sites = value);
    }

    private Cluster changed(Consumer<Builder> change) {
        Builder copy = new Builder();
        change.accept(copy);
        return copy.build();
    }

    /** Starts with the values of this record. */
    private final class Builder {
        long index = index();
        String id = id();
        int featureLevel = featureLevel();
        ClusterSettings settings = settings();
        Membership metaGroup = metaGroup();
        long nextTopicUid = nextTopicUid();
        long nextProducerId = nextProducerId();
        long subscriptionFloor = subscriptionFloor();
        List<String> formerIds = formerIds();
        String tierMarker = tierMarker();
        TierClaim tierClaim = tierClaim();
        Sites sites = sites();

        Cluster build() {
            return new Cluster(
                    index,
                    id,
                    featureLevel,
                    settings,
                    metaGroup,
                    nextTopicUid,
                    nextProducerId,
                    subscriptionFloor,
                    formerIds,
                    tierMarker,
                    tierClaim,
                    sites);
        }
    }
}
