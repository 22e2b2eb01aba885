package io.raftmq.broker.request.routing;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.raftmq.broker.api.Response;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.client.wire.proto.BatchRef;
import io.raftmq.client.wire.proto.CheckTransactionsResponse;
import io.raftmq.client.wire.proto.DeadLetterInfo;
import io.raftmq.client.wire.proto.FetchResponse;
import io.raftmq.client.wire.proto.Lease;
import io.raftmq.client.wire.proto.ListDeadLettersResponse;
import io.raftmq.client.wire.proto.ReceiveResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Two batches of 5 MiB once decompressed; the first is named twice. */
class ResponseCutTest {
    private static final byte[] BATCH = ByteBuffer.wrap(WireProbe.batch(1, 0, new byte[8]))
            .putInt(36, 5 << 20)
            .array();
    private static final List<BatchRef> REFS = List.of(ref(0, 0), ref(1, 1), ref(2, 0));
    private static final List<DeadLetterInfo> LETTERS = Stream.of(10, 11, 14)
            .map(number -> DeadLetterInfo.newBuilder().setNumber(number).build())
            .toList();

    private static BatchRef ref(long offset, int sameAs) {
        return BatchRef.newBuilder()
                .setBaseOffset(offset)
                .setCount(1)
                .setSameAs(sameAs)
                .setLength(sameAs == 0 ? BATCH.length : 0)
                .build();
    }

    private static Lease lease(long first, int count) {
        return Lease.newBuilder().setFirstOffset(first).setCount(count).build();
    }

    private static <T extends Message> ResponseCut<T> cut(T header) {
        return ResponseCut.of(new Response<>(
                header,
                ByteBuffer.allocate(2 * BATCH.length).put(BATCH).put(BATCH).flip()));
    }

    @Test
    void deadLettersContinueWithTheFirstThatWasCutOff() {
        var fetched = cut(FetchResponse.newBuilder()
                .addAllBatches(REFS)
                .addAllDeadLetters(LETTERS)
                .setNextOffset(15)
                .build());
        assertThat(fetched.header().getDeadLettersList()).isEqualTo(LETTERS.subList(0, 2));
        assertThat(fetched.header().getNextOffset()).isEqualTo(14);
        assertThat(fetched.payload().remaining()).isEqualTo(BATCH.length);

        var listed = cut(ListDeadLettersResponse.newBuilder()
                .addAllBatches(REFS)
                .addAllLetters(LETTERS)
                .build());
        assertThat(listed.header().getLettersList()).isEqualTo(LETTERS.subList(0, 2));
        assertThat(listed.header().getBatchesList()).isEqualTo(REFS.subList(0, 2));
        assertThat(listed.header().getMore()).isTrue();
    }

    @Test
    void noLeasedMessageOvertakesOneThatWasCutOff() {
        var received = cut(ReceiveResponse.newBuilder()
                .addAllBatches(List.of(ref(0, 0), ref(2, 1), ref(1, 0)))
                .addLeases(lease(0, 3))
                .build());
        assertThat(received.header().getLeasesList()).containsExactly(lease(0, 1));
        assertThat(received.surplus()).containsExactly(lease(1, 2));
    }

    @Test
    void checksStayWholeAndCountTheirLargestBatch() {
        var checks = cut(CheckTransactionsResponse.getDefaultInstance());
        assertThat(checks.payload().remaining()).isEqualTo(2 * BATCH.length);
        assertThat(checks.decodedBytes()).isBetween(5L << 20, 6L << 20);
    }
}
