package io.raftmq.broker.gateway.remoting.send;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.OffsetDateTime;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SendAttemptTest {
    /** The id was made 1,000 ms into a month. */
    @ParameterizedTest
    @CsvSource({
        "7F000001000118B4AAC2000003E80007, 2026-03-01T00:00:01.000Z, true",
        "7F000001000118B4AAC2000003E80007, 2026-03-01T00:00:01.001+05:45, true",
        "7F000001000118B4AAC2000003E80007, 2026-03-01T00:00:01.002+08:00, false",
        "7F000001000118B4AAC2000003E80007, 2026-03-01T00:00:00.999Z, false",
        "order-of-the-application, 2026-03-01T00:00:01.000Z, false",
        "7F01, 2026-03-01T00:00:01.000Z, false"
    })
    void onlyARequestAsOldAsItsIdNeedsNoSearch(String id, OffsetDateTime born, boolean fresh) {
        assertThat(SendAttempt.isFresh(id, born.toInstant().toEpochMilli())).isEqualTo(fresh);
    }
}
