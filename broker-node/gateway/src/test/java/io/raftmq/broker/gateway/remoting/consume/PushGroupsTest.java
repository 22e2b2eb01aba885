package io.raftmq.broker.gateway.remoting.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory.Member;
import io.raftmq.client.wire.proto.GatewayClient;
import io.raftmq.client.wire.proto.GatewayConsumer;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PushGroupsTest {
    private static final List<Member> PUSH = members("CONSUME_PASSIVELY");
    private static final List<Member> PULL = members("CONSUME_ACTIVELY");

    private final AtomicLong clock = new AtomicLong();
    private final PushGroups groups = new PushGroups(clock::get);

    @Test
    void aGroupIsRememberedForAWhileAfterItsLastMember() {
        groups.changed("g", PUSH);
        clock.addAndGet(2 * PushGroups.REMEMBER_NANOS);
        assertThat(groups.contains("g")).isTrue();

        groups.changed("g", List.of());
        clock.addAndGet(PushGroups.REMEMBER_NANOS - 1);
        assertThat(groups.contains("g")).isTrue();
        clock.incrementAndGet();
        assertThat(groups.contains("g")).isFalse();
    }

    @Test
    void pullConsumersTakeAGroupOverAtOnce() {
        groups.changed("g", PUSH);
        groups.changed("g", List.of());
        groups.changed("g", PULL);
        assertThat(groups.contains("g")).isFalse();
        groups.changed("g", List.of());
        assertThat(groups.contains("g")).isFalse();
    }

    @Test
    void theOldestEmptyGroupIsForgottenAtTheLimit() {
        for (int i = 0; i <= PushGroups.MAX_EMPTIED; i++) {
            groups.changed("g" + i, PUSH);
            groups.changed("g" + i, List.of());
        }
        assertThat(groups.contains("g0")).isFalse();
        assertThat(groups.contains("g1")).isTrue();
    }

    private static List<Member> members(String type) {
        return List.of(new Member(
                GatewayClient.getDefaultInstance(),
                GatewayConsumer.newBuilder().setConsumeType(type).build()));
    }
}
