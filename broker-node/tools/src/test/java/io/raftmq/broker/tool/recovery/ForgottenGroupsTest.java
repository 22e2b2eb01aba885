package io.raftmq.broker.tool.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.raftmq.broker.partition.TestPartition;
import io.raftmq.client.wire.proto.RecoveryPlan;
import io.raftmq.client.wire.proto.SyncLiteRequest;
import io.raftmq.meta.model.LiteBinding;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.proto.MetaEntry;
import io.raftmq.meta.state.Changes;
import org.junit.jupiter.api.Test;

class ForgottenGroupsTest {
    @Test
    void aLiteGroupGetsItsBindingBack() throws Exception {
        MetaEntry history = TextFormat.parse(
                "records {topic_created {topic {uid: 7 name: 'chat' config {replication_factor: 1}}}}",
                MetaEntry.class);
        MetadataImage image = Changes.preview(MetadataImage.EMPTY, history.getRecordsList());
        LiteBinding binding = new LiteBinding("chat", false, false, false, false, LiteBinding.DEFAULT_QUOTA);
        TestPartition p = new TestPartition();
        p.committed(p.leader
                .lite()
                .decideSync(
                        SyncLiteRequest.newBuilder()
                                .setGroup("web")
                                .setMember("one")
                                .setSubscriptionVersion(3)
                                .addLiteTopics("a")
                                .build(),
                        binding,
                        p.now));
        p.committed(p.leader.decideReceive(
                p.receiveRequest(1).setSubscriptionVersion(4).build(), p.now));
        RecoveryPlan plan = RecoveryPlan.newBuilder()
                .addAllAdopted(ForgottenGroups.in(7, p.machine.groups()))
                .build();

        MetadataImage after = Changes.preview(image, ForgottenGroups.bindings(plan, image));

        assertThat(after.groupSettings()).containsOnlyKeys("web");
        assertThat(after.settingsOf("web").attributes().lite()).isEqualTo(binding);
    }
}
