package io.raftmq.broker.replica.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.raftmq.broker.partition.TestBatches;
import io.raftmq.broker.partition.TestPartition;
import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.client.wire.proto.CommitOffsetRequest;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.proto.MetaEntry;
import io.raftmq.meta.state.Changes;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AudienceTest {
    @Test
    void aClassicGroupIsOwedItsBacklogWhileNoLiveMemberSubscribesToTheTopic() throws Exception {
        MetaEntry history = TextFormat.parse("""
                records {topic_created {topic {uid: 7 name: 'orders' config {replication_factor: 1}}}}
                records {group_subscribed {group {name: 'classic' mode: 1 classic: true subscriptions {topic: 'other'}}}}
                records {group_subscribed {group {name: 'unsubscribed' mode: 1 subscriptions {topic: 'other'}}}}
                """, MetaEntry.class);
        MetadataImage image = Changes.preview(MetadataImage.EMPTY, history.getRecordsList());
        TestPartition p = new TestPartition();
        p.produce(10);
        Map.of("unsubscribed", 1, "classic", 3, "fast", 10)
                .forEach((group, offset) -> p.committed(p.leader.decideCommitOffset(
                        CommitOffsetRequest.newBuilder()
                                .setGroup(group)
                                .setOffset(offset)
                                .build(),
                        0,
                        p.now)));

        assertThat(Audience.byTopic(image).get(7L).consumedOffset(p.machine)).isEqualTo(3);
    }

    @Test
    void parkedMessagesThatATrimWouldDeleteAreNotConsumed() {
        TestPartition p =
                new TestPartition(new PartitionLimits(1 << 20, 32 << 20, 4_096, 10, 86_400_000, 10, 100, 200));
        p.produce(5);
        p.ack(0, 5, p.receive(5).leases().get(0).leaseId());
        p.committed(p.leader.decideProduce(TestBatches.with(Collections.nCopies(2_000, TestBatches.lane(7))), p.now));
        p.produce(1);
        for (int i = 0; i < 20; i++) {
            p.receive(10);
        }

        assertThat(p.machine.groups().shared(TestPartition.GROUP).cursor()).isEqualTo(2_006);
        assertThat(new Audience("orders", group -> true, List.of()).consumedOffset(p.machine))
                .isEqualTo(5);
    }
}
