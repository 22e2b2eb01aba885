package io.raftmq.broker.gateway.grpc.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.gateway.grpc.codec.StatusException;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class SignatureTest {
    private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");
    private static final String DATE = "20260102T030405Z";

    /** Python's client signs even without credentials. */
    @Test
    void anEmptyAccessKeyIsAnonymous() {
        assertThat(Signature.parse("MQv2-HMAC-SHA1 Credential=, SignedHeaders=x-mq-date-time, Signature=00", DATE, NOW))
                .isNull();
    }

    @Test
    void aMalformedHeaderIsNotAnonymous() {
        String valid = "MQv2-HMAC-SHA1 Credential=a, SignedHeaders=x-mq-date-time, Signature=00";

        assertThat(Signature.parse(valid, DATE, NOW).user()).isEqualTo("a");
        assertThatThrownBy(() -> Signature.parse("Bearer a", DATE, NOW)).isInstanceOf(StatusException.class);
        assertThatThrownBy(() -> Signature.parse(valid, null, NOW)).isInstanceOf(StatusException.class);
        assertThatThrownBy(() -> Signature.parse(valid, "noon", NOW)).hasMessageContaining("is not a time");
    }
}
