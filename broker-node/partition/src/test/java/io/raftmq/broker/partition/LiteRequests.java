package io.raftmq.broker.partition;

import io.raftmq.broker.partition.model.CheckedBatch;
import io.raftmq.broker.partition.result.Received;
import io.raftmq.client.wire.KeyHash;
import io.raftmq.client.wire.proto.ReceiveRequest;
import io.raftmq.client.wire.proto.SyncLiteRequest;
import io.raftmq.meta.model.LiteBinding;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Requests of lite consumers in {@link TestPartition#GROUP}. */
final class LiteRequests {
    static final LiteBinding SHARED = new LiteBinding("chat", false, false, false, false, 2_000);
    static final LiteBinding EXCLUSIVE = new LiteBinding("chat", false, true, false, false, 2_000);

    private LiteRequests() {}

    /** One message for each name. */
    static CheckedBatch batch(String... names) {
        return TestBatches.with(
                Stream.of(names).map(name -> TestBatches.lane(KeyHash.of(name))).toList());
    }

    static SyncLiteRequest.Builder sync(String member, SyncLiteRequest.Action action, String... names) {
        return SyncLiteRequest.newBuilder()
                .setGroup(TestPartition.GROUP)
                .setMember(member)
                .setAction(action)
                .addAllLiteTopics(List.of(names));
    }

    static ReceiveRequest.Builder receive(String member, int messages, int laneRun) {
        return ReceiveRequest.newBuilder()
                .setGroup(TestPartition.GROUP)
                .setLite(true)
                .setMember(member)
                .setMaxMessages(messages)
                .setLaneRun(laneRun)
                .setInvisibleMs(10_000);
    }

    static List<Long> offsets(Received received) {
        return received.leases().stream()
                .flatMap(run -> LongStream.range(run.firstOffset(), run.firstOffset() + run.count())
                        .boxed())
                .toList();
    }
}
