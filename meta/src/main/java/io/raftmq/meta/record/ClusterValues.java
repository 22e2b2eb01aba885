package io.raftmq.meta.record;

import io.raftmq.meta.model.Cluster;
import io.raftmq.meta.model.ClusterSettings;
import io.raftmq.meta.model.Sites;
import io.raftmq.meta.model.TierClaim;
import io.raftmq.meta.model.TierStamp;
import io.raftmq.meta.proto.ClusterValue;
import io.raftmq.meta.proto.MetaGroupChanged;
import io.raftmq.meta.proto.SettingsChanged;
import io.raftmq.meta.proto.TierClaimValue;
import io.raftmq.meta.proto.TierStampValue;
import io.raftmq.store.Membership;
import java.util.List;

/** The cluster's single values, as values of records and state. */
public final class ClusterValues {
    /** The version of the state's key layout. */
    public static final int STATE_FORMAT = 1;

    private ClusterValues() {}

    public static SettingsChanged of(ClusterSettings settings) {
        SettingsChanged.Builder value = SettingsChanged.newBuilder();
        if (settings.deadLetterRetentionMs() != ClusterSettings.DEFAULT.deadLetterRetentionMs()) {
            value.setDeadLetterRetentionMs(settings.deadLetterRetentionMs());
        }
        return value.setAutoCreateTopics(settings.autoCreateTopics())
                .setDefaultPartitions(settings.defaultPartitions())
                .setDefaultReplication(settings.defaultReplication())
                .build();
    }

    public static ClusterSettings from(SettingsChanged value) {
        return new ClusterSettings(
                        value.getAutoCreateTopics(), value.getDefaultPartitions(), value.getDefaultReplication())
                .keepingDeadLettersFor(value.getDeadLetterRetentionMs());
    }

    public static MetaGroupChanged of(Membership membership) {
        return MetaGroupChanged.newBuilder()
                .addAllVoters(NodeValues.of(membership.voters()))
                .addAllLearners(NodeValues.of(membership.learners()))
                .build();
    }

    public static Membership from(MetaGroupChanged value) {
        return new Membership(NodeValues.from(value.getVotersList()), NodeValues.from(value.getLearnersList()));
    }

    public static TierClaimValue of(TierClaim claim) {
        return TierClaimValue.newBuilder()
                .setClusterId(claim.clusterId())
                .addAllIssued(claim.issued().stream().map(ClusterValues::of).toList())
                .setConfirmed(claim.confirmed())
                .setInherited(of(claim.inherited()))
                .build();
    }

    public static TierClaim from(TierClaimValue value) {
        return new TierClaim(
                value.getClusterId(),
                value.getIssuedList().stream().map(ClusterValues::from).toList(),
                value.getConfirmed(),
                from(value.getInherited()));
    }

    private static TierStampValue of(TierStamp stamp) {
        return TierStampValue.newBuilder()
                .setWriter(stamp.writer())
                .setCounter(stamp.counter())
                .build();
    }

    private static TierStamp from(TierStampValue value) {
        return new TierStamp(value.getWriter(), value.getCounter());
    }

    public static ClusterValue of(Cluster cluster) {
        ClusterValue.Builder value = ClusterValue.newBuilder();
        if (!cluster.sites().equals(Sites.NONE)) {
            value.setSites(SiteValues.of(cluster.sites()));
        }
        if (!cluster.tierClaim().equals(TierClaim.NONE)) {
            value.setTierClaim(of(cluster.tierClaim()));
        }
        return value.setFormat(STATE_FORMAT)
                .setIndex(cluster.index())
                .setId(cluster.id())
                .setTierMarker(cluster.tierMarker())
                .addAllFormerIds(cluster.formerIds())
                .setFeatureLevel(cluster.featureLevel())
                .setSettings(of(cluster.settings()))
                .setMetaGroup(of(cluster.metaGroup()))
                .setNextTopicUid(cluster.nextTopicUid())
                .setNextProducerId(cluster.nextProducerId())
                .setSubscriptionFloor(cluster.subscriptionFloor())
                .build();
    }

    /** Reads the value, refusing a layout or a feature level that this binary does not know. */
    public static Cluster from(ClusterValue value, int supportedLevel) {
        if (value.getFormat() != STATE_FORMAT || value.getFeatureLevel() > supportedLevel) {
            throw new UnreadableRecordException("the metadata state has format " + value.getFormat()
                    + " and feature level " + value.getFeatureLevel() + "; this build supports format " + STATE_FORMAT
                    + " and levels up to " + supportedLevel
                    + ". A newer version wrote it: run that version on this node");
        }
        return new Cluster(
                value.getIndex(),
                value.getId(),
                value.getFeatureLevel(),
                from(value.getSettings()),
                from(value.getMetaGroup()),
                value.getNextTopicUid(),
                value.getNextProducerId(),
                value.getSubscriptionFloor(),
                List.copyOf(value.getFormerIdsList()),
                value.getTierMarker(),
                from(value.getTierClaim()),
                SiteValues.from(value.getSites()));
    }
}
