package io.raftmq.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class MajorityTest {
    private static final Set<Integer> THREE = Set.of(1, 2, 3);

    private final Majority majority = new Majority();

    @Test
    void isLostAfterLastingSilenceAndBackAtOnce() {
        assertThat(isLostAfter(60_000, THREE, THREE, Set.of(2), 0)).isFalse();
        assertThat(majority.isLostWithout(node -> node == 1)).isTrue();
        assertThat(isLostAfter(2_900, THREE, THREE, Set.of(2, 3), 0)).isFalse();
        assertThat(majority.isNobodyLeftWithout(node -> node == 1)).isTrue();
        assertThat(isLostAfter(100, THREE, THREE, Set.of(2, 3), 0)).isTrue();
        assertThat(isLostAfter(100, THREE, THREE, Set.of(2), 0)).isFalse();
        assertThat(majority.isNobodyLeftWithout(node -> node == 1)).isFalse();
    }

    @Test
    void overloadDelaysTheLossButDoesNotUndoIt() {
        assertThat(isLostAfter(4_900, THREE, THREE, Set.of(2, 3), 2_000)).isFalse();
        assertThat(isLostAfter(100, THREE, THREE, Set.of(2, 3), 2_000)).isTrue();
        assertThat(isLostAfter(100, THREE, THREE, Set.of(2, 3), 8_000)).isTrue();
    }

    @Test
    void clientsStayWhereNoOtherSideIsLarger() {
        Set<Integer> five = Set.of(1, 2, 3, 4, 5);
        assertThat(isLostAfter(60_000, Set.of(), Set.of(), Set.of(), 0)).isFalse();
        assertThat(isLostAfter(60_000, Set.of(1), Set.of(1), Set.of(), 0)).isFalse();
        assertThat(isLostAfter(60_000, Set.of(1, 2), Set.of(1, 2), Set.of(2), 0))
                .isFalse();
        assertThat(isLostAfter(60_000, five, THREE, Set.of(2, 3), 0)).isFalse();
        assertThat(isLostAfter(60_000, five, THREE, Set.of(2, 3, 4), 0)).isTrue();
    }

    private boolean isLostAfter(int ms, Set<Integer> nodes, Set<Integer> voters, Set<Integer> silent, int slackMs) {
        for (int passed = 0; passed < ms; passed += Majority.CHECK_MS) {
            majority.check(nodes, voters, silent, slackMs);
        }
        return majority.isLostWithout(node -> false);
    }
}
