package io.raftmq.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.Await;
import io.raftmq.client.StartFrom;
import io.raftmq.client.StreamMode;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.fake.FakeCluster;
import io.raftmq.client.fake.Fault;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.OwnedPartition;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class StreamPartitionTest {
    private static final TopicPartition P0 = new TopicPartition("t", 0);

    private final FakeCluster cluster = new FakeCluster(1);
    private final long topicUid = cluster.createTopic("t", 1).uid;
    private final Calls calls = new Calls(cluster);

    @AfterEach
    void close() {
        calls.close();
        cluster.close();
    }

    private StreamPartition partition() {
        return new StreamPartition(
                P0,
                OwnedPartition.newBuilder().setTopicUid(topicUid).build(),
                new PlaceCalls(
                        "g",
                        "one",
                        StreamMode.BROADCAST,
                        List.of(),
                        new StartPositions(StartFrom.earliest(), calls.routes, calls.threads),
                        calls.leaders,
                        calls.offsets),
                calls.threads,
                place -> new PartitionReader(P0, topicUid, new ReadAhead(1, 1), "", calls.leaders, null, () -> {}),
                PartitionReader::position,
                offset -> {},
                () -> {});
    }

    /** A second reader would hand out again what the first one has, and that one would never be closed. */
    @Test
    void aResetOfWhichBothACommitAndAFetchTellHasThePartitionTakenOnce() throws Exception {
        StreamPartition partition = partition();
        partition.take();
        Await.until("it is read", () -> partition.reader() != null);
        int asked = cluster.count(ApiKey.FETCH_OFFSET);
        CompletableFuture<Void> bothHaveTold = new CompletableFuture<>();
        cluster.broker(1).next(ApiKey.FETCH_OFFSET, 1, new Fault.Hold(bothHaveTold));

        partition.moved();
        partition.moved();
        bothHaveTold.complete(null);

        Await.until("it is read again", () -> partition.reader() != null);
        var unused = calls.offsets.committed("g", P0).get(); // behind all that was asked on this connection
        assertThat(cluster.count(ApiKey.FETCH_OFFSET) - asked - 1).isEqualTo(1);
    }
}
