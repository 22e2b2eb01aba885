package io.raftmq.broker.gateway.remoting.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory.Member;
import io.raftmq.broker.gateway.remoting.consume.PullFilter.Verdict;
import io.raftmq.broker.gateway.remoting.session.GatewayCounters;
import io.raftmq.client.wire.proto.GatewayClient;
import io.raftmq.client.wire.proto.GatewayConsumer;
import io.raftmq.client.wire.proto.GatewaySubscription;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RetrySidesTest {
    private static final String RETRIES = "%RETRY%g";
    private static final String GRAY = "env = 'gray'";

    private final List<Member> members = new ArrayList<>();
    private final Subscriptions subscriptions = new Subscriptions(
            group -> members, new GatewayCounters(), group -> Optional.empty(), group -> "env", () -> 0);
    private final Cohorts cohorts = new Cohorts(() -> 0, () -> true, group -> "env");
    private final RetrySides sides = new RetrySides(subscriptions, cohorts, () -> true);

    @Test
    void aCanaryAlsoGetsTheRetriesOfATopicThatOnlyItHas() {
        join(Map.of("a", "*", "b", "*"));
        join(Map.of("a", GRAY, "b", "*", "c", "*"));

        assertThat(verdicts("a", "gray")).containsExactly(Verdict.SKIP, Verdict.DELIVER);
        assertThat(verdicts("c", "")).containsExactly(Verdict.SKIP, Verdict.DELIVER);
        assertThat(List.of(verdicts("a", ""), verdicts("b", "gray"), verdicts("gone", "gray")))
                .containsOnly(List.of(Verdict.DELIVER, Verdict.SKIP));
        assertThat(verdict(null, "a", "")).as("before its heartbeat").isEqualTo(Verdict.STOP);
    }

    @Test
    void onlyStableCohortsTakeTurns() {
        join(Map.of("a", "*"));
        join(Map.of("b", "*"));
        join(Map.of("a", GRAY));

        assertThat(verdicts("a", "")).containsExactly(Verdict.DELIVER, Verdict.STOP, Verdict.SKIP);
        assertThat(verdicts("b", "")).containsExactly(Verdict.STOP, Verdict.DELIVER, Verdict.SKIP);
        assertThat(verdicts("a", "gray")).containsExactly(Verdict.SKIP, Verdict.SKIP, Verdict.DELIVER);
    }

    @Test
    void canariesOfDifferentTopicsAreEachOthersStableMembers() {
        join(Map.of("a", GRAY, "b", "*"));
        join(Map.of("a", "*", "b", GRAY));

        assertThat(List.of(verdicts("a", "gray"), verdicts("b", "")))
                .containsOnly(List.of(Verdict.DELIVER, Verdict.SKIP));
        assertThat(List.of(verdicts("a", ""), verdicts("b", "gray")))
                .containsOnly(List.of(Verdict.SKIP, Verdict.DELIVER));
    }

    @Test
    void aLoneCanaryLeavesAPositionForTheStableMembers() {
        Member canary = join(Map.of("a", GRAY));

        assertThat(verdicts("a", "")).containsExactly(Verdict.SKIP);
        assertThat(sides.of("g", RETRIES, canary).orElseThrow().filters().getOthersList())
                .hasSize(1);
    }

    private List<Verdict> verdicts(String origin, String env) {
        return members.stream().map(member -> verdict(member, origin, env)).toList();
    }

    private Verdict verdict(@Nullable Member member, String origin, String env) {
        return PullFilter.of(Selector.of(Selector.TAG, "*"))
                .within(subscriptions
                        .withCanaries(sides.of("g", RETRIES, member).map(RetrySides.Side::share), "g", member)
                        .orElseThrow())
                .verdict(SubscriptionsTest.message("", Map.of("RETRY_TOPIC", origin, "env", env)));
    }

    private Member join(Map<String, String> filters) {
        GatewayConsumer.Builder consumer = GatewayConsumer.newBuilder()
                .setConsumeType("CONSUME_PASSIVELY")
                .addSubscriptions(GatewaySubscription.newBuilder().setTopic(RETRIES));
        filters.forEach((topic, filter) -> consumer.addSubscriptions(GatewaySubscription.newBuilder()
                .setTopic(topic)
                .setType("SQL92")
                .setExpression(filter)));
        Member member = new Member(
                GatewayClient.newBuilder().setId("m" + members.size()).build(), consumer.build());
        members.add(member);
        subscriptions.changed("g");
        cohorts.changed("g", members);
        return member;
    }
}
