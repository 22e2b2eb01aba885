package io.raftmq.rocketmq.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.chaos.release.ReleaseBuild;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.grpc.Fixture;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Drains backlogs through each protocol from a node of the last release and a node of this build in turn, with the same clients. */
@Tag("realtime")
class ConsumptionBenchmark {
    private static final int ROUNDS = Integer.getInteger("delivery.rounds", 5);
    private static final int BATCH = 100;
    private static final Map<Library, Integer> BACKLOG =
            Map.of(Library.NATIVE, 400_000, Library.CLASSIC, 80_000, Library.GRPC, 8_000, Library.HTTP, 400);

    @Test
    @Timeout(3_600)
    void compare() throws Exception {
        try (Broker old = Broker.startRelease(ReleaseBuild.root().resolve("deploy"), "bench-release", 1);
                Broker now = Broker.startProcesses("bench", 1);
                Site release = new Site(old);
                Site current = new Site(now)) {
            for (Library library : Library.protocols()) {
                warmUp(release, library);
                warmUp(current, library);
                List<Double> ratios = new ArrayList<>();
                for (int round = 0; round < ROUNDS; round++) {
                    boolean releaseFirst = round % 2 == 0;
                    double first = drain(releaseFirst ? release : current, library);
                    double second = drain(releaseFirst ? current : release, library);
                    ratios.add(releaseFirst ? second / first : first / second);
                }
                Collections.sort(ratios);
                System.out.printf(
                        "%s: %.2f times the throughput of %s (median; %.2f to %.2f)%n",
                        library, ratios.get(ROUNDS / 2), ReleaseBuild.VERSION, ratios.get(0), ratios.get(ROUNDS - 1));
            }
        }
    }

    /** Also gives the group a position, so that it reads later backlogs whatever its default start. */
    private static void warmUp(Site site, Library library) throws Exception {
        site.createTopic(library.name());
        AtomicLong received = new AtomicLong();
        try (AutoCloseable consumer = start(site, library, body -> received.incrementAndGet() > 0)) {
            fill(site, library);
            Fixture.await("the warm-up", () -> received.get() >= BACKLOG.get(library));
        }
    }

    /** Messages per second, from the first delivery to the last. */
    private static double drain(Site site, Library library) throws Exception {
        fill(site, library);
        CountDownLatch remaining = new CountDownLatch(BACKLOG.get(library));
        AtomicLong began = new AtomicLong();
        try (AutoCloseable consumer = start(site, library, body -> {
            if (began.get() == 0) {
                began.set(System.nanoTime());
            }
            remaining.countDown();
            return true;
        })) {
            assertThat(remaining.await(2, TimeUnit.MINUTES)).as("drained").isTrue();
            return BACKLOG.get(library) * 1e9 / (System.nanoTime() - began.get());
        }
    }

    private static AutoCloseable start(Site site, Library library, Predicate<String> listener) throws Exception {
        Site.Group group = new Site.Group(library.name(), 1);
        return library.start(site, new Member(group, Map.of(library.name(), "paid"), Site.name("client"), listener));
    }

    private static void fill(Site site, Library library) {
        List<CompletableFuture<?>> sends = new ArrayList<>();
        try (Producer producer = site.nativeClient().producer()) {
            for (int batch = 0; batch < BACKLOG.get(library) / BATCH; batch++) {
                Message message = Message.builder(library.name())
                        .partition(batch % 2)
                        .tag("paid")
                        .body("x".repeat(100))
                        .build();
                sends.add(producer.sendAsync(Collections.nCopies(BATCH, message)));
            }
            sends.forEach(CompletableFuture::join);
        }
    }
}
