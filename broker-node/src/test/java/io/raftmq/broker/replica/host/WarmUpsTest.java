package io.raftmq.broker.replica.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.meta.placement.LeaderBalance.Transfer;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WarmUpsTest {
    private static final PeerAddress PEER = new PeerAddress("127.0.0.1", 9722, 0);
    private static final List<Transfer> DUE = IntStream.range(0, 60)
            .mapToObj(partition -> new Transfer(new GroupId(1, partition), PEER, 2))
            .toList();

    private long messages;
    private long nanos;
    private long registration = 1;
    private boolean mayLead = true;
    private WarmUps warmUps = new WarmUps(Duration.ofMinutes(1), () -> messages, 0);

    @Test
    void aRestartedNodeGetsOneRoundAtOnceAndTheRestEvenly() {
        restart(100);
        assertThat(allowedAfter(1, 100)).isEqualTo(10);
        assertThat(allowedAfter(20, 100)).isEqualTo(30);
        assertThat(allowedAfter(30, 100)).isEqualTo(60);
    }

    @Test
    void thePeriodBeginsWhenTheNodeMayLead() {
        restart(100);
        mayLead = false;
        allowedAfter(100, 100);
        mayLead = true;
        assertThat(allowedAfter(1, 100)).isEqualTo(10);
    }

    @Test
    void nothingWaitsWithoutTraffic() {
        restart(5);
        assertThat(allowedAfter(1, 5)).isEqualTo(60);
    }

    @Test
    void onlyALongLullEndsTheWait() {
        restart(100);
        allowedAfter(1, 100);
        assertThat(allowedAfter(5, 0)).isEqualTo(15);
        assertThat(allowedAfter(1, 0)).isEqualTo(60);
    }

    @Test
    void aLaterRebalanceDoesNotWait() {
        restart(100);
        allowedAfter(1, 100);
        assertThat(warmUps.delays(new Transfer(new GroupId(2, 0), PEER, 2), nanos))
                .isFalse();
    }

    @Test
    void aPeriodOfZeroTurnsItOff() {
        warmUps = new WarmUps(Duration.ZERO, () -> messages, 0);
        restart(100);
        assertThat(allowedAfter(1, 100)).isEqualTo(60);
    }

    private void restart(int rate) {
        assertThat(allowedAfter(2, rate)).as("before the restart").isEqualTo(60);
        registration++;
    }

    private long allowedAfter(int seconds, int rate) {
        for (int i = 0; i < seconds; i++) {
            nanos += 1_000_000_000;
            messages += rate;
            warmUps.update(Map.of(PEER, registration), peer -> mayLead, DUE, nanos);
        }
        return DUE.stream().filter(each -> !warmUps.delays(each, nanos)).count();
    }
}
