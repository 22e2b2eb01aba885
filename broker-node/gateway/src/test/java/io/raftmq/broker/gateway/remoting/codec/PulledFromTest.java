package io.raftmq.broker.gateway.remoting.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PulledFromTest {
    private static final PulledFrom PLACE = new PulledFrom(7, 3, 1L << 40);

    @Test
    void countsOnlyForTheGroupThatPulledTheMessage() {
        assertThat(PulledFrom.read(PLACE.asProperty("billing"), "billing")).contains(PLACE);
        assertThat(PulledFrom.read(PLACE.asProperty("audit"), "billing")).isEmpty();
    }

    @Test
    void aMalformedValueIsIgnored() {
        for (String value : List.of("", "7/-1/0/billing", "7/9999999999/0/billing")) {
            assertThat(PulledFrom.read(Map.of(PulledFrom.PROPERTY, value), "billing"))
                    .isEmpty();
        }
    }

    @Test
    void isNotStoredWithAMessageThatIsSentOn() {
        SentMessage sent = new SentMessage(0, new byte[1], PLACE.asProperty("billing"));
        assertThat(MessageFields.toDeliveredRecord(sent, 1, "host", 0).properties())
                .isEmpty();
    }
}
