package io.raftmq.broker.replica.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.metrics.TierCounters;
import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.store.GroupId;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class CleanupTest {
    private static final long DAY = 86_400_000;
    private static final long ROUND = 30_000;

    private final FakeArchive fake = new FakeArchive();
    private final CleanupStore store = new CleanupStore(fake, new TierCounters(), ROUND, new DeletionDelay(DAY));
    private int uploadsAsked;
    private PartitionCleanup cleanup = newLeader();

    private PartitionCleanup newLeader() {
        return new PartitionCleanup(fake, store, FakeArchive.OWN_PREFIX, index -> uploadsAsked++, fake.partition.now);
    }

    private boolean runAfter(long ms) throws Exception {
        fake.partition.now += ms;
        return cleanup.run(fake.partition.now);
    }

    private long deadRows() {
        return fake.partition.machine.archive().deadCount();
    }

    @Test
    void anExpiredChunkIsDeletedAfterTheDelayAndItsRowAfterThat() throws Exception {
        fake.archive();
        fake.archive(fake.upload(FakeArchive.FOREIGN));
        fake.expireAll();
        String live = fake.archive();
        runAfter(0);
        runAfter(DAY - 1);
        assertThat(fake.objects).hasSize(3);

        fake.refusesDeletes = true;
        assertThatThrownBy(() -> runAfter(1)).isInstanceOf(IOException.class);
        assertThat(deadRows()).isEqualTo(2);

        fake.refusesDeletes = false;
        runAfter(0);
        assertThat(fake.objects).containsOnlyKeys(live);
        assertThat(deadRows()).isZero();
    }

    @Test
    void aClockThatJumpsDoesNotShortenTheDelay() throws Exception {
        fake.upload(FakeArchive.OWN);
        fake.archive();
        fake.expireAll();
        long running = fake.partition.now;
        cleanup.run(running);

        fake.partition.now += 365 * DAY;
        cleanup.run(running + DAY - 1);
        assertThat(fake.objects).hasSize(2);
        cleanup.run(running + DAY);
        assertThat(fake.objects).isEmpty();
    }

    @Test
    void aBackupKeepsExpiredChunksAlsoOverALeaderChange() throws Exception {
        fake.archive();
        fake.expireAll();
        runAfter(0);
        fake.held = true;
        runAfter(DAY);
        fake.held = false;
        cleanup = newLeader();
        runAfter(ROUND);
        assertThat(fake.objects).hasSize(1);

        runAfter(ROUND);
        assertThat(fake.objects).isEmpty();
    }

    @Test
    void aLongBacklogOfDeletionsGoesInSteps() throws Exception {
        for (int i = 0; i <= CleanupStore.STEP; i++) {
            fake.archive();
        }
        fake.expireAll();
        runAfter(0);

        assertThat(runAfter(DAY)).isTrue();
        assertThat(runAfter(0)).isFalse();
        assertThat(fake.objects).isEmpty();
    }

    @Test
    void onlyOwnObjectsThatCanNeverBeCommittedAreOrphans() throws Exception {
        fake.upload(FakeArchive.OWN);
        String foreign = FakeArchive.key(fake.upload(FakeArchive.FOREIGN));
        String listed = fake.archive();
        String inFlight = FakeArchive.key(fake.upload(FakeArchive.OWN));
        String unrelated = FakeArchive.OWN_PREFIX + "notes.txt";
        List.of(listed + "-1.tmp", inFlight + "-2.tmp", unrelated).forEach(key -> fake.put(key, new byte[1]));

        runAfter(0);
        runAfter(DAY - 1);
        assertThat(fake.objects).hasSize(7);
        runAfter(1);

        assertThat(fake.objects).containsOnlyKeys(foreign, listed, inFlight, inFlight + "-2.tmp", unrelated);
    }

    @Test
    void aChunkThatIsCommittedDuringTheListingStays() throws Exception {
        Chunk chunk = fake.upload(FakeArchive.OWN);
        fake.afterListing = () -> fake.archive(chunk);

        runAfter(0);
        fake.afterListing = () -> {};
        runAfter(DAY);

        assertThat(fake.objects).containsOnlyKeys(FakeArchive.key(chunk));
    }

    @Test
    void aDeposedLeaderDeletesNothing() {
        fake.upload(FakeArchive.OWN);
        fake.archive();
        fake.expireAll();
        fake.deposed = true;

        assertThatThrownBy(() -> runAfter(0)).isInstanceOf(ArchiveLeader.Unavailable.class);
        assertThatThrownBy(() -> runAfter(DAY)).isInstanceOf(ArchiveLeader.Unavailable.class);
        assertThat(fake.objects).hasSize(2);
    }

    @Test
    void anInterruptedUploadIsRepeatedSoThatItsObjectCanGo() throws Exception {
        fake.upload(FakeArchive.OWN);
        runAfter(0);
        assertThat(uploadsAsked).isZero();
        runAfter(ROUND);
        assertThat(uploadsAsked).isOne();

        String repeated = fake.archive();
        runAfter(ROUND);
        runAfter(DAY);

        assertThat(fake.objects).containsOnlyKeys(repeated);
        assertThat(uploadsAsked).isOne();
    }

    @Test
    void listingsSlowDownToOneADay() throws Exception {
        for (int hour = 0; hour < 72; hour++) {
            runAfter(DAY / 24);
        }
        fake.listings = 0;
        for (int hour = 0; hour < 72; hour++) {
            runAfter(DAY / 24);
        }

        assertThat(fake.listings).isEqualTo(3);
    }

    @Test
    void aDeletedTopicIsFinishedOnlyLongAfterItsLastObject() throws Exception {
        Chunk chunk = fake.upload(FakeArchive.FOREIGN);
        String otherTopic = TierStore.key(new GroupId(70, 0), chunk);
        fake.put(otherTopic, new byte[1]);
        fake.put(TierStore.key(new GroupId(7, CleanupStore.STEP / 2), chunk) + "-1.tmp", new byte[1]);
        for (int i = 0; i < CleanupStore.STEP / 2; i++) {
            fake.archive();
        }
        TopicPurge purge = new TopicPurge(7, CleanupStore.STEP / 2 + 1, store, 0);
        assertThat(purge.run(0)).isEqualTo(TopicPurge.Progress.MORE);
        assertThat(purge.run(0)).isEqualTo(TopicPurge.Progress.WAITING);
        assertThat(fake.objects).containsOnlyKeys(otherTopic);
        assertThat(purge.run(ROUND)).isEqualTo(TopicPurge.Progress.WAITING);

        fake.upload(FakeArchive.OWN);
        fake.refusesDeletes = true;
        assertThatThrownBy(() -> purge.run(DAY)).isInstanceOf(IOException.class);
        fake.refusesDeletes = false;
        assertThat(purge.run(2 * DAY)).isEqualTo(TopicPurge.Progress.WAITING);
        assertThat(purge.run(3 * DAY)).isEqualTo(TopicPurge.Progress.WAITING);

        assertThat(purge.run(3 * DAY + TopicPurge.QUIET_MS)).isEqualTo(TopicPurge.Progress.FINISHED);
        assertThat(fake.objects).containsOnlyKeys(otherTopic);
    }
}
