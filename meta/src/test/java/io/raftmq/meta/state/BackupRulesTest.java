package io.raftmq.meta.state;

import static io.raftmq.meta.state.Refusals.refused;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AlterQuotaRequest;
import io.raftmq.client.wire.proto.BackupItem;
import io.raftmq.client.wire.proto.BackupMetadataRequest;
import io.raftmq.client.wire.proto.BackupMetadataResponse;
import io.raftmq.client.wire.proto.ClassicSubscription;
import io.raftmq.client.wire.proto.ListQuotasRequest;
import io.raftmq.client.wire.proto.Quota;
import io.raftmq.client.wire.proto.QuotaKind;
import io.raftmq.client.wire.proto.RegisterClassicGroupRequest;
import io.raftmq.client.wire.proto.RestoreItems;
import io.raftmq.client.wire.proto.RestoreMetadataRequest;
import io.raftmq.client.wire.proto.RestoreMetadataResponse;
import io.raftmq.client.wire.proto.RestorePartition;
import io.raftmq.client.wire.proto.RestorePartitionStep;
import io.raftmq.meta.model.SettingOverride;
import io.raftmq.meta.proto.ClusterFormed;
import io.raftmq.meta.proto.FeatureLevelRaised;
import io.raftmq.meta.proto.GroupDeleted;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.record.OverrideValues;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BackupRulesTest {
    private static final BackupMetadataRequest FIRST = BackupMetadataRequest.getDefaultInstance();

    @Test
    void bothNeedFeatureLevelThree() {
        World world = new World(2);
        world.form(1);
        refused(ErrorCode.FEATURE_LEVEL, () -> world.ask(ApiKey.BACKUP_METADATA, FIRST));
        refused(
                ErrorCode.FEATURE_LEVEL,
                () -> world.ask(
                        ApiKey.RESTORE_METADATA,
                        RestoreMetadataRequest.newBuilder().setOpenUid(1).build()));
    }

    @Test
    void pagesHoldEveryItemOnceAndRestoreIt() {
        World source = current();
        for (int i = 0; i < 1_500; i++) {
            Quota.Builder quota = Quota.newBuilder()
                    .setKind(QuotaKind.QUOTA_TOPIC)
                    .setName("t".repeat(120) + i)
                    .setSendMessages(i + 1);
            source.ask(
                    ApiKey.ALTER_QUOTA,
                    AlterQuotaRequest.newBuilder().setQuota(quota).build());
        }
        BackupMetadataResponse first = (BackupMetadataResponse) source.ask(ApiKey.BACKUP_METADATA, FIRST);
        BackupMetadataResponse second = (BackupMetadataResponse) source.ask(
                ApiKey.BACKUP_METADATA,
                BackupMetadataRequest.newBuilder().setAfter(first.getNext()).build());
        assertThat(first.getItemsCount()).isLessThan(1_500).isEqualTo(1_500 - second.getItemsCount());
        assertThat(second.getNext()).isEmpty();

        World target = current();
        restore(target, first.getItemsList());
        restore(target, second.getItemsList());
        ListQuotasRequest list = ListQuotasRequest.getDefaultInstance();
        assertThat(target.ask(ApiKey.LIST_QUOTAS, list)).isEqualTo(source.ask(ApiKey.LIST_QUOTAS, list));
    }

    @Test
    void onlyGroupsSettingsAndQuotasThatReplayCanReadAreAccepted() {
        World world = current();
        MetaRecord.Builder user = MetaRecord.newBuilder();
        user.getUserChangedBuilder().setName("root").setAdministrator(true);
        MetaRecord.Builder unknownKind = MetaRecord.newBuilder();
        unknownKind.getQuotaChangedBuilder().setKind(99);
        for (ByteString record : List.of(
                user.build().toByteString(), unknownKind.build().toByteString(), ByteString.copyFromUtf8("junk"))) {
            refused(
                    ErrorCode.INVALID_ARGUMENT,
                    () -> restore(
                            world,
                            List.of(BackupItem.newBuilder().setRecord(record).build())));
        }
    }

    @Test
    void aSecondRestoreOfAPartitionFencesTheFirstAndCannotReopenErasedReplicas() {
        World world = new World(4);
        world.form(1);
        world.register(1, World.directory(1, 0), "");
        RestorePartition.Builder first = RestorePartition.newBuilder()
                .setTopicUid(world.create("orders", 2, 1).getUid())
                .setRun(1);
        RestorePartition.Builder second = first.clone().setRun(2);
        refused(ErrorCode.FEATURE_LEVEL, () -> step(world, first, RestorePartitionStep.RESTORE_STOP));
        raise(world, 4);
        refused(ErrorCode.INVALID_ARGUMENT, () -> step(world, first, RestorePartitionStep.RESTORE_ERASE));
        step(world, first, RestorePartitionStep.RESTORE_STOP);
        long term = step(world, first, RestorePartitionStep.RESTORE_ERASE);
        assertThat(step(world, first, RestorePartitionStep.RESTORE_ERASE))
                .as("a repeated request")
                .isEqualTo(term);
        assertThat(world.image.topic("orders").orElseThrow().isRestoring(1)).isFalse();

        assertThat(step(world, second, RestorePartitionStep.RESTORE_STOP)).isEqualTo(term);
        refused(ErrorCode.INVALID_ARGUMENT, () -> step(world, first.setTerm(term), RestorePartitionStep.RESTORE_OPEN));
        refused(ErrorCode.INVALID_ARGUMENT, () -> step(world, second, RestorePartitionStep.RESTORE_OPEN));
        long later = step(world, second.setTerm(term), RestorePartitionStep.RESTORE_ERASE);
        assertThat(later).isGreaterThan(term);
        step(world, second.setTerm(later), RestorePartitionStep.RESTORE_OPEN);
        assertThat(world.image.topic("orders").orElseThrow().isRestoring(0)).isFalse();
    }

    @Test
    void formerIdsAreStoredFromLevelFourOn() {
        World world = new World(4);
        world.form(1);
        for (int level : List.of(3, 4)) {
            raise(world, level);
            world.commit(List.of(MetaRecord.newBuilder()
                    .setClusterFormed(ClusterFormed.newBuilder().setClusterId("at-" + level))
                    .build()));
        }
        assertThat(world.image.cluster().formerIds()).containsExactly("at-3");
    }

    @ParameterizedTest
    @CsvSource({"disk.full.policy,refuse", "rocketmq.namespaces,true"})
    void anOverrideThatMessagesDependOnIsRestored(String key, String value) {
        World source = current();
        SettingOverride policy = new SettingOverride(SettingOverride.ALL_NODES, key, value);
        source.commit(List.of(MetaRecord.newBuilder()
                .setOverrideChanged(OverrideValues.of(policy))
                .build()));
        BackupMetadataResponse backup = (BackupMetadataResponse) source.ask(ApiKey.BACKUP_METADATA, FIRST);
        World target = current();
        target.ask(
                ApiKey.RESTORE_METADATA,
                RestoreMetadataRequest.newBuilder()
                        .setCluster(backup.getCluster())
                        .build());
        assertThat(target.image.overrides().values()).containsExactly(policy);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void theOriginsOfADeletedGroupsCopiesAreKeptFromLevelFiveOn(int level) {
        World world = new World(level);
        world.form(1);
        world.register(1, World.directory(1, 0), "");
        raise(world, level);
        world.create("%DEAD%billing", 1, 1);
        world.ask(
                ApiKey.REGISTER_CLASSIC_GROUP,
                RegisterClassicGroupRequest.newBuilder()
                        .setGroup("billing")
                        .addSubscriptions(ClassicSubscription.newBuilder().setTopic("payments"))
                        .build());
        world.commit(List.of(MetaRecord.newBuilder()
                .setGroupDeleted(GroupDeleted.newBuilder().setName("billing"))
                .build()));
        List<String> expected = level < 5 ? List.of() : List.of("payments");
        BackupMetadataResponse backup = (BackupMetadataResponse) world.ask(ApiKey.BACKUP_METADATA, FIRST);
        assertThat(backup.getTopics(0).getFormerOriginsList()).containsExactlyElementsOf(expected);

        RestoreMetadataRequest.Builder restore = RestoreMetadataRequest.newBuilder();
        restore.getCreateBuilder()
                .setFirstPartitions(1)
                .addFormerOrigins("payments")
                .getTopicBuilder()
                .setName("%RETRY%restored")
                .setPartitions(1);
        world.ask(ApiKey.RESTORE_METADATA, restore.build());
        world.create("%DEAD%restored", 1, 1);
        assertThat(world.image.topic("%DEAD%restored").orElseThrow().formerOrigins())
                .isEqualTo(expected);
    }

    private static long step(World world, RestorePartition.Builder request, RestorePartitionStep step) {
        return ((RestoreMetadataResponse) world.ask(
                        ApiKey.RESTORE_METADATA,
                        RestoreMetadataRequest.newBuilder()
                                .setInPlace(request.setStep(step))
                                .build()))
                .getTerm();
    }

    private static World current() {
        World world = new World(3);
        world.form(1);
        raise(world, 3);
        return world;
    }

    private static void raise(World world, int level) {
        world.commit(List.of(MetaRecord.newBuilder()
                .setFeatureLevelRaised(FeatureLevelRaised.newBuilder().setLevel(level))
                .build()));
    }

    private static void restore(World world, List<BackupItem> items) {
        world.ask(
                ApiKey.RESTORE_METADATA,
                RestoreMetadataRequest.newBuilder()
                        .setItems(RestoreItems.newBuilder().addAllItems(items))
                        .build());
    }
}
