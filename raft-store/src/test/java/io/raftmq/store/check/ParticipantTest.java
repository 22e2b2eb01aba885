package io.raftmq.store.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.StateBatch;
import io.raftmq.store.check.CheckRequest.Step;
import io.raftmq.store.state.StateHash;
import io.raftmq.store.state.StateOptions;
import io.raftmq.store.state.StateStore;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One node's side of a check, on a real RocksDB. */
class ParticipantTest {
    private static final long CHECK = 7;
    private static final long BYTES_PER_SECOND = 2 << 20;
    private static final StateHash OTHER = new StateHash(1, 2);

    private final CheckCounters counters = new CheckCounters();
    private final HashWorker worker = new HashWorker("hash", BYTES_PER_SECOND, counters);
    private final List<GroupId> quarantined = new CopyOnWriteArrayList<>();
    private Participant participant = new Participant(this::replica, worker, counters, Duration.ofHours(1));
    private StateStore store;

    @BeforeEach
    void open(@TempDir Path dir) {
        store = StateStore.open(
                new StateOptions(dir, 4 << 20, 16 << 20),
                (what, cause) -> {
                    throw new AssertionError(what, cause);
                },
                () -> {});
    }

    @AfterEach
    void close() {
        participant.close();
        worker.close();
        store.close();
    }

    /** The expected hash is {@code sha256sum} of the documented input. */
    @Test
    void theFormatsArePinned() {
        write(0, 5, 2, "k", "v");
        assertThat(hash(0, 5)).hasToString("243c8c99e42e3aff83bcc5d37b6e92eb");
        CheckRequest request = new CheckRequest(Step.MISMATCH, new GroupId(1, 2), 3, 4, 5, new StateHash(6, 7));
        byte[] bytes = HexFormat.of()
                .parseHex("0104" + "0000000000000001" + "00000002" + "00000003" + "0000000000000004"
                        + "0000000000000005" + "01" + "0000000000000006" + "0000000000000007");
        assertThat(request.encode()).isEqualTo(bytes);
        assertThat(CheckRequest.decode(bytes)).isEqualTo(request);
        CheckReply reply = new CheckReply(1, 2, new StateHash(3, 4));
        assertThat(HexFormat.of().formatHex(reply.encode()))
                .isEqualTo("0000000000000001" + "0000000000000002" + "01" + "0000000000000003" + "0000000000000004");
        assertThat(CheckReply.decode(reply.encode())).isEqualTo(reply);
        bytes[0] = 2;
        assertThatIllegalArgumentException().isThrownBy(() -> CheckRequest.decode(bytes));
        assertThatIllegalArgumentException().isThrownBy(() -> CheckRequest.decode(new byte[0]));
    }

    @Test
    void theHashCoversKeysValuesTheirBoundaryAndTheTerm() {
        write(0, 5, 2, "ab", "c");
        write(1, 5, 2, "a", "bc");
        write(2, 5, 2, "ab", "d");
        write(3, 5, 3, "ab", "c");
        write(4, 5, 2, "ab", "c");
        assertThat(Stream.of(0, 1, 2, 3).map(partition -> hash(partition, 5))).doesNotHaveDuplicates();
        assertThat(hash(4, 5)).isEqualTo(hash(0, 5));
    }

    @Test
    void laterWritesDoNotReachTheHashAndAnotherIndexIsNotHashed() {
        write(0, 5, 1, "k", "v");
        write(1, 5, 1, "k", "v");
        ask(Step.BEGIN, 0, 0, null);
        write(0, 6, 1, "k", "later");
        assertThat(ask(Step.HASH, 0, 6, null)).isEqualTo(new CheckReply(5, 0, null));
        assertThat(awaitHash(0, 5)).isEqualTo(hash(1, 5));
    }

    @Test
    void onlyAVerdictOnTheSameCheckWithAnotherMajorityQuarantines() {
        write(0, 5, 1, "k", "v");
        ask(Step.BEGIN, 0, 0, null);
        ask(Step.MISMATCH, 0, 0, OTHER); // it has no hash
        ask(Step.MISMATCH, 0, 0, hash(0, 5));
        hash(0, 5);
        ask(Step.MISMATCH, 0, 0, null);
        hash(0, 5);
        participant.answer(new CheckRequest(Step.MISMATCH, group(0), 0, CHECK + 1, 0, OTHER));
        assertThat(quarantined).isEmpty();

        ask(Step.MISMATCH, 0, 0, OTHER);
        ask(Step.MISMATCH, 0, 0, OTHER); // a retry
        assertThat(quarantined).containsExactly(group(0));
        assertThat(counters.mismatches()).isEqualTo(3);
    }

    @Test
    void anotherIncarnationDoesNotAnswerForTheVoter() {
        assertThat(participant.answer(new CheckRequest(Step.BEGIN, group(0), 1, CHECK, 0, null)))
                .isEqualTo(CheckReply.ABSENT);
    }

    @Test
    void snapshotsAreBounded() {
        beginMost();
        assertThat(ask(Step.BEGIN, Participant.MAX_CAPTURES, 0, null).isAbsent())
                .isTrue();
        ask(Step.ABORT, 0, 0, null);
        assertThat(ask(Step.BEGIN, Participant.MAX_CAPTURES, 0, null).isAbsent())
                .isFalse();
    }

    @Test
    void snapshotsOfSilentLeadersAreReleased() {
        participant = new Participant(this::replica, worker, counters, Duration.ofMillis(200));
        beginMost();
        await(() -> !ask(Step.BEGIN, Participant.MAX_CAPTURES, 0, null).isAbsent());
    }

    @Test
    void hashingIsRateLimited() {
        for (int i = 1; i <= 20; i++) {
            write(0, i, 1, "k" + i, "v".repeat(32 << 10));
        }
        long began = System.nanoTime();
        hash(0, 20);
        assertThat(counters.hashedBytes()).isGreaterThan(640 << 10);
        assertThat(Duration.ofNanos(System.nanoTime() - began))
                .as("the pauses after the first 512 KiB; load only lengthens them")
                .isGreaterThan(Duration.ofMillis(240));
    }

    private void beginMost() {
        for (int partition = 0; partition < Participant.MAX_CAPTURES; partition++) {
            assertThat(ask(Step.BEGIN, partition, 0, null).isAbsent()).isFalse();
        }
    }

    private StateHash hash(int partition, long index) {
        ask(Step.BEGIN, partition, 0, null);
        return awaitHash(partition, index);
    }

    private StateHash awaitHash(int partition, long index) {
        await(() -> ask(Step.HASH, partition, index, null).hash() != null);
        return Objects.requireNonNull(ask(Step.HASH, partition, index, null).hash());
    }

    private CheckReply ask(Step step, int partition, long index, @Nullable StateHash majority) {
        return participant.answer(new CheckRequest(step, group(partition), 0, CHECK, index, majority));
    }

    private void write(int partition, long index, long term, String key, String value) {
        try (StateBatch batch = store.group(group(partition)).newBatch()) {
            batch.put(key.getBytes(StandardCharsets.UTF_8), value.getBytes(StandardCharsets.UTF_8));
            batch.commit(index, term);
        }
    }

    private static GroupId group(int partition) {
        return new GroupId(1, partition);
    }

    private static void await(BooleanSupplier condition) {
        long began = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(Duration.ofMinutes(1));
            LockSupport.parkNanos(1_000_000);
        }
    }

    private CheckedReplica replica(GroupId id) {
        return (CheckedReplica) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {CheckedReplica.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "id" -> id;
                    case "self" -> new PeerAddress("127.0.0.1", 1, 0);
                    case "inAction" -> true;
                    case "stateSnapshot" -> store.group(id).snapshot();
                    case "atEmptyEntries" -> null;
                    case "quarantineDiverged" -> quarantined.add(id);
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }
}
