package io.raftmq.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.RandomPartitionLog.Entry;
import io.raftmq.broker.partition.format.EntryReader;
import io.raftmq.broker.partition.format.RecordType;
import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.client.wire.BatchIndex;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.store.GroupId;
import io.raftmq.store.StateBatch;
import io.raftmq.store.StateReader;
import io.raftmq.store.state.RocksGroupState;
import io.raftmq.store.state.RocksStateSnapshot;
import io.raftmq.store.state.StateHash;
import io.raftmq.store.state.StateHasher;
import io.raftmq.store.state.StateImport;
import io.raftmq.store.state.StateOptions;
import io.raftmq.store.state.StateStore;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The state check quarantines a replica whose stored bytes differ, so they must depend on the entries alone. Replicas replay
 * one log into RocksDB with different batches, restarts and snapshot installs, and compare hashes on the way. More seeds:
 * {@code -Draftmq.seeds=N}.
 */
class StateHashModelTest {
    private static final int SEEDS = Integer.getInteger("raftmq.seeds", 10);
    private static final int STEPS = 4_000;
    private static final byte[] END = {(byte) 0xff};

    @TempDir
    Path dir;

    @ParameterizedTest
    @MethodSource("seeds")
    void equalEntriesGiveEqualHashes(long seed) {
        Random random = new Random(seed);
        try (StateStore store = openStore()) {
            compareReplicas(store, new RandomPartitionLog(random, STEPS / 2, seed % 2 == 0), random);
        }
    }

    @Test
    void packedKeysAreFoundAfterASnapshotInstall() {
        int window = 65_536;
        TestPartition p = new TestPartition();
        p.machine = new PartitionMachine(PartitionLimits.DEFAULT, group -> p.settings, () -> FeatureLevel.PACKED_KEYS);
        p.machine.load(p.state);
        p.leader = p.machine.startLeading(++p.term);
        try (StateStore store = openStore()) {
            Replica source = new Replica(store, 0, new Random(1));
            Replica target = new Replica(store, 1, new Random(2));
            List<Long> expected = new ArrayList<>();
            // The first snapshot has a run. The second has a bucket and a run, which the target then turns into a
            // bucket.
            for (Replica replaying : List.of(source, source, target)) {
                long first = p.index + 1;
                p.produce(window - 10);
                expected.add(p.machine.endOffset() + 3);
                p.committed(p.leader.decideProduce(IndexedBatches.of(8, slot -> List.of("k" + slot)), p.now));
                replaying.apply(LongStream.rangeClosed(first, p.index)
                        .mapToObj(index -> new Entry(index, p.term, p.log.get(index)))
                        .toList());
                if (replaying == source) {
                    target.install(source);
                }
                assertThat(dump(target.state).keySet()).anyMatch(key -> key.startsWith("48"));
                assertThat(target.machine
                                .messages()
                                .find(BatchIndex.ofKey("k3"), 0, p.machine.endOffset(), 10)
                                .offsets())
                        .isEqualTo(expected);
            }
        }
    }

    private StateStore openStore() {
        return StateStore.open(
                new StateOptions(dir, 4 << 20, 4 << 20),
                (what, cause) -> {
                    throw new AssertionError(what, cause);
                },
                () -> {});
    }

    /** Without RocksDB, and so for many more entries: replay must not depend on anything that a restart forgets. */
    @Test
    void aRestartBeforeEachEntryChangesNoByte() throws Exception {
        Set<Integer> recordTypes = new TreeSet<>();
        for (int seed = 1; seed <= SEEDS; seed++) {
            RandomPartitionLog log = new RandomPartitionLog(new Random(seed), STEPS, seed % 2 == 0).sealed();
            TestState steadyState = new TestState();
            TestState restartedState = new TestState();
            PartitionMachine steady = new PartitionMachine(PartitionLimits.DEFAULT);
            steady.load(steadyState);
            for (Entry entry : log.entries) {
                addRecordTypes(entry, recordTypes);
                PartitionMachine restarted = new PartitionMachine(PartitionLimits.DEFAULT);
                restarted.load(restartedState);
                replay(entry, steady, steadyState);
                replay(entry, restarted, restartedState);
                if (!restartedState.hasSameBytesAs(steadyState)) {
                    assertThat(restartedState.dump())
                            .as("seed %s, entry %s", seed, entry.index())
                            .containsExactlyInAnyOrderEntriesOf(steadyState.dump());
                }
            }
            assertThat(steadyState.dump())
                    .as("seed %s: the leader's state", seed)
                    .isEqualTo(log.p.state.dump());
        }
        Set<Integer> allTypes = new TreeSet<>();
        for (Field type : RecordType.class.getDeclaredFields()) {
            if (!type.isSynthetic()) {
                type.setAccessible(true);
                allTypes.add(type.getInt(null));
            }
        }
        assertThat(recordTypes).as("the logs have records of every type").containsAll(allTypes);
    }

    private static void compareReplicas(StateStore store, RandomPartitionLog log, Random random) {
        Replica steady = new Replica(store, 0, random);
        Replica restarting = new Replica(store, 1, random);
        Replica installing = new Replica(store, 2, random);
        for (int from = 0; from < log.entries.size(); ) {
            int to = Math.min(log.entries.size(), from + 1 + random.nextInt(30));
            List<Entry> entries = log.entries.subList(from, to);
            steady.apply(entries);
            for (Entry entry : entries) {
                restarting.apply(List.of(entry));
                if (random.nextInt(3) == 0) {
                    restarting.restart();
                }
            }
            if (random.nextInt(20) == 0) {
                installing.install(steady);
            } else {
                int cut = random.nextInt(entries.size());
                installing.apply(entries.subList(0, cut));
                installing.apply(entries.subList(cut, entries.size()));
            }
            for (Replica other : List.of(restarting, installing)) {
                if (!other.hash().equals(steady.hash())) {
                    assertThat(dump(other.state)).containsExactlyInAnyOrderEntriesOf(dump(steady.state));
                    throw new AssertionError("equal states have different hashes");
                }
            }
            from = to;
        }
        assertThat(dump(steady.state)).as("the leader's state").isEqualTo(log.p.state.dump());
    }

    private static void replay(Entry entry, PartitionMachine machine, TestState state) {
        TestState.Batch batch = state.batch();
        machine.replay(entry.index(), entry.term(), entry.payload(), batch);
        batch.commit();
        machine.tellSettled();
    }

    private static void addRecordTypes(Entry entry, Set<Integer> types) {
        EntryReader reader = new EntryReader(entry.payload());
        while (reader.hasNext()) {
            reader.next();
            types.add(entry.payload().get(entry.payload().position() + reader.bodyPosition() - 1) & 0xff);
        }
    }

    private static Map<String, String> dump(StateReader state) {
        Map<String, String> dump = new TreeMap<>();
        HexFormat hex = HexFormat.of();
        state.scan(new byte[0], END, (key, value) -> dump.put(hex.formatHex(key), hex.formatHex(value)) == null);
        return dump;
    }

    private static final class Replica {
        private final StateStore store;
        private final GroupId id;
        private final RocksGroupState state;
        private final Random random;
        private PartitionMachine machine = new PartitionMachine(PartitionLimits.DEFAULT);

        Replica(StateStore store, int number, Random random) {
            this.store = store;
            this.id = new GroupId(1, number);
            this.state = store.group(id);
            this.random = random;
            machine.load(state);
        }

        void apply(List<Entry> entries) {
            if (entries.isEmpty()) {
                return;
            }
            Entry last = entries.get(entries.size() - 1);
            try (StateBatch batch = state.newBatch()) {
                entries.forEach(entry -> machine.replay(entry.index(), entry.term(), entry.payload(), batch));
                if (random.nextInt(4) == 0 || !batch.commitAtOnce(last.index(), last.term())) {
                    batch.commit(last.index(), last.term());
                }
            }
            machine.tellSettled();
        }

        void restart() {
            machine = new PartitionMachine(PartitionLimits.DEFAULT);
            machine.load(state);
        }

        void install(Replica source) {
            try (StateImport copy = store.beginImport(id)) {
                source.state.scan(new byte[0], END, (key, value) -> {
                    copy.put(key, value);
                    return true;
                });
                copy.commit(source.state.appliedIndex(), source.state.appliedTerm(), local -> {});
            }
            machine.load(state);
        }

        StateHash hash() {
            while (true) {
                try (RocksStateSnapshot snapshot = state.snapshot()) {
                    if (snapshot.appliedIndex() == state.appliedIndex()) {
                        StateHasher hasher = new StateHasher(snapshot);
                        StateHash hash = null;
                        for (int step = 1_024 << random.nextInt(8); hash == null; ) {
                            hash = hasher.step(step);
                        }
                        return hash;
                    }
                }
                store.flush(); // RocksDB stalled writes, so the snapshot lacks the gathered puts
            }
        }
    }

    static LongStream seeds() {
        long first = Long.getLong("chaos.seed", 1);
        return LongStream.range(first, first + 2);
    }
}
