package io.raftmq.meta.state;

import static io.raftmq.meta.state.Refusals.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AlterClusterRequest;
import io.raftmq.client.wire.proto.AlterConfigRequest;
import io.raftmq.client.wire.proto.AlterGroupRequest;
import io.raftmq.client.wire.proto.AlterGroupResponse;
import io.raftmq.client.wire.proto.BackupCluster;
import io.raftmq.client.wire.proto.BackupMetadataRequest;
import io.raftmq.client.wire.proto.BackupMetadataResponse;
import io.raftmq.client.wire.proto.ConfigChange;
import io.raftmq.client.wire.proto.GroupSettings;
import io.raftmq.client.wire.proto.RestoreMetadataRequest;
import io.raftmq.meta.model.ClusterOrigin;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Release;
import io.raftmq.meta.model.RetentionTimes;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.meta.record.NodeValues;
import io.raftmq.meta.record.OverrideValues;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DefaultsRulesTest {
    private static final int NEWEST = FeatureLevel.SUPPORTED;
    private static final long DAY = 86_400_000;

    @Test
    void aNewClusterHasTheCurrentDefaults() {
        assertThat(Release.CURRENT.featureLevel()).isEqualTo(NEWEST);
        World world = cluster(NEWEST, NEWEST);
        assertThat(ClusterOrigin.of(world.image)).isEqualTo(Release.CURRENT);
        assertThat(world.image.overrides()).isEmpty();
    }

    /** In the last row, a cluster of 0.2.0 has run on 0.3.0 without raising its level. */
    @ParameterizedTest
    @CsvSource({"2,2,V0_1_0", "3,3,V0_2_0", "4,4,V0_3_0", "5,5,V0_4_0", "3,4,V0_3_0"})
    void theOriginHoldsAtEveryStepOfAnUpgradeAndInARestore(int level, int supported, Release origin) {
        World world = cluster(level, supported);
        for (int node = 1; node <= 3; node++) {
            register(world, node, NEWEST);
            assertThat(ClusterOrigin.of(world.image)).isEqualTo(origin);
        }
        assertThat(world.image.overrides())
                .as("what a downgraded node would see")
                .hasSize(supported - level);
        for (int next = level + 1; next <= NEWEST; next++) {
            raise(world, next);
            assertThat(ClusterOrigin.of(world.image)).isEqualTo(origin);
        }
        register(world, 4, NEWEST);
        assertThat(ClusterOrigin.of(ImageStore.load(world.state, NEWEST))).isEqualTo(origin);
        assertThat(ClusterOrigin.of(restored(backup(world)).image)).isEqualTo(origin);
    }

    @Test
    void losingTheLastOldNodeKeepsTheOrigin() {
        World world = cluster(3, 4);
        register(world, 1, NEWEST);
        register(world, 2, NEWEST);
        MetaRecord.Builder removal = MetaRecord.newBuilder();
        removal.getNodeRemovedBuilder().setId(3);
        world.commit(DefaultsRules.keepingOrigin(world.image, List.of(removal.build())));
        assertThat(ClusterOrigin.of(world.image)).isEqualTo(Release.V0_3_0);
    }

    @Test
    void aBackupHoldsTheChosenDefaults() {
        World world = cluster(3, 3);
        choose(world, "0.3.0");
        assertThat(ClusterOrigin.of(restored(backup(world)).image)).isEqualTo(Release.V0_3_0);
    }

    @Test
    void aGroupChoosesFromLevelFiveOn() {
        GroupSettings.Builder old = GroupSettings.newBuilder().setDefaults("0.2.0");
        refused(ErrorCode.FEATURE_LEVEL, () -> alter(cluster(4, NEWEST), "g", old));
        World world = cluster(NEWEST, NEWEST);
        alter(world, "g", old);
        assertThat(alter(world, "g", GroupSettings.newBuilder().setMaxAttempts(2))
                        .getDefaults())
                .isEqualTo("0.2.0");
        refused(ErrorCode.INVALID_ARGUMENT, () -> alter(world, "g", old.setDefaults("9.9")));
        assertThat(alter(world, "g", old.setDefaults("cluster")).hasDefaults()).isFalse();
    }

    /** A node of 0.4.0 would store a group's choice of 0.5.0 as 0.4.0, and its state would differ from the others'. */
    @Test
    void aReleaseThatANodeMayNotKnowCannotBeChosen() {
        World world = cluster(5, NEWEST);
        GroupSettings.Builder newer = GroupSettings.newBuilder().setDefaults("0.5.0");
        MetaRecord.Builder stored = MetaRecord.newBuilder();
        stored.getGroupConfiguredBuilder()
                .setName("restored")
                .getSettingsBuilder()
                .addLadderMs(10)
                .setMaxAttempts(3)
                .setDefaultsLevel(6);
        RestoreMetadataRequest.Builder restore = RestoreMetadataRequest.newBuilder();
        restore.getItemsBuilder()
                .addItemsBuilder()
                .setName("restored")
                .setRecord(stored.build().toByteString());
        refused(ErrorCode.FEATURE_LEVEL, () -> alter(world, "g", newer));
        refused(ErrorCode.FEATURE_LEVEL, () -> choose(world, "0.5.0"));
        refused(ErrorCode.FEATURE_LEVEL, () -> world.ask(ApiKey.RESTORE_METADATA, restore.build()));

        raise(world, 6);
        alter(world, "g", newer);
        choose(world, "0.5.0");
        world.ask(ApiKey.RESTORE_METADATA, restore.build());
        assertThat(ClusterOrigin.defaults(world.image)).isEqualTo(Release.V0_5_0);
        assertThat(List.of("g", "restored"))
                .extracting(group -> world.image.settingsOf(group).attributes().defaults())
                .containsOnly(Release.V0_5_0);
    }

    @Test
    void deadLettersFollowTheLongestRetentionUnlessTheGroupHasItsOwn() {
        World world = cluster(4, NEWEST);
        assertThat(DefaultsRules.keepDeadLettersFor(world.image, 30 * DAY)).isEmpty();
        assertThat(RetentionTimes.ofNewDeadLetterTopic(world.image, "g", 30 * DAY))
                .isEqualTo(30 * DAY);
        assertThat(RetentionTimes.ofNewDeadLetterTopic(world.image, "g", DAY)).isEqualTo(3 * DAY);

        raise(world, NEWEST);
        world.commit(DefaultsRules.keepDeadLettersFor(world.image, 30 * DAY));
        world.ask(
                ApiKey.ALTER_CLUSTER,
                AlterClusterRequest.newBuilder().setDefaultPartitions(2).build());
        assertThat(DefaultsRules.keepDeadLettersFor(world.image, 7 * DAY)).isEmpty();
        assertThat(alter(world, "configured", GroupSettings.newBuilder().setMaxAttempts(2))
                        .getDeadLetterRetentionMs())
                .isEqualTo(30 * DAY);
        assertThat(restored(backup(world)).image.settingsOf("g").deadLetterRetentionMs())
                .isEqualTo(30 * DAY);

        alter(world, "own", GroupSettings.newBuilder().setDeadLetterRetentionMs(3 * DAY));
        world.commit(DefaultsRules.keepDeadLettersFor(world.image, -1));
        assertThat(List.of("g", "configured", "own"))
                .extracting(group ->
                        ImageStore.load(world.state, NEWEST).settingsOf(group).deadLetterRetentionMs())
                .containsExactly(-1L, -1L, 3 * DAY);
    }

    /** The nodes' upgrade is committed without a decision, as an older leader records no origin. */
    private static World cluster(int level, int supported) {
        World world = new World(NEWEST);
        world.form(3);
        for (int node = 1; node <= 3; node++) {
            register(world, node, level);
        }
        for (Node node : world.image.nodes().values()) {
            MetaRecord.Builder record = MetaRecord.newBuilder();
            record.getNodeRegisteredBuilder()
                    .setNode(NodeValues.of(node).toBuilder().setMaxFeatureLevel(supported));
            world.commit(List.of(record.build()));
        }
        return world;
    }

    private static void register(World world, int node, int supported) {
        var request = World.registration(node, World.directory(node, 0), "").toBuilder();
        request.getNodeBuilder().setMaxFeatureLevel(supported);
        world.ask(ApiKey.REGISTER_NODE, request.build());
    }

    private static void raise(World world, int level) {
        world.ask(
                ApiKey.ALTER_CLUSTER,
                AlterClusterRequest.newBuilder().setFeatureLevel(level).build());
    }

    private static void choose(World world, String release) {
        world.ask(
                ApiKey.ALTER_CONFIG,
                AlterConfigRequest.newBuilder()
                        .addAllCheckedAgainst(OverrideValues.wire(world.image))
                        .addChanges(ConfigChange.newBuilder()
                                .setKey(ClusterOrigin.SETTING)
                                .setValue(release))
                        .build());
    }

    private static GroupSettings alter(World world, String group, GroupSettings.Builder change) {
        AlterGroupRequest request =
                AlterGroupRequest.newBuilder().setGroup(group).setChange(change).build();
        return ((AlterGroupResponse) world.ask(ApiKey.ALTER_GROUP, request)).getSettings();
    }

    private static BackupCluster backup(World world) {
        return ((BackupMetadataResponse) world.ask(ApiKey.BACKUP_METADATA, BackupMetadataRequest.getDefaultInstance()))
                .getCluster();
    }

    private static World restored(BackupCluster backup) {
        World world = cluster(NEWEST, NEWEST);
        world.ask(
                ApiKey.RESTORE_METADATA,
                RestoreMetadataRequest.newBuilder().setCluster(backup).build());
        return world;
    }
}
