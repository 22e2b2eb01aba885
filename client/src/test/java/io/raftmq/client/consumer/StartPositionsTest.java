package io.raftmq.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.ClientOptions;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.PushMode;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.StartFrom;
import io.raftmq.client.fake.FakeCluster;
import io.raftmq.client.fake.Fault;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.FetchOffsetRequest;
import io.raftmq.client.wire.proto.ReceiveRequest;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartPositionsTest {
    @ParameterizedTest
    @CsvSource({"SHARED, NOT_READY", "SHARED, BUSY", "EXCLUSIVE, NOT_READY"})
    void besideOtherFiltersAnyStartWaitsForTheLeader(PushMode mode, ErrorCode refusal) {
        try (FakeCluster cluster = new FakeCluster(1);
                RaftMqClient client = RaftMqClient.connect(
                        ClientOptions.builder(cluster.bootstrap()).build())) {
            cluster.createTopic("t", 1);
            cluster.otherFilters = true;
            AtomicInteger probes = new AtomicInteger();
            cluster.brokers.get(0).script(frame -> {
                boolean probe = frame.api() == ApiKey.RECEIVE
                        ? isProbe(frame.header(ReceiveRequest.parser()))
                        : frame.api() == ApiKey.FETCH_OFFSET
                                && frame.header(FetchOffsetRequest.parser()).getSubscriptionVersion() == 1;
                return probe && probes.incrementAndGet() == 1 ? Fault.refuse(refusal) : null;
            });
            PushConsumerOptions options = PushConsumerOptions.builder("g")
                    .subscribe("t")
                    .mode(mode)
                    .startFrom(StartFrom.earliest())
                    .build();

            client.pushConsumer(options, message -> ConsumeResult.SUCCESS).start();

            assertThat(probes).hasValueGreaterThan(1);
        }
    }

    private static boolean isProbe(ReceiveRequest request) {
        return request.getWatch() && request.getMaxWaitMs() == 0;
    }
}
