package io.raftmq.broker.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.raftmq.broker.gateway.remoting.codec.MessageFields;
import io.raftmq.broker.gateway.remoting.codec.SentMessage;
import io.raftmq.broker.partition.model.CheckedBatch;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.RecordBatchBuilder;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class InflatedBodiesTest {
    @Test
    void aBodyThatOnlyEntropyCodingShrinksFitsABatch() {
        byte[] body = new byte[InflatedBodies.MAX_BODY_BYTES];
        new Random(1).nextBytes(body);
        for (int i = 0; i < body.length; i++) {
            body[i] &= 3;
        }
        ByteBuf batch = InflatedBodies.compress(
                MessageFields.toDeliveredRecord(new SentMessage(0, body, Map.of()), 1, "host", 0));
        try {
            RecordBatchBuilder.stamp(batch, BatchHeader.NO_PRODUCER, 0, 0);
            assertThat(CheckedBatch.check(batch.nioBuffer(), Integer.MAX_VALUE)
                            .header()
                            .codec())
                    .isEqualTo(BatchHeader.CODEC_ZSTD);
        } finally {
            batch.release();
        }
    }
}
