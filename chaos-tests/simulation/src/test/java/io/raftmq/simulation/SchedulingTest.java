package io.raftmq.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class SchedulingTest {
    private final Host host = new Host("a");
    private int counter;

    @BeforeEach
    void needsVirtualTime() {
        assumeTrue(Simulation.isActive());
    }

    static <T> FutureTask<T> start(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task).start();
        return task;
    }

    static long millisSince(long nanos) {
        return (System.nanoTime() - nanos) / 1_000_000;
    }

    @Test
    void aSleepForADurationTakesVirtualTime() throws InterruptedException {
        long began = System.nanoTime();
        Thread.sleep(Duration.ofMillis(1_500).plusNanos(900_000));
        assertThat(System.nanoTime() - began).isBetween(1_500_900_000L, 1_501_000_000L);
    }

    @Test
    void everyKindOfWaitTakesExactlyItsTime() throws Exception {
        long began = System.nanoTime();
        Instant wall = Instant.now();
        Thread.sleep(10_000);
        assertThat(new CountDownLatch(1).await(20, TimeUnit.SECONDS)).isFalse();
        Thread.currentThread().join(30_000);
        synchronized (this) {
            wait(40_000);
        }
        assertThat(millisSince(began)).isEqualTo(100_000);
        assertThat(Duration.between(wall, Instant.now()).toMillis()).isEqualTo(100_000);
    }

    @Test
    void aMonitorExcludesOthersWhileItsOwnerSleepsAndIsReleasedByAnException() {
        List<FutureTask<Void>> tasks =
                Stream.generate(() -> start(this::incrementAndFail)).limit(5).toList();
        tasks.forEach(task -> assertThatThrownBy(task::get).hasCauseInstanceOf(IOException.class));
        assertThat(counter).isEqualTo(5);
    }

    private synchronized Void incrementAndFail() throws Exception {
        int read = counter;
        Thread.sleep(10);
        counter = read + 1;
        throw new IOException();
    }

    @Test
    void aWaitInsideOneOfTheJdksMonitorsDoesNotStopTheSimulation() throws Exception {
        Map<String, Integer> map = new ConcurrentHashMap<>();
        CompletableFuture<Integer> value = new CompletableFuture<Integer>().completeOnTimeout(7, 1, TimeUnit.SECONDS);
        Callable<Integer> lookup = () -> map.computeIfAbsent("key", key -> value.join() + counter++);
        long began = System.nanoTime();
        FutureTask<Integer> other = start(lookup);
        assertThat(List.of(lookup.call(), other.get())).containsOnly(7);
        assertThat(millisSince(began)).isBetween(999L, 1_001L);
    }

    @Test
    void anInterruptEndsAJoin() throws Exception {
        Thread test = Thread.currentThread();
        FutureTask<Void> join = new FutureTask<>(() -> {
            test.join();
            return null;
        });
        Thread joiner = new Thread(join);
        joiner.start();
        Thread.sleep(1);
        joiner.interrupt();
        assertThat(joiner.isInterrupted()).isTrue();
        assertThatThrownBy(join::get).hasCauseInstanceOf(InterruptedException.class);
        assertThat(joiner.isAlive()).isFalse();
    }

    @Test
    void aFreezeStopsOnlyItsHostAndEndsWithHealing() throws Exception {
        long began = System.nanoTime();
        host.freeze(Duration.ofSeconds(3));
        FutureTask<Long> frozen = host.call(() -> start(() -> millisSince(began)));
        assertThat(start(() -> millisSince(began)).get()).isZero();
        assertThat(frozen.get()).isEqualTo(3_000);

        host.freeze(Duration.ofHours(1));
        FutureTask<Long> healed = host.call(() -> start(() -> millisSince(began)));
        Thread.sleep(1_000);
        host.heal();
        assertThat(healed.get()).isEqualTo(4_000);
    }

    @Test
    void aHostHasItsOwnWallClockAndDisk(@TempDir Path directory) throws Exception {
        host.shiftClock(Duration.ofHours(8));
        assertThat(Duration.between(Instant.now(), host.call(Instant::now)).toSeconds())
                .isEqualTo(8 * 3_600);

        host.slowFsync(Duration.ofSeconds(2));
        Path file = Files.createFile(directory.resolve("file"));
        long began = System.nanoTime();
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            host.call(() -> {
                channel.force(true);
                return null;
            });
        }
        assertThat(millisSince(began)).isBetween(2_000L, 2_002L);
        assertThat(System.currentTimeMillis() - Files.getLastModifiedTime(file).toMillis())
                .isBetween(0L, 1L);

        Simulation.setDiskSpace(directory, 1_000, 10);
        assertThat(Files.getFileStore(file).getUsableSpace()).isEqualTo(10);
        assertThat(file.toFile().getTotalSpace()).isEqualTo(1_000);
    }
}
