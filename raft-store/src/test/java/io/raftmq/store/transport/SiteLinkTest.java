package io.raftmq.store.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SiteLinkTest {
    private final EmbeddedChannel clock = new EmbeddedChannel();
    private final List<String> turns = new ArrayList<>();
    private long inFlight;
    private final SiteLink link = new SiteLink(clock.eventLoop(), () -> inFlight);

    @Test
    void aBacklogWaitsForTheWindowAndStarvesNoOtherPartition() {
        clock.freezeTime();
        Runnable quiet = () -> turns.add("quiet");
        link.requestTurn(this::sendBacklog);
        link.requestTurn(quiet);
        link.requestTurn(quiet);

        round();
        round();
        assertThat(turns).containsExactly("backlog");

        inFlight = 0;
        round();
        assertThat(turns).containsExactly("backlog", "quiet", "backlog");
    }

    private void sendBacklog() {
        turns.add("backlog");
        inFlight = SiteLink.WINDOW_BYTES;
        link.requestTurn(this::sendBacklog);
    }

    private void round() {
        clock.advanceTimeBy(SiteLink.ROUND_MILLIS, TimeUnit.MILLISECONDS);
        clock.runScheduledPendingTasks();
    }
}
