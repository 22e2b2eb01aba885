package io.raftmq.rocketmq.delivery;

import static org.junit.jupiter.api.Assertions.assertAll;

import io.raftmq.rocketmq.Broker;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** An {@link Application} for each client library, on three nodes whose leaders are killed. */
@Isolated
class ApplicationLifeTest {
    private static final int KILLS = 2;
    private static final int DOWNTIME_MS = 3_000;

    private final long seed = Long.getLong("chaos.seed", 1);
    private final Random random = new Random(seed);

    /** No consumer starts while a node is down: the classic client's start() returns even if no node has heard of it. */
    private final ReadWriteLock allNodesUp = new ReentrantReadWriteLock();

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void everyWantedMessageIsProcessedOrRightlyDeadLetteredAndTheLedgerAgrees() throws Exception {
        List<Library> libraries = new ArrayList<>(Library.protocols());
        Collections.shuffle(libraries, random);
        Semaphore events = new Semaphore(0);
        List<FutureTask<?>> lives = new ArrayList<>();
        try (Broker broker = Site.startRaftMq("life", 3);
                Site site = new Site(broker)) {
            int metadataLeader = site.nativeClient().admin().describeCluster().metaLeader();
            for (int i = 0; i < libraries.size(); i++) {
                Application application = new Application(
                        site,
                        libraries.get(i),
                        libraries.get((i + 1) % libraries.size()),
                        random.nextLong(),
                        allNodesUp.readLock());
                lives.add(new FutureTask<>(() -> {
                    try (application) {
                        application.live(events::release);
                    }
                    return null;
                }));
            }
            lives.forEach(life -> new Thread(life).start());

            int kills = 0;
            int eventsPerKill = 5 + random.nextInt(8);
            while (kills < KILLS && !lives.stream().allMatch(FutureTask::isDone)) {
                if (events.tryAcquire(eventsPerKill, 1, TimeUnit.SECONDS)) {
                    restart(broker, (metadataLeader - 1 + kills++) % 3 + 1);
                }
            }
            assertAll("seed " + seed, lives.stream().map(life -> life::get));
        }
    }

    private void restart(Broker broker, int node) throws InterruptedException {
        allNodesUp.writeLock().lock();
        try {
            System.out.println(Instant.now() + " killing node " + node);
            broker.kill(node);
            Thread.sleep(DOWNTIME_MS);
            broker.restart(node);
        } finally {
            allNodesUp.writeLock().unlock();
        }
    }
}
