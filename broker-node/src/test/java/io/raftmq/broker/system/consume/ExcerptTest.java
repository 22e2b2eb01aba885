package io.raftmq.broker.system.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.fixture.DamagedFiles;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.SingleNode;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.Quota;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.consumer.AnswerBatches;
import io.raftmq.client.consumer.StoredBatches;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.RecordBatchBuilder;
import io.raftmq.client.wire.proto.AckRun;
import io.raftmq.client.wire.proto.ChangeInvisibleRequest;
import io.raftmq.client.wire.proto.ChangeInvisibleResponse;
import io.raftmq.client.wire.proto.ProduceRequest;
import io.raftmq.client.wire.proto.ProduceResponse;
import io.raftmq.client.wire.proto.ReceiveRequest;
import io.raftmq.client.wire.proto.ReceiveResponse;
import io.raftmq.client.wire.proto.StartFrom;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who leases a little of a large batch is sent that little, through the wire of a whole node. */
@Tag("cluster")
class ExcerptTest {
    private static final int BODY = 2_000;
    private static final int BATCH = 100;

    @TempDir
    Path dir;

    private BrokerConfig config;
    private SingleNode node;
    private long uid;

    @BeforeEach
    void start() throws Exception {
        config = Nodes.config(1, dir, Map.of());
        node = SingleNode.start(config);
        uid = node.createTopic("t");
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    @ParameterizedTest(name = "from the disk: {0}")
    @ValueSource(booleans = {false, true})
    void aFewMessagesComeWithoutTheirBatch(boolean fromTheDisk) throws Exception {
        store(0, BatchHeader.CODEC_NONE);
        store(BATCH, BatchHeader.CODEC_NONE);
        store(2 * BATCH, BatchHeader.CODEC_NONE);
        if (fromTheDisk) {
            node.close();
            node = SingleNode.start(config);
        }
        WireProbe.Reply first = receive(10);
        assertThat(offsets(first)).hasSize(10).startsWith(0L);
        assertThat(first.payload().length).isLessThan(11 * BODY);
        assertThat(node.bytesReadPastThePageCache())
                .as("it will be read nine times more")
                .isZero();

        WireProbe.Reply most = receive(85);
        assertThat(offsets(most)).hasSize(85).startsWith(10L);
        assertThat(most.payload().length).as("whole").isGreaterThan(BATCH * BODY);

        giveBack(first, 2);
        giveBack(first, 7);
        WireProbe.Reply scattered = receive(2 + 5 + BATCH + 3);
        assertThat(offsets(scattered)).hasSize(110).startsWith(2L, 7L, 95L).endsWith(202L);
        assertThat(scattered.payload().length).isLessThan(111 * BODY);
    }

    /** They join the queue in another order than they have in their batch. */
    @Test
    void soDoTimersThatWereStoredTogether() throws Exception {
        try (RaftMqClient client = client();
                Producer producer = client.producer();
                SimpleConsumer consumer = client.simpleConsumer(SimpleConsumerOptions.builder("g")
                        .subscribe("t")
                        .startFrom(io.raftmq.client.StartFrom.earliest())
                        .build())) {
            Instant due = Instant.now().plusSeconds(1);
            producer.sendBatch(IntStream.range(0, BATCH)
                    .mapToObj(i -> Message.builder("t")
                            .body(body(i))
                            .flag(i)
                            .deliverAt(due.plusMillis(i % 3))
                            .build())
                    .toList());

            Set<Integer> received = new HashSet<>();
            while (received.size() < BATCH) {
                assertThat(consumer.receive(7, Duration.ofMinutes(10), Duration.ofSeconds(30)))
                        .isNotEmpty()
                        .allSatisfy(message -> {
                            assertThat(message.body()).isEqualTo(body(message.flag()));
                            assertThat(received.add(message.flag())).isTrue();
                        });
            }
        }
    }

    @Test
    void aCompressedBatchComesWhole() throws Exception {
        int stored = store(0, BatchHeader.CODEC_LZ4);
        node.close();
        node = SingleNode.start(config);
        receive(10);

        WireProbe.Reply second = receive(20);

        assertThat(offsets(second)).hasSize(20).startsWith(10L);
        assertThat(second.payload()).hasSize(stored);
    }

    /** The quota has room for two messages at once, and for their batch in half a minute. */
    @Test
    void aQuotaIsChargedForWhatIsSent() throws Exception {
        store(0, BatchHeader.CODEC_NONE);
        try (RaftMqClient client = client()) {
            client.admin().setQuota(new Quota(Quota.Kind.GROUP, "g", 0, 0, 0, 3 * BODY));
        }
        assertThat(offsets(receive(1))).containsExactly(0L);
        assertThat(offsets(receive(1))).containsExactly(1L);
        assertThat(offsets(receive(90))).hasSize(90);

        assertThat(SingleNode.code(receive(1))).isEqualTo(ErrorCode.QUOTA_EXCEEDED);
    }

    /** The entry's own check, which the fetch made, still holds: the batch's CRC alone can tell. */
    @Test
    void damageOnTheDiskGetsNoNewCrc() throws Exception {
        store(0, BatchHeader.CODEC_NONE);
        node.close();
        node = SingleNode.start(config);
        node.pastThePageCacheAndThroughIt(() -> node.fetch(uid, 0, 1));
        new DamagedFiles(dir.resolve("store/log")).flipByteIn(body(3));

        assertThat(SingleNode.code(receive(10))).isEqualTo(ErrorCode.DAMAGED_DATA);
    }

    private RaftMqClient client() {
        return RaftMqClient.connect("127.0.0.1:" + node.node.clientPort());
    }

    /** Half of it is noise, so a compressed batch is still large. */
    private static byte[] body(long offset) {
        byte[] noise = new byte[BODY / 2];
        new Random(offset).nextBytes(noise);
        return ByteBuffer.allocate(BODY).put(noise).array();
    }

    /** Answers the batch's bytes. */
    private int store(long firstOffset, int codec) throws IOException {
        RecordBatchBuilder builder = new RecordBatchBuilder(ByteBufAllocator.DEFAULT, BATCH * BODY);
        for (int i = 0; i < BATCH; i++) {
            builder.append(MessageRecord.ofBody(1, body(firstOffset + i)));
        }
        ByteBuf built = builder.build(codec);
        byte[] batch = ByteBufUtil.getBytes(built);
        built.release();
        node.probe
                .ask(
                        ApiKey.PRODUCE,
                        ProduceRequest.newBuilder().setTopicUid(uid).build(),
                        batch)
                .as(ProduceResponse.parser());
        return batch.length;
    }

    private WireProbe.Reply receive(int max) throws IOException {
        return node.ask(
                ApiKey.RECEIVE,
                ReceiveRequest.newBuilder()
                        .setGroup("g")
                        .setTopicUid(uid)
                        .setMaxMessages(max)
                        .setInvisibleMs(600_000)
                        .setMaxWaitMs(10_000)
                        .setStart(StartFrom.START_EARLIEST)
                        .build());
    }

    private void giveBack(WireProbe.Reply received, long offset) throws IOException {
        long lease = received.as(ReceiveResponse.parser()).getLeases(0).getLeaseId();
        ChangeInvisibleRequest request = ChangeInvisibleRequest.newBuilder()
                .setGroup("g")
                .setTopicUid(uid)
                .addRuns(AckRun.newBuilder().setFirstOffset(offset).setCount(1).setLeaseId(lease))
                .build();
        assertThat(node.ask(ApiKey.CHANGE_INVISIBLE, request)
                        .as(ChangeInvisibleResponse.parser())
                        .getResultsList())
                .containsExactly(0);
    }

    /** Of the messages that the client finds in the answer, each of which has the body that was stored there. */
    private List<Long> offsets(WireProbe.Reply reply) throws IOException {
        List<Long> offsets = new ArrayList<>();
        for (AnswerBatches.Part part : AnswerBatches.split(
                reply.as(ReceiveResponse.parser()).getBatchesList(), ByteBuffer.wrap(reply.payload()))) {
            for (MessageView message : StoredBatches.read(new StoredBatches.Source("t", uid, 0), part)) {
                assertThat(message.body()).isEqualTo(body(message.offset()));
                offsets.add(message.offset());
            }
        }
        return offsets;
    }
}
