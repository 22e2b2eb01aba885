package io.raftmq.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.Await;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.StreamMode;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.fake.FakeCluster;
import io.raftmq.client.fake.Fault;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.net.Connections;
import io.raftmq.client.routing.LeaderCalls;
import io.raftmq.client.routing.Routes;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.OwnedPartition;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class StreamPartitionTest {
    private static final TopicPartition P0 = new TopicPartition("t", 0);

    private final FakeCluster cluster = new FakeCluster(1);
    private final long topicUid = cluster.createTopic("t", 1).uid;
    private final ClientOptions options =
            ClientOptions.builder(cluster.bootstrap()).build();
    private final ClientThreads threads = new ClientThreads("test", 1);
    private final Connections connections = new Connections(options, threads);
    private final LeaderCalls leaders =
            new LeaderCalls(new Routes(connections, options), connections, threads, options.requestTimeout());
    private final OffsetCalls offsets = new OffsetCalls(leaders, options.requestTimeout());

    @AfterEach
    void close() {
        connections.close();
        threads.close();
        cluster.close();
    }

    private StreamPartition partition() {
        return new StreamPartition(
                P0,
                OwnedPartition.newBuilder().setTopicUid(topicUid).build(),
                new PlaceCalls("g", "one", StreamMode.BROADCAST, StartFrom.earliest(), leaders, offsets),
                threads,
                place -> new PartitionReader(P0, topicUid, new ReadAhead(1, 1), "", leaders, null, () -> {}),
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
        var unused = offsets.committed("g", P0).get(); // behind all that was asked on this connection
        assertThat(cluster.count(ApiKey.FETCH_OFFSET) - asked - 1).isEqualTo(1);
    }
}
