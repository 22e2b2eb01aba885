package io.raftmq.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.broker.partition.query.GroupStandings;
import io.raftmq.broker.partition.result.Received.LeasedRun;
import io.raftmq.client.wire.MessageTraits;
import io.raftmq.client.wire.proto.AckRequest;
import io.raftmq.client.wire.proto.ChangeInvisibleRequest;
import io.raftmq.client.wire.proto.CommitOffsetRequest;
import io.raftmq.client.wire.proto.CopyProgressRequest;
import io.raftmq.client.wire.proto.ExpiredTo;
import io.raftmq.client.wire.proto.ReceiveRequest;
import io.raftmq.client.wire.proto.WhenExhausted;
import io.raftmq.meta.model.GroupSettings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Gives the same requests to a partition that evicts most groups and to one that evicts none. More seeds: {@code -Draftmq.seeds=N}. */
class DormantGroupModelTest {
    private static final PartitionLimits EVICTING =
            new PartitionLimits(1 << 20, 32 << 20, 4_096, 10, 86_400_000, 1, 10_000, 100_000);

    @Test
    void evictionChangesNoResultAndReplicasAgree() {
        long first = Long.getLong("chaos.seed", 1);
        for (long seed = first; seed < first + Integer.getInteger("raftmq.seeds", 2); seed++) {
            History evicting = new History(EVICTING, seed);
            History resident = new History(PartitionLimits.DEFAULT, seed);
            int dormant = 0;
            for (int step = 0; step < 800; step++) {
                assertThat(evicting.step()).as("seed %d, step %d", seed, step).isEqualTo(resident.step());
                dormant += evicting.p.machine.groups().dormant();
            }
            assertThat(dormant).as("seed %d", seed).isPositive();
            assertThat(evicting.follower().dump()).as("seed %d", seed).isEqualTo(evicting.p.state.dump());
        }
    }

    private static final class History {
        private final TestPartition p;
        private final PartitionLimits limits;
        private final Random random;
        /** With priorities a dormant group knows how many messages it lost, but not exactly to which kind of trim. */
        private final boolean priorities;

        private final List<AckRequest> leases = new ArrayList<>();
        private final TreeMap<Long, Long> termFrom = new TreeMap<>(Map.of(0L, 1L));

        History(PartitionLimits limits, long seed) {
            this.limits = limits;
            priorities = seed % 2 == 0;
            p = new TestPartition(limits);
            p.settings = new GroupSettings(
                    p.settings.retry(),
                    2,
                    WhenExhausted.EXHAUSTED_DEAD_LETTER,
                    900_000,
                    GroupSettings.FOR_EVER,
                    ExpiredTo.EXPIRED_NOWHERE);
            random = new Random(seed * 7_919);
        }

        /** Returns what a client would see. Most requests stay in flight until a later step. */
        Object step() {
            p.now += 1_000 + random.nextInt(20_000);
            String shared = "shared" + random.nextInt(4);
            long offset = random.nextLong(p.machine.endOffset() + 1);
            CommitOffsetRequest.Builder commit =
                    CommitOffsetRequest.newBuilder().setOffset(p.machine.endOffset());
            return switch (random.nextInt(16)) {
                case 0, 1 -> produce();
                case 2, 3, 4 -> receive(shared);
                case 5, 6, 7 -> settle();
                case 8 ->
                    answer(p.leader.decideCommitOffset(
                            commit.setGroup("pull" + random.nextInt(3)).build(), 1, p.now));
                case 9 ->
                    answer(p.leader.decideCommitOffset(
                            commit.setGroup("broadcast" + random.nextInt(2))
                                    .setMember("m" + random.nextInt(2))
                                    .build(),
                            1,
                            p.now));
                case 10, 11 -> {
                    p.leader.decideDormancy(false, p.now);
                    yield "";
                }
                case 12 -> trim(offset);
                case 13 -> administer(shared);
                default -> standings();
            };
        }

        private long produce() {
            List<MessageTraits> batch = random.ints(1 + random.nextInt(8), 0, 6)
                    .mapToObj(kind -> switch (kind) {
                        case 0 -> TestBatches.lane(1);
                        case 1 -> TestBatches.ttl(400_000);
                        case 2 -> priorities ? TestBatches.priority(2) : MessageTraits.PLAIN;
                        default -> MessageTraits.PLAIN;
                    })
                    .toList();
            return p.committed(p.leader.decideProduce(TestBatches.with(batch), p.now))
                    .baseOffset();
        }

        private Object receive(String group) {
            ReceiveRequest request = p.receiveRequest(2)
                    .setGroup(group)
                    .setInvisibleMs(40_000_000)
                    .build();
            List<LeasedRun> runs =
                    answer(p.leader.decideReceive(request, p.now)).leases();
            runs.forEach(run -> leases.add(p.ackRequest(run.firstOffset(), run.count(), run.leaseId()).toBuilder()
                    .setGroup(group)
                    .build()));
            return runs;
        }

        private Object settle() {
            if (leases.isEmpty()) {
                return "";
            }
            AckRequest ack = leases.remove(random.nextInt(leases.size()));
            ChangeInvisibleRequest failure = ChangeInvisibleRequest.newBuilder()
                    .setGroup(ack.getGroup())
                    .addAllRuns(ack.getRunsList())
                    .setFailed(true)
                    .build();
            Decision<List<Integer>> decision = random.nextBoolean()
                    ? p.leader.decideAck(ack, p.now)
                    : p.leader.decideChangeInvisible(failure, p.now);
            return decision instanceof Decision.Refused ? decision : answer(decision);
        }

        private long trim(long offset) {
            if (offset % 3 == 0) {
                p.leader.decideTrimTo(offset, Map::of, p.now);
                return p.leader.logStartOffset();
            }
            QueueEntry batch = p.machine.messages().floor(Math.max(offset, p.machine.endOffset() - 15));
            Retention retention = batch != null && !priorities && random.nextBoolean()
                    ? new Retention(-1, -1, batch.queuedIndex())
                    : new Retention(-1, random.nextInt(1_000), 0);
            return answer(p.leader.decideTrim(retention, p.now)).logStart();
        }

        private Object administer(String group) {
            return switch (random.nextInt(5)) {
                case 0 -> answer(p.leader.decideDeleteGroup(random.nextBoolean() ? group : "broadcast0", p.now));
                case 1 -> answer(p.leader.decideResend(group, List.of(0L, 1L, 2L, 3L), p.now));
                case 2 ->
                    answer(p.leader.decideCopy(
                                    CopyProgressRequest.newBuilder()
                                            .setSource(group)
                                            .setTarget("copy")
                                            .build(),
                                    1,
                                    p.now))
                            .offset();
                default -> restart();
            };
        }

        private Object restart() {
            p.commitAll();
            if (random.nextBoolean()) {
                p.machine.stopLeading();
                termFrom.put(p.index + 1, ++p.term);
                p.commit(PartitionJumps.entryAfterRestore(0, null), p.term);
            }
            p.machine = new PartitionMachine(limits, group -> p.settings);
            p.machine.load(p.state);
            p.leaderChange();
            termFrom.put(p.index + 1, p.term);
            return standings();
        }

        private List<Object> standings() {
            p.commitAll();
            GroupStandings groups = p.machine.groups();
            List<Object> seen = new ArrayList<>(List.of(
                    groups.lags(),
                    groups.positions(),
                    groups.committed(),
                    p.machine.deadLetters().held()));
            for (String group : groups.names()) {
                Map<String, Long> parts = LedgerChecks.parts(p.machine, group, p.now);
                seen.add(Arrays.asList(
                        group,
                        groups.shared(group),
                        groups.committed(group),
                        groups.slowestMember(group),
                        p.machine.deadLetters().held(group),
                        parts));
            }
            return seen;
        }

        /** Replays the log in batches of many entries, with restarts at other points. */
        TestState follower() {
            TestState state = new TestState();
            PartitionMachine machine = new PartitionMachine(limits);
            for (long index = 1; index <= p.index; ) {
                if (index == 1 || random.nextInt(4) == 0) {
                    machine.load(state);
                }
                TestState.Batch batch = state.batch();
                for (long last = Math.min(p.index, index + random.nextInt(30)); index <= last; index++) {
                    machine.replay(index, termFrom.floorEntry(index).getValue(), p.log.get(index), batch);
                }
                batch.commit();
                machine.tellSettled();
            }
            return state;
        }

        private static <A> A answer(Decision<A> decision) {
            return decision instanceof Decision.Await<A> await
                    ? await.answer()
                    : ((Decision.Done<A>) decision).answer();
        }
    }
}
