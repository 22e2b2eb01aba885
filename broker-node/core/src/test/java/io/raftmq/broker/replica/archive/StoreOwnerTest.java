package io.raftmq.broker.replica.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.replica.archive.StoreOwner.State;
import io.raftmq.client.objectstore.ObjectStore;
import io.raftmq.client.wire.proto.StampTierRequest;
import io.raftmq.meta.model.Cluster;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.TierClaim;
import io.raftmq.meta.record.ClusterValues;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.meta.state.TierClaimRules;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Clusters and their copies share a marker in memory. */
class StoreOwnerTest {
    private final Marker store = new Marker("a\n");
    private final Group production = new Group(MetadataImage.EMPTY
            .cluster()
            .withId("a")
            .withTierMarker("marker/m")
            .withFeatureLevel(FeatureLevel.STORE_OWNER));
    private final StoreOwner leader = production.start();

    @BeforeEach
    void stamp() throws IOException {
        rounds(1, store, leader);
    }

    @Test
    void aFreshCopyLeavesTheStoreToARunningOriginal() throws IOException {
        StoreOwner copy = production.copy().start();
        rounds(2, store, copy);
        assertThat(copy.mayDelete()).isFalse();
        rounds(1, store, leader);
        rounds(9, store, copy);
        assertOwner(leader, copy);
    }

    @Test
    void anOriginalThatWasDownNoticesTheCopyAndClaimsTheStoreBack() throws IOException {
        StoreOwner copy = production.copy().start();
        rounds(5, store, copy);
        StoreOwner restarted = production.start();
        rounds(9, store, restarted);
        assertOwner(copy, restarted);

        restarted.claim(store);
        rounds(9, store, copy);
        assertOwner(restarted, copy);
    }

    @Test
    void aHigherCounterFromAnotherStoreGivesNoRight() throws IOException {
        Group staging = production.copy();
        rounds(20, new Marker(store.text), staging.start());
        rounds(1, store, leader);
        StoreOwner misconfigured = staging.start();
        rounds(9, store, misconfigured);
        assertOwner(leader, misconfigured);
    }

    @Test
    void aCopyOfTheStoreIsOutdatedUntilItIsCopiedAgain() throws IOException {
        Marker moved = new Marker(store.text);
        rounds(1, store, leader);
        StoreOwner restarted = production.start();
        rounds(9, moved, restarted);
        assertThat(restarted.state()).isEqualTo(State.STALE);

        moved.text = store.text;
        rounds(1, moved, restarted);
        assertThat(restarted.mayDelete()).isTrue();
        assertThat(leader.check(store)).isEqualTo(State.STALE);
    }

    @Test
    void aMarkerThatWasCreatedByHandIsAdopted() throws IOException {
        StoreOwner restarted = production.start();
        rounds(3, new Marker("a\r\n"), restarted);
        assertThat(restarted.mayDelete()).isTrue();
    }

    @Test
    void failedAmbiguousAndLateWritesUnderChangingLeadersRaiseNoAlarm() throws IOException {
        String first = store.text;
        store.fails = true;
        for (int i = 0; i < 50; i++) {
            store.drops = i < 40;
            assertThatThrownBy(() -> rounds(3, store, production.start())).hasMessage("no response");
            assertThat(production.start().check(store)).isEqualTo(State.OWNED);
        }
        store.fails = false;
        rounds(1, store, leader);
        store.text = first;
        assertThat(leader.check(store)).isEqualTo(State.OWNED);
        rounds(1, store, leader);
        assertThat(production.start().check(store)).isEqualTo(State.OWNED);
    }

    @Test
    void aFollowerWithOldMetadataAsksBeforeItRaisesAnAlarm() throws IOException {
        Group lagging = production.copy();
        rounds(1, store, leader);
        StoreOwner follower = lagging.start();
        lagging.source = null;
        assertThat(follower.check(store)).isEqualTo(State.UNKNOWN);
        lagging.source = production;
        assertThat(follower.check(store)).isEqualTo(State.OWNED);
    }

    @Test
    void aRecoveryOfALaggingSurvivorTakesOverFromASilentCluster() throws IOException {
        StoreOwner recovered = production.recover().start();
        rounds(3, store, leader);
        rounds(2, store, recovered);
        assertThat(recovered.state()).isEqualTo(State.INHERITED);
        rounds(1, store, recovered);
        assertOwner(recovered, leader);
    }

    @Test
    void aRehearsedRecoveryNeverTakesOverOnceItHasSeenTheOriginalRun() throws IOException {
        Group rehearsal = production.recover();
        rounds(3, store, rehearsal.start(), leader);
        StoreOwner restarted = rehearsal.start();
        rounds(9, store, restarted);
        assertOwner(leader, restarted);
    }

    @Test
    void aLaggingReplicaOfTheStoreServesAStandbyAndItsPromotion() throws IOException {
        Marker replica = new Marker(store.text);
        rounds(3, store, leader);
        Group standby = production.copy();
        standby.standby = true;
        assertThat(standby.start().check(replica)).isEqualTo(State.OWNED);

        StoreOwner promoted = standby.recover().start();
        assertThat(promoted.check(replica)).isEqualTo(State.OWNED);
        rounds(3, replica, promoted);
        assertThat(promoted.mayDelete()).isTrue();
    }

    @Test
    void belowItsFeatureLevelAClusterWritesNoStampButRespectsOne() throws IOException {
        StoreOwner old =
                new Group(production.cluster.withFeatureLevel(FeatureLevel.TIER).withTierClaim(TierClaim.NONE)).start();
        Marker plain = new Marker("a\n");
        rounds(5, plain, old);
        assertThat(plain.text).isEqualTo("a\n");
        assertThat(old.mayDelete()).isTrue();
        assertOwner(leader, old);
    }

    private void assertOwner(StoreOwner owner, StoreOwner other) throws IOException {
        assertThat(List.of(owner.check(store), other.check(store))).containsExactly(State.OWNED, State.FOREIGN);
        assertThat(List.of(owner.mayDelete(), other.mayDelete())).containsExactly(true, false);
    }

    private static void rounds(int count, Marker in, StoreOwner... nodes) throws IOException {
        for (int i = 0; i < count; i++) {
            for (StoreOwner node : nodes) {
                node.renew(in);
            }
        }
    }

    private static final class Group implements StoreOwner.Metadata {
        Cluster cluster;
        Group source = this;
        boolean standby;

        Group(Cluster cluster) {
            this.cluster = cluster;
        }

        Group copy() {
            return new Group(ClusterValues.from(ClusterValues.of(cluster), FeatureLevel.SUPPORTED));
        }

        Group recover() {
            return new Group(cluster.retiringId().withId("recovered"));
        }

        StoreOwner start() {
            return new StoreOwner(new StoreMarker(this::image, null), this);
        }

        @Override
        public MetadataImage image() {
            return TierStoreTest.imageOf(cluster);
        }

        @Override
        public MetadataImage upToDate() throws OwnershipException {
            if (source == null) {
                throw new OwnershipException("no leader", null);
            }
            return source.image();
        }

        @Override
        public long commit(StampTierRequest request) {
            cluster = cluster.withTierClaim(TierClaimRules.next(cluster.tierClaim(), cluster.id(), request));
            return cluster.tierClaim().latest().counter();
        }

        @Override
        public boolean isLeader() {
            return true;
        }

        @Override
        public boolean isStandby() {
            return standby;
        }
    }

    private static final class Marker implements ObjectStore {
        String text;
        boolean drops;
        boolean fails;

        Marker(String text) {
            this.text = text;
        }

        @Override
        public void put(String key, byte[] content) throws IOException {
            text = drops ? text : new String(content, UTF_8);
            if (fails) {
                throw new IOException("no response");
            }
        }

        @Override
        public byte[] get(String key, long offset, int limit) {
            return text.getBytes(UTF_8);
        }

        @Override
        public NavigableMap<String, Long> list(String prefix) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void delete(String key) {
            throw new UnsupportedOperationException();
        }
    }
}
