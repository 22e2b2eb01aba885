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
import io.raftmq.client.wire.proto.ListQuotasRequest;
import io.raftmq.client.wire.proto.Quota;
import io.raftmq.client.wire.proto.QuotaKind;
import io.raftmq.client.wire.proto.RestoreItems;
import io.raftmq.client.wire.proto.RestoreMetadataRequest;
import io.raftmq.meta.proto.FeatureLevelRaised;
import io.raftmq.meta.proto.MetaRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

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

    private static World current() {
        World world = new World(3);
        world.form(1);
        world.commit(List.of(MetaRecord.newBuilder()
                .setFeatureLevelRaised(FeatureLevelRaised.newBuilder().setLevel(3))
                .build()));
        return world;
    }

    private static void restore(World world, List<BackupItem> items) {
        world.ask(
                ApiKey.RESTORE_METADATA,
                RestoreMetadataRequest.newBuilder()
                        .setItems(RestoreItems.newBuilder().addAllItems(items))
                        .build());
    }
}
