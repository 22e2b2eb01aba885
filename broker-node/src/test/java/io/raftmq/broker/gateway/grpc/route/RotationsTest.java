package io.raftmq.broker.gateway.grpc.route;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RotationsTest {
    @Test
    void aStandbySiteGetsNoQueueAndIsTriedLast() {
        Rotations rotations = new Rotations(4, node -> false, node -> node < 2);
        assertThat(rotations.forSends()).containsOnly(2, 3);
        assertThat(rotations.forReceives(8, 0)).containsOnly(2, 3);
        assertThat(rotations.forOneReceive(0)).containsOnly(2);
        assertThat(rotations.order(3)).containsExactly(3, 2, 0, 1);
        assertThat(rotations.order(0)).containsExactly(0, 1, 2, 3);
    }

    @Test
    void aStandbySiteIsUsedOnlyIfTheClientListsNoOther() {
        assertThat(new Rotations(4, node -> node >= 2, node -> node < 2).forSends())
                .containsOnly(2, 3);
        assertThat(new Rotations(2, node -> false, node -> true).forReceives(8, 0))
                .containsOnly(0, 1);
    }

    @Test
    void sendsAvoidTheNodeThatServesRoutesWhileARetryHasAnotherNode() {
        assertThat(new Rotations(3, node -> false).forSends()).containsExactly(1, 2, 1, 2);
        assertThat(new Rotations(3, node -> node == 1).forSends()).containsExactly(0, 2, 0, 2);
        assertThat(new Rotations(2, node -> node == 0).forSends()).containsExactly(1, 1, 1);
        assertThat(new Rotations(3, node -> true).forSends()).containsExactly(0, 0, 0);
    }

    @Test
    void aPushConsumerReceivesAtEveryAddressAndHasTheQueuesThatOlderNodesNeed() {
        Rotations rotations = new Rotations(3, node -> node == 1);
        assertThat(rotations.forReceives(1, Integer.MAX_VALUE)).containsExactlyInAnyOrder(0, 1, 2);
        assertThat(rotations.forReceives(20, -7)).hasSize(8).containsOnly(0, 1, 2);
    }

    @Test
    void aSingleQueueLeavesAFailedNode() {
        assertThat(new Rotations(3, node -> false).forOneReceive(0)).containsExactly(1);
        assertThat(new Rotations(3, node -> node == 1).forOneReceive(0)).containsExactly(2);
        assertThat(new Rotations(1, node -> false).forOneReceive(0)).containsExactly(0);
    }
}
