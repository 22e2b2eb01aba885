package io.raftmq.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.proto.Failure;
import io.raftmq.client.wire.proto.ForwardRequest;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ForwardExpiryTest {
    private final ForwardExpiry expiry = new ForwardExpiry();
    private long now = 1_000_000_000;

    @ParameterizedTest
    @ValueSource(longs = {-86_400_000, 86_400_000})
    void oneRefusalAlignsTheClocks(long skewMs) {
        assertThat(forward(1, skewMs)).isFalse();
        assertThat(forward(1, skewMs)).isTrue();
        assertThat(forward(1_500, skewMs)).isFalse();
    }

    @Test
    void aSlowLinkMakesProgress() {
        assertThat(IntStream.range(0, 5).mapToObj(attempt -> forward(3_000, 0)))
                .containsExactly(false, false, false, true, true);
    }

    @Test
    void forwardsOfOlderNodesDoNotExpire() {
        assertThat(ForwardExpiry.refusal(ForwardRequest.getDefaultInstance(), now))
                .isNull();
    }

    private boolean forward(long eachWayMs, long skewMs) {
        ForwardRequest request = expiry.stamp(ForwardRequest.newBuilder(), now);
        Failure refusal = ForwardExpiry.refusal(request, now + eachWayMs + skewMs);
        now += 2 * eachWayMs;
        if (refusal == null) {
            expiry.served(request, now);
        } else {
            expiry.failed(request, refusal, now);
        }
        return refusal == null;
    }
}
