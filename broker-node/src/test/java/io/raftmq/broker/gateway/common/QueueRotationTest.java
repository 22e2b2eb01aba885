package io.raftmq.broker.gateway.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.raftmq.store.GroupId;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Threads with one send in flight each, in simulated time, on a cluster whose commits take longer than a turn waits. */
class QueueRotationTest {
    private static final int COMMIT_MS = 25;
    private static final int PHASE_MS = 10_000;

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final EventLoop loop = channel.eventLoop();
    private final SendTurns turns = new SendTurns();
    private final Random random = new Random(1);
    private final int[] queued = new int[64];
    private final boolean[] active = new boolean[64];
    private IntUnaryOperator nextQueue;
    private int sends;
    private int batches;
    private long longestWaitMs;

    @ParameterizedTest
    @CsvSource({"32,8", "8,8", "32,4"})
    void threadsThatTakeTheQueuesInOrderEndUpInOneBatch(int threads, int queues) {
        run(threads, queues, queue -> (queue + 1) % queues);

        assertThat(sends / batches).isGreaterThanOrEqualTo(threads / 2);
    }

    @ParameterizedTest
    @CsvSource({"2,8", "4,8", "32,8", "32,16", "4,64", "32,64"})
    void mergingCostsThemNoThroughput(int threads, int queues) {
        run(threads, queues, queue -> (queue + 1) % queues);

        assertThat(sends).isGreaterThanOrEqualTo(threads * (PHASE_MS / (COMMIT_MS + SendTurns.MAX_WAIT_MS + 1)));
    }

    @ParameterizedTest
    @CsvSource({"4,8", "32,8", "32,64"})
    void threadsThatChooseByKeyKeepTheShortWait(int threads, int queues) {
        run(threads, queues, queue -> random.nextInt(queues));

        assertThat(longestWaitMs).isEqualTo(SendTurns.MAX_WAIT_MS);
    }

    /** Counts the second of two phases. */
    private void run(int threads, int queues, IntUnaryOperator choice) {
        nextQueue = choice;
        channel.freezeTime();
        random.ints(threads, 0, queues).forEach(this::send);
        for (int ms = -PHASE_MS; ms < PHASE_MS; ms++) {
            if (ms == 0) {
                sends = 0;
                batches = 0;
                longestWaitMs = 0;
            }
            channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
            channel.runScheduledPendingTasks();
            channel.runPendingTasks();
        }
    }

    private void send(int queue) {
        if (!active[queue]) {
            active[queue] = true;
            loop.execute(() -> askForTurn(queue));
        }
        queued[queue]++;
        turns.arrived(loop, new GroupId(1, queue));
    }

    private void askForTurn(int queue) {
        active[queue] = queued[queue] > 0;
        long asked = loop.ticker().nanoTime();
        if (active[queue]) {
            turns.take(loop, new GroupId(1, queue), () -> queued[queue], () -> commit(queue, asked));
        }
    }

    private CompletableFuture<?> commit(int queue, long askedNanos) {
        longestWaitMs = Math.max(
                longestWaitMs, TimeUnit.NANOSECONDS.toMillis(loop.ticker().nanoTime() - askedNanos));
        int size = queued[queue];
        queued[queue] = 0;
        CompletableFuture<Void> stored = new CompletableFuture<>();
        after(COMMIT_MS, () -> {
            sends += size;
            batches++;
            turns.acknowledging(loop, new GroupId(1, queue), size, TimeUnit.MILLISECONDS.toNanos(COMMIT_MS));
            loop.execute(() -> askForTurn(queue));
            stored.complete(null);
            for (int i = 0; i < size; i++) {
                after(1, () -> send(nextQueue.applyAsInt(queue)));
            }
        });
        return stored;
    }

    private void after(int ms, Runnable task) {
        var unused = loop.schedule(task, ms, TimeUnit.MILLISECONDS);
    }
}
