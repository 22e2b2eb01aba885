package io.raftmq.broker.gateway.grpc.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.gateway.grpc.codec.ProtoTimes;
import io.raftmq.broker.gateway.grpc.proto.FilterType;
import io.raftmq.broker.gateway.grpc.proto.MessageQueue;
import io.raftmq.broker.gateway.grpc.proto.ReceiveMessageRequest;
import io.raftmq.broker.gateway.grpc.proto.Resource;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReceiveTermsTest {
    /** Rust's client sets its deadline to the polling time itself, and older clients name no polling time. */
    @Test
    void aLongPollEndsBeforeTheCallsDeadline() {
        Resource name = Resource.newBuilder().setName("a").build();
        ReceiveMessageRequest.Builder request = ReceiveMessageRequest.newBuilder()
                .setGroup(name)
                .setMessageQueue(MessageQueue.newBuilder().setTopic(name))
                .setBatchSize(1)
                .setAutoRenew(true);

        assertThat(ReceiveTerms.of(request.build(), "t", "g", 9_000, 4).waitMs())
                .isEqualTo(6_000);
        assertThat(ReceiveTerms.of(request.build(), "t", "g", 18_000, 4).waitMs())
                .isEqualTo(13_000);
        request.setLongPollingTimeout(ProtoTimes.duration(3_000));
        assertThat(ReceiveTerms.of(request.build(), "t", "g", 3_000, 4).waitMs())
                .isEqualTo(2_500);
        assertThat(ReceiveTerms.of(request.build(), "t", "g", 6_000, 4).waitMs())
                .isEqualTo(3_000);
        assertThat(ReceiveTerms.of(request.build(), "t", "g", 100, 4).waitMs()).isZero();

        ReceiveTerms terms = ReceiveTerms.of(request.build(), "t", "g", 60_000, 4);
        assertThat(Stream.of(3_000L, 13_000L, Long.MAX_VALUE)
                        .map(deadline ->
                                terms.demand("*", 1, false, 0, deadline).overtimeMs()))
                .containsExactly(0L, 9_500L, 20_000L);
    }

    @Test
    void aConditionKeepsItsTextWhileOlderNodesMayServeOtherMembers() {
        ReceiveMessageRequest.Builder request =
                ReceiveMessageRequest.newBuilder().setBatchSize(1).setAutoRenew(true);
        request.getGroupBuilder().setName("g");
        request.getMessageQueueBuilder().getTopicBuilder().setName("t");
        request.getFilterExpressionBuilder().setType(FilterType.SQL).setExpression("a = FALSE");
        assertThat(ReceiveTerms.of(request.build(), "t", "g", 100, 3).filter()).isEqualTo("sql: a = FALSE");
        assertThat(ReceiveTerms.of(request.build(), "t", "g", 100, 4).filter()).isEqualTo("sql:rocketmq: a = FALSE");
    }
}
