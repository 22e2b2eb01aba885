package io.raftmq.broker.gateway.grpc.route;

import static io.raftmq.broker.gateway.grpc.route.AddressSets.State.DOWN;
import static io.raftmq.broker.gateway.grpc.route.AddressSets.State.HERE;
import static io.raftmq.broker.gateway.grpc.route.AddressSets.State.STANDBY;
import static io.raftmq.broker.gateway.grpc.route.AddressSets.State.UNKNOWN;
import static io.raftmq.broker.gateway.grpc.route.AddressSets.State.UP;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.gateway.grpc.route.AddressSets.State;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AddressSetsTest {
    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5, 9})
    void noSingleNodeCanHoldAClient(int nodes) {
        for (int index = 0; index < nodes; index++) {
            int node = index;
            List<State> states = new ArrayList<>(Collections.nCopies(nodes, UP));
            states.add(STANDBY);
            states.set(node, HERE);
            AddressSets healthy = new AddressSets(List.copyOf(states), Integer.MAX_VALUE);
            states.set(node, DOWN);
            AddressSets failed = new AddressSets(states, Integer.MAX_VALUE);

            assertThat(healthy.stable())
                    .hasSize(3)
                    .isEqualTo(healthy.live())
                    .isEqualTo(failed.stable())
                    .allMatch(set -> set.size() >= 2 && !set.contains(nodes));
            assertThat(healthy.elsewhere()).isNotEmpty().noneMatch(set -> set.contains(node));
            assertThat(failed.live()).isNotEmpty().allMatch(set -> set.size() >= 2 && !set.contains(node));
        }
    }

    @Test
    void theStandbySiteIsUsedOnlyIfTheClientListsNoOther() {
        assertThat(sets(STANDBY, HERE).live()).containsExactly(List.of(1));
        assertThat(sets(STANDBY, UP, DOWN).live()).containsExactly(List.of(1));
        assertThat(sets(STANDBY, DOWN, DOWN).live()).containsExactly(List.of(1, 2));
        assertThat(sets(STANDBY).live()).containsExactly(List.of(0));
    }

    @Test
    void noSetOfARouteHasOnlyAddressesThatMayLeadNowhere() {
        assertThat(sets(HERE, UNKNOWN, UNKNOWN).elsewhere()).containsExactly(List.of(0, 2), List.of(0, 1));
        assertThat(sets(UNKNOWN, UNKNOWN, UNKNOWN).live()).hasSize(3).allMatch(set -> set.size() == 3);
    }

    @Test
    void theLastNodeKeepsTheClientsOwnConnection() {
        assertThat(sets(DOWN, HERE).elsewhere()).containsExactly(List.of(0, 1));
    }

    private static AddressSets sets(State... states) {
        return new AddressSets(List.of(states), 0);
    }
}
