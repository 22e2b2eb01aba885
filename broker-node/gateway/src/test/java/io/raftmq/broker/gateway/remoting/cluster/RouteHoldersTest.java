package io.raftmq.broker.gateway.remoting.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.gateway.remoting.cluster.RouteHolders.Verdict;
import io.raftmq.client.wire.proto.GatewayStatus;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node 1 stops, and the clients get their routes from node 2. */
class RouteHoldersTest {
    private static final Set<Integer> ALL = Set.of(1, 2, 3);
    private static final Set<Integer> OTHERS = Set.of(2, 3);

    private long now;
    private final RouteHolders stopping = new RouteHolders(1, Duration.ofSeconds(35), () -> now);
    private final RouteHolders peer = new RouteHolders(2, Duration.ofSeconds(35), () -> now);

    @Test
    void aNodeIsNamedUntilEveryClientHasPolledOrLeft() {
        assertThat(verdict(ALL)).isEqualTo(Verdict.UNKNOWN);
        peer.gave(7, "orders", ALL);
        peer.gave(8, "orders", ALL);
        now += 5_000;
        peer.gave(7, "orders", OTHERS);
        assertThat(verdict(OTHERS)).isEqualTo(Verdict.NAMED);
        peer.disconnected(8);
        assertThat(verdict(ALL)).as("the next route would name it").isEqualTo(Verdict.NAMED);
        assertThat(verdict(OTHERS)).isEqualTo(Verdict.NOT_NAMED);

        stopping.heard(3, GatewayStatus.getDefaultInstance());
        assertThat(verdict(OTHERS)).as("beside a node of 0.2.0").isEqualTo(Verdict.UNKNOWN);
    }

    @ParameterizedTest
    @CsvSource({"2, 32000", "4, 3000"})
    void theClientsOfAStoppedPeerGetTimeForTheirNextPoll(int polls, int waitMs) {
        stopping.gave(9, "orders", OTHERS);
        for (int poll = 0; poll < polls; poll++) {
            now += 1_000;
            peer.gave(7, "orders", ALL);
        }
        peer.close();
        peer.disconnected(7);
        assertThat(verdict(OTHERS)).isEqualTo(Verdict.NAMED);

        stopping.lost(2);
        now += waitMs;
        assertThat(stopping.verdict()).isEqualTo(Verdict.UNKNOWN);
        now++;
        assertThat(stopping.verdict()).isEqualTo(Verdict.NOT_NAMED);
    }

    private Verdict verdict(Set<Integer> serving) {
        GatewayStatus.Builder status = GatewayStatus.newBuilder().setRoutes(peer.report(serving));
        status.getClientsBuilder().setRun(22);
        stopping.heard(2, status.build());
        return stopping.verdict();
    }
}
