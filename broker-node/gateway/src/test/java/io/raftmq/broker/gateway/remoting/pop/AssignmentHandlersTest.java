package io.raftmq.broker.gateway.remoting.pop;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AssignmentHandlersTest {
    @Test
    void theBrokerDividesQueuesAsClientsDo() {
        assertThat(AssignmentHandlers.share("AVG", 8, 1, 3)).containsExactly(3, 4, 5);
        assertThat(AssignmentHandlers.share("AVG", 8, 2, 3)).containsExactly(6, 7);
        assertThat(AssignmentHandlers.share("AVG", 2, 2, 3)).isEmpty();
        assertThat(AssignmentHandlers.share("AVG", 2, -1, 3)).isEmpty();
        assertThat(AssignmentHandlers.share("AVG_BY_CIRCLE", 8, 1, 3)).containsExactly(1, 4, 7);
    }
}
