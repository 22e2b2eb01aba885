package io.raftmq.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.raftmq.broker.partition.decide.PartitionLeader;
import io.raftmq.broker.partition.format.EntryReader;
import io.raftmq.broker.partition.model.CheckedBatch;
import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.broker.partition.model.broadcast.MemberOffset;
import io.raftmq.broker.partition.model.claim.ClaimRules.Verdict;
import io.raftmq.broker.partition.model.deadletter.DeadLetter;
import io.raftmq.broker.partition.model.deadletter.DeadReason;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.group.SharedProgress;
import io.raftmq.broker.partition.model.held.Body;
import io.raftmq.broker.partition.model.held.HeldAccess;
import io.raftmq.broker.partition.model.story.RedeliveryId;
import io.raftmq.broker.partition.model.transaction.CheckSchedule;
import io.raftmq.broker.partition.model.transaction.OpenTransaction;
import io.raftmq.broker.partition.model.transaction.TransactionLimits;
import io.raftmq.broker.partition.query.PendingTimer;
import io.raftmq.broker.partition.query.ProducerProgress;
import io.raftmq.broker.partition.result.Received;
import io.raftmq.broker.partition.state.Checkpoints;
import io.raftmq.broker.partition.state.StateLoader;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.BatchIndex;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.MessageTraits;
import io.raftmq.client.wire.RecordBatchBuilder;
import io.raftmq.client.wire.proto.AcquireRequest;
import io.raftmq.client.wire.proto.ChangeInvisibleRequest;
import io.raftmq.client.wire.proto.ClaimAction;
import io.raftmq.client.wire.proto.ClaimRequest;
import io.raftmq.client.wire.proto.CommitOffsetRequest;
import io.raftmq.client.wire.proto.EndTransactionRequest;
import io.raftmq.client.wire.proto.SettleClaimRequest;
import io.raftmq.client.wire.proto.TransactionDecision;
import io.raftmq.client.wire.proto.TransactionEnd;
import io.raftmq.client.wire.proto.TransactionTerms;
import io.raftmq.meta.record.FeatureLevel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Samples for the release fixtures: a partition's log, and the state that replaying it leaves, with keys of every kind. A later
 * leader may decide differently, but a later replica must replay the same log to the same bytes.
 */
public final class PartitionStateSamples {
    /** The first byte of each kind of key; see {@link io.raftmq.broker.partition.format.StateKeys}. */
    private static final String KINDS =
            "01 02 03 04 05 06 10 11 12 13 14 15 18 19 1a 20 21 28 29 2a 2b 30 31 38 39 3a 3b 3c 3d 40 41 42 43 44 45 46 47";

    private static final long START = 1_700_000_000_000L;
    private static final long FAR = START + 86_400_000;
    private static final String ENTRY = "entry.";
    private static final String STATE = "state.";

    private final TestPartition p =
            new TestPartition(PartitionLimits.DEFAULT.with(new TransactionLimits(1_000, 10, 10, 1_000, 10, 0)));

    private PartitionStateSamples() {
        p.now = START;
        p.featureLevel = FeatureLevel.KEY_GENERATIONS - 1;
    }

    public static Map<String, byte[]> write() {
        PartitionStateSamples history = new PartitionStateSamples();
        history.sharedGroup();
        history.otherGroups();
        history.transactions();
        history.timers();
        history.claimsAndKeys();
        return samples(history.p);
    }

    static Map<String, byte[]> samples(TestPartition partition) {
        Map<String, byte[]> samples = new TreeMap<>();
        partition.log.forEach((index, payload) -> {
            byte[] bytes = new byte[payload.remaining()];
            payload.duplicate().get(bytes);
            samples.put(ENTRY + "%03d".formatted(index), bytes);
        });
        partition
                .state
                .dump()
                .forEach((key, value) -> samples.put(STATE + key, HexFormat.of().parseHex(value)));
        return samples;
    }

    /** Leaves a message each acknowledged, waiting for a retry, dead-lettered, resent, leased and redelivered. */
    private void sharedGroup() {
        p.committed(p.leader.decideProduce(TestBatches.of(7, 0, 0, 6), p.now));
        Received received = p.committed(
                p.leader.decideReceive(p.receiveRequest(5).setMember("m1").build(), p.now));
        long lease = received.leases().get(0).leaseId();
        p.ack(0, 1, lease);
        p.change(1, 1, lease, 600_000, true);
        ChangeInvisibleRequest reject = ChangeInvisibleRequest.newBuilder()
                .setGroup(TestPartition.GROUP)
                .addRuns(TestPartition.run(2, 2, lease))
                .setFailed(true)
                .setReject(true)
                .setNote("no stock")
                .build();
        p.committed(p.leader.decideChangeInvisible(reject, p.now));
        p.committed(p.leader.decideResend(TestPartition.GROUP, List.of(1L), p.now));
        p.committed(p.leader.decideRedeliver(TestPartition.GROUP, 0, new RedeliveryId(1, 2), p.now));
        List<MessageTraits> traits = List.of(TestBatches.priority(5), TestBatches.lane(7), TestBatches.ttl(3_600_000));
        p.committed(p.leader.decideProduce(TestBatches.with(traits), p.now));
        p.receive(10);
    }

    private void otherGroups() {
        AcquireRequest owner = AcquireRequest.newBuilder()
                .setGroup("stream")
                .setMember("m2")
                .setEpoch(3)
                .build();
        p.committed(p.leader.decideAcquire(owner, 1, p.now));
        CommitOffsetRequest.Builder commit = CommitOffsetRequest.newBuilder().setMetadata("a note");
        p.committed(p.leader.decideCommitOffset(
                commit.clone().setGroup("stream").setEpoch(3).setOffset(4).build(), 1, p.now));
        p.committed(p.leader.decideCommitOffset(
                commit.clone().setGroup("all").setMember("m3").setOffset(2).build(), 1, p.now));
    }

    /** Leaves a timer each fired, cancelled and pending; the pending one was rewritten at the log's end. */
    private void timers() {
        p.committed(p.leader.decideProduce(withKey("far", FAR, 1), p.now));
        long farIndex = p.index;
        long cancelled = p.committed(p.leader.decideProduce(HeldBatches.timed(FAR), p.now))
                .heldId();
        p.committed(p.leader.decideCancelTimer(cancelled, HeldAccess.ALL, p.now));
        p.committed(p.leader.decideProduce(HeldBatches.timed(p.now + 1_000), p.now));
        p.now += 2 * Checkpoints.MINUTE_MS;
        assertThat(p.leader.fireTimers(p.now)).isNotNull();
        p.commitAll();
        List<Body> bodies = new ArrayList<>();
        new StateLoader(p.state).load().heldTables.bodies(bodies::add);
        Body far = bodies.stream()
                .filter(body -> body.raftIndex() == farIndex)
                .findFirst()
                .orElseThrow();
        ByteBuffer bytes = Objects.requireNonNull(p.log.get(far.raftIndex())).slice(far.position(), far.length());
        assertThat(p.committed(p.leader.decideCarry(far.id(), bytes, p.now))).isTrue();
    }

    /** Leaves transactions that are forgotten, rolled back, committed and open. */
    private void transactions() {
        TransactionTerms terms =
                TransactionTerms.newBuilder().setProducerGroup("shop").build();
        long first = p.committed(p.leader.decideHalf(TestBatches.half(14), terms, p.now))
                .heldId();
        EndTransactionRequest.Builder ends = EndTransactionRequest.newBuilder().setProducerGroup("shop");
        for (int i = 0; i < 13; i++) {
            ends.addEnds(TransactionEnd.newBuilder()
                    .setId(first + i)
                    .setDecision(
                            i < 12
                                    ? TransactionDecision.TRANSACTION_ROLLBACK
                                    : TransactionDecision.TRANSACTION_COMMIT));
        }
        p.committed(p.leader.decideEnd(ends.build(), HeldAccess.ALL, p.now));
        assertThat(p.committed(p.leader.decideForgetDecisions(p.now))).isTrue();
    }

    private void claimsAndKeys() {
        ClaimRequest claim = ClaimRequest.newBuilder()
                .setGroup("shop")
                .setKey("order-1")
                .setOwner(9)
                .setLeaseMs(60_000)
                .build();
        p.committed(p.leader.decideClaim(claim, p.now));
        p.committed(p.leader.decideProduce(TestBatches.keyed(8, 0, "order-1"), p.now));
        p.committed(p.leader.decideProduce(withKey("near", MessageRecord.UNSET, 1), p.now));
    }

    static CheckedBatch withKey(String key, long deliverAtMs, int count) {
        RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT, 256);
        MessageRecord message = new MessageRecord(
                0,
                START,
                new byte[10],
                "tag",
                List.of(key),
                null,
                null,
                Map.of(),
                0,
                null,
                deliverAtMs,
                0,
                0,
                null,
                0,
                MessageRecord.UNSET);
        for (int i = 0; i < count; i++) {
            builder.append(message);
        }
        ByteBuf batch = builder.build(BatchHeader.CODEC_NONE);
        RecordBatchBuilder.stamp(batch, BatchHeader.NO_PRODUCER, 0, 0);
        byte[] bytes = ByteBufUtil.getBytes(batch);
        batch.release();
        return CheckedBatch.check(ByteBuffer.wrap(bytes), 1 << 20);
    }

    public static void verify(Map<String, byte[]> stored) {
        PartitionMachine machine = new PartitionMachine(PartitionLimits.DEFAULT);
        machine.load(replayed(stored, KINDS));
        verifyContent(machine);
        verifyKeysStayInForce(stored, machine.groupTimeMs());
    }

    /** At each feature level, and after new keys, rotations and a restart. */
    private static void verifyKeysStayInForce(Map<String, byte[]> stored, long nowMs) {
        TestPartition p = new TestPartition();
        stored.forEach((name, bytes) -> {
            if (name.startsWith(STATE)) {
                p.state.put(HexFormat.of().parseHex(name.substring(STATE.length())), bytes);
            }
        });
        p.index = stored.size();
        p.now = nowMs;
        ClaimRequest claim = ClaimRequest.newBuilder()
                .setGroup("shop")
                .setKey("order-1")
                .setOwner(10)
                .setLeaseMs(60_000)
                .build();
        for (int level :
                List.of(FeatureLevel.KEY_GENERATIONS - 1, FeatureLevel.KEY_GENERATIONS, FeatureLevel.SUPPORTED)) {
            p.featureLevel = level;
            p.reload();
            p.leaderChange();
            p.committed(p.leader.decideProduce(TestBatches.keyed(-1, 0, "new-" + p.term), p.now));
            p.committed(p.leader.keyExpiry().decide(PartitionLeader.DEDUPE_WINDOW_MS, p.now));
            assertThat(p.committed(p.leader.decideProduce(TestBatches.keyed(-1, 0, "order-1"), p.now))
                            .duplicate())
                    .isTrue();
            assertThat(p.committed(p.leader.decideClaim(claim, p.now)).verdict())
                    .isEqualTo(Verdict.IN_PROGRESS);
        }
        p.committed(p.leader.decideSettleClaim(
                SettleClaimRequest.newBuilder()
                        .setGroup("shop")
                        .setKey("order-1")
                        .setToken(1)
                        .setAction(ClaimAction.CLAIM_SUCCEED)
                        .setDurationMs(1_000)
                        .build(),
                p.now));
        assertThat(p.committed(p.leader.decideClaim(claim, p.now)).verdict()).isEqualTo(Verdict.SUCCEEDED);
    }

    /** Checks that replaying the stored log gives the stored state, which has keys of these kinds, and returns that state. */
    static TestState replayed(Map<String, byte[]> stored, String kinds) {
        TestState pinned = new TestState();
        TestPartition replica = new TestPartition();
        replica.term = 0;
        new TreeMap<>(stored).forEach((name, bytes) -> {
            if (name.startsWith(STATE)) {
                pinned.put(HexFormat.of().parseHex(name.substring(STATE.length())), bytes);
            } else {
                // Reloading before each entry makes the replay depend on what the readers find in the state.
                replica.reload();
                if (new EntryReader(ByteBuffer.wrap(bytes)).ordinal() == 0) {
                    replica.term++;
                }
                assertThat(replica.commit(ByteBuffer.wrap(bytes), replica.term))
                        .as(name)
                        .isTrue();
            }
        });
        assertThat(pinned.dump().keySet().stream()
                        .map(key -> key.substring(0, 2))
                        .distinct())
                .containsAll(List.of(kinds.split(" ", -1)));
        assertThat(replica.state.dump()).isEqualTo(pinned.dump());
        return pinned;
    }

    private static void verifyContent(PartitionMachine machine) {
        assertThat(machine.endOffset()).isEqualTo(13);
        assertThat(machine.producersAbove(0, 10))
                .extracting(ProducerProgress::nextSequence)
                .containsExactly(6L, 1L);
        assertThat(machine.messages()
                        .traits(Objects.requireNonNull(machine.messages().floor(6)))
                        .get(0))
                .isEqualTo(TestBatches.priority(5));
        assertThat(machine.messages().find(BatchIndex.ofKey("near"), 0, 13, 10).offsets())
                .containsExactly(12L);
        assertThat(machine.groups().names()).containsExactlyInAnyOrder(TestPartition.GROUP, "stream", "all");
        assertThat(machine.groups().shared(TestPartition.GROUP))
                .extracting(SharedProgress::cursor, SharedProgress::outstanding)
                .containsExactly(9L, 8);
        assertThat(machine.groups().committed("stream")).isEqualTo(new CommittedOffset(4, 3, 0, "a note"));
        assertThat(machine.groups().member("all", "m3")).isEqualTo(new MemberOffset(2, 0, START, "a note"));
        assertThat(machine.deadLetters().scan(TestPartition.GROUP, 0, 10))
                .extracting(DeadLetter::offset, DeadLetter::reason, DeadLetter::note)
                .containsExactly(tuple(2L, DeadReason.REJECTED, "no stock"));
        List<PendingTimer> timers = machine.waiting().timers(0, 0, 10);
        assertThat(timers).extracting(PendingTimer::dueMs).containsExactly(FAR);
        assertThat(machine.waiting().find(BatchIndex.ofKey("far"), 0, 10))
                .containsExactly(timers.get(0).heldId());
        assertThat(machine.waiting().transactionsFrom(0))
                .extracting(OpenTransaction::group, OpenTransaction::schedule)
                .containsExactly(tuple("shop", CheckSchedule.DEFAULT));
        assertThat(machine.claims()).isOne();
        assertThat(machine.dedupeKeys()).isOne();
    }
}
