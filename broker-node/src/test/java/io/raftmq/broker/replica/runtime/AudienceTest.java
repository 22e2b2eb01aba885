package io.raftmq.broker.replica.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.raftmq.broker.partition.TestPartition;
import io.raftmq.client.wire.proto.CommitOffsetRequest;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.proto.MetaEntry;
import io.raftmq.meta.state.Changes;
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
}
