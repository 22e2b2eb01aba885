package io.raftmq.meta.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.raftmq.meta.model.Assignment;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.record.FeatureLevel;
import java.util.List;
import org.junit.jupiter.api.Test;

final class NumberJumpsTest {
    @Test
    void laterNumbersLieAboveThoseOfTheLostHistory() throws Exception {
        World world = World.of(3);
        long uid = world.create("orders", 1, 3).getUid();
        world.commit(List.of(
                TextFormat.parse(
                        "group_subscribed {group {name: 'billing' mode: 1 version: 3 first_version: 2}}",
                        MetaRecord.class),
                TextFormat.parse(
                        "group_assigned {group: 'billing' version: 9 changes {uid: 1 member: 'm' epoch: 9}}",
                        MetaRecord.class)));
        long producer = world.image.nextProducerId();

        world.commit(List.of(NumberJumps.record(world.image)));

        ConsumerGroup group = world.image.group("billing").orElseThrow();
        assertThat(group.version()).isEqualTo(3 + NumberJumps.SUBSCRIPTION_VERSIONS);
        assertThat(world.image.isOfDeletedGroup("billing", 3)).isFalse();
        assertThat(world.image.assignment(group)).isEqualTo(Assignment.none(group.version()));
        assertThat(world.image.nextProducerId()).isEqualTo(producer + NumberJumps.PRODUCER_IDS);
        assertThat(world.create("later", 1, 3).getUid()).isGreaterThan(uid + NumberJumps.TOPIC_UIDS);
        assertThat(ImageStore.load(world.state, FeatureLevel.SUPPORTED)).isEqualTo(world.image);
    }
}
