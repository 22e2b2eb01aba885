package io.raftmq.broker.gateway.remoting.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.raftmq.broker.gateway.remoting.codec.Command;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DepartureTest {
    private static final int SEND = 310;
    private static final int UNREGISTER = 35;

    @Test
    void aClientThatShutsDownStillWantsItsSends() {
        assertThat(hasMovedOn("JAVA", false, SEND, UNREGISTER)).isFalse();
        assertThat(hasMovedOn("GO", false, SEND)).isFalse();
    }

    @Test
    void aClientThatDisconnectsUnannouncedHasMovedOn() {
        assertThat(hasMovedOn("JAVA", false, SEND)).isTrue();
        assertThat(hasMovedOn("JAVA", false, UNREGISTER, SEND)).isTrue();
    }

    @Test
    void everyClientOfACutOffNodeHasMovedOn() {
        assertThat(hasMovedOn("JAVA", true, SEND, UNREGISTER)).isTrue();
        assertThat(hasMovedOn("GO", true, SEND)).isTrue();
    }

    private static boolean hasMovedOn(String language, boolean cutOff, int... requests) {
        EmbeddedChannel channel = new EmbeddedChannel();
        Departure departure = new Departure(channel);
        for (int code : requests) {
            Command request = new Command(code, false, language, Command.VERSION, 0, 0, null, Map.of(), new byte[0]);
            assertThat(departure.begin(request)).isNull();
        }
        assertThat(departure.hasMovedOn()).isFalse();
        channel.finishAndReleaseAll();
        departure.closed(cutOff);
        return departure.hasMovedOn();
    }
}
