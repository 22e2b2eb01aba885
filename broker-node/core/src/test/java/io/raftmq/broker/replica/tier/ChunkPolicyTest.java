package io.raftmq.broker.replica.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.meta.model.LocalRetention;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ChunkPolicyTest {
    private final ChunkPolicy policy = new ChunkPolicy(16 << 20, 1_000);

    @Test
    void theShorterOfChunkAgeAndLocalRetentionApplies() {
        assertThat(policy.dueInMs(new LocalRetention(5_000, -1), 1, 100)).isEqualTo(900);
        assertThat(policy.dueInMs(new LocalRetention(300, -1), 1, 100)).isEqualTo(200);
        assertThat(policy.dueInMs(new LocalRetention(300, -1), 1, 400)).isZero();
        assertThat(policy.dueInMs(new LocalRetention(-1, 50), 50, 100)).isEqualTo(900);
        assertThat(policy.dueInMs(new LocalRetention(-1, 50), 51, 100)).isZero();
    }

    @Test
    void theHeapLimitsConcurrentUploads() {
        assertThat(LongStream.of(128, 512, 8_192).mapToInt(mib -> policy.concurrency(mib << 20)))
                .containsExactly(2, 3, 8);
    }
}
