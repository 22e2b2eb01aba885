package io.raftmq.broker.gateway.remoting.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.MetadataResponse;
import io.raftmq.client.wire.proto.TopicInfo;
import io.raftmq.meta.model.RouteAnswers;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class MetadataCatchUpTest {
    private static final MetadataResponse BEHIND = response(ErrorCode.NOT_META_LEADER, 2);
    private static final MetadataResponse LEADERLESS = response(ErrorCode.NOT_META_LEADER, RouteAnswers.NO_NODE);
    private static final MetadataResponse MISSING = response(ErrorCode.UNKNOWN_TOPIC, 2);

    private int backoffs;

    @Test
    void aSlowNodeRetriesUntilItHasCaughtUp() {
        assertThat(run(5, BEHIND, BEHIND, MISSING)).isCompletedWithValue(MISSING);
        assertThat(backoffs).isEqualTo(2);
    }

    @Test
    void aTimeoutIsNotReportedAsAMissingLeader() {
        assertUnavailable(run(1, BEHIND, BEHIND, MISSING), "did not catch up with the metadata leader (node 2)");
    }

    @Test
    void withoutALeaderTheRefusalIsNotDelayed() {
        assertUnavailable(run(5, LEADERLESS, MISSING), "knows no metadata leader");
        assertThat(backoffs).isZero();
    }

    private CompletableFuture<MetadataResponse> run(int retries, MetadataResponse... responses) {
        Queue<MetadataResponse> left = new ArrayDeque<>(List.of(responses));
        return new MetadataCatchUp(
                        "orders",
                        () -> CompletableFuture.completedFuture(left.remove()),
                        () -> CompletableFuture.completedFuture(++backoffs),
                        () -> backoffs < retries)
                .run();
    }

    private static void assertUnavailable(CompletableFuture<?> result, String why) {
        assertThatThrownBy(result::join)
                .cause()
                .hasMessageContainingAll(why, "orders")
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.code()).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE));
    }

    private static MetadataResponse response(ErrorCode error, int leader) {
        return MetadataResponse.newBuilder()
                .setMetaLeader(leader)
                .addTopics(TopicInfo.newBuilder().setName("orders").setError(error.id()))
                .build();
    }
}
