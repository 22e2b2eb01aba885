package io.raftmq.broker.request.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SweepTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final Sweep sweep = new Sweep(channel.eventLoop(), 500);
    private final List<Integer> checked = new ArrayList<>();

    @BeforeEach
    void freezeTime() {
        channel.freezeTime();
    }

    @Test
    void callsThatArriveAtDifferentTimesShareOneTimer() {
        for (int call = 0; call < 499; call++) {
            add(call);
            assertThat(advance(1)).isEmpty();
        }

        assertThat(advance(1)).hasSize(499).doesNotHaveDuplicates();
        assertThat(advance(499)).isEmpty();
        assertThat(advance(1)).hasSize(499);
    }

    @Test
    void removingACallLeavesTheOthers() {
        List<Sweep.Member> calls = List.of(add(0), add(1), add(2), add(3), add(4));
        for (int call : new int[] {0, 4, 0, 2}) {
            sweep.remove(calls.get(call));
        }

        assertThat(advance(500)).containsExactlyInAnyOrder(1, 3);
    }

    @Test
    void theTimerRunsOnlyWhileThereAreCalls() {
        sweep.remove(add(0));
        assertThat(advance(500)).isEmpty();
        assertThat(channel.runScheduledPendingTasks()).isEqualTo(-1);

        add(1);
        assertThat(advance(500)).containsExactly(1);
    }

    private Sweep.Member add(int number) {
        Sweep.Member call = new Sweep.Member() {
            @Override
            void check() {
                checked.add(number);
            }
        };
        sweep.add(call);
        return call;
    }

    private List<Integer> advance(int ms) {
        checked.clear();
        channel.advanceTimeBy(ms, TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();
        return checked;
    }
}
