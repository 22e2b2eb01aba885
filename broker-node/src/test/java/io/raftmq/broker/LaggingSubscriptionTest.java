package io.raftmq.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ReceiveRequest;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A partition's leader may learn of a new member's filter later than that member's first request arrives. */
@Tag("cluster")
class LaggingSubscriptionTest {
    @Test
    void aStartingConsumerIsToldToWait(@TempDir Path dir) throws Exception {
        try (TestCluster cluster = new TestCluster(dir, 1, Map.of())) {
            long uid = cluster.createTopic("orders", 1);
            cluster.produce(uid, 0);
            ReceiveRequest.Builder ahead = ReceiveRequest.newBuilder()
                    .setGroup("billing")
                    .setTopicUid(uid)
                    .setSubscriptionVersion(Long.MAX_VALUE);

            assertThat(cluster.ask(ApiKey.RECEIVE, ahead.build()).code()).isEqualTo(ErrorCode.BUSY);
            assertThat(cluster.ask(ApiKey.RECEIVE, ahead.setWatch(true).build()).code())
                    .isEqualTo(ErrorCode.NOT_READY);
        }
    }
}
