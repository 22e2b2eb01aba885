package io.raftmq.broker.partition;

import static io.raftmq.broker.partition.TestPartition.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.filter.Screen;
import io.raftmq.broker.partition.decide.Sifting;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.broker.partition.model.deadletter.DeadLetter;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.ledger.Disposition;
import io.raftmq.broker.partition.model.ledger.Tally;
import io.raftmq.broker.partition.model.story.RedeliveryId;
import io.raftmq.broker.partition.query.MessageStories;
import io.raftmq.broker.partition.result.Received;
import io.raftmq.client.wire.MessageTraits;
import io.raftmq.client.wire.proto.AcquireRequest;
import io.raftmq.client.wire.proto.AddDeadLetterRequest;
import io.raftmq.client.wire.proto.ChangeInvisibleRequest;
import io.raftmq.client.wire.proto.CommitOffsetRequest;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.ReceiveRequest;
import io.raftmq.client.wire.proto.ResetOffsetRequest;
import io.raftmq.client.wire.proto.StartFrom;
import io.raftmq.meta.record.FeatureLevel;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Holds the ledger of a shared group and of a queue-bound one against a model that has a row per message. More seeds:
 * {@code -Draftmq.seeds=N}.
 */
class LedgerModelTest {
    private static final String OWNED = "owned";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyOffsetIsInThePartThatTheModelSays(boolean rewinds) {
        long first = Long.getLong("chaos.seed", 1);
        for (long seed = first; seed < first + Integer.getInteger("raftmq.seeds", 5); seed++) {
            try {
                new History(new Random(seed * 7_919), rewinds).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    private static final class History {
        private final TestPartition p = new TestPartition();
        private final Random random;
        /** Without rewinds the ledger must be exact; with them it may say unknown, but nothing false. */
        private final boolean rewinds;

        private final List<MessageTraits> messages = new ArrayList<>();
        private final BitSet passing = new BitSet();
        private final TreeMap<Long, Disposition> shared = new TreeMap<>();
        private final TreeMap<Long, Disposition> owned = new TreeMap<>();
        private final Set<Long> givenUp = new TreeSet<>();
        private final TreeMap<Long, Long> leases = new TreeMap<>();
        private boolean filtering;
        private int level;

        History(Random random, boolean rewinds) {
            this.random = random;
            this.rewinds = rewinds;
            level = FeatureLevel.LEDGERS - random.nextInt(2);
        }

        void run() {
            restart();
            produce();
            p.committed(p.leader.decideReceive(
                    p.receiveRequest(1).setStart(StartFrom.START_LATEST).build(), p.now));
            p.committed(p.leader.decideAcquire(
                    AcquireRequest.newBuilder().setGroup(OWNED).setEpoch(2).build(), 0, p.now));
            commit(messages.size());
            finish(shared, messages.size(), Disposition.BEFORE_START);
            finish(owned, messages.size(), Disposition.BEFORE_START);
            for (int step = 0; step < 600; step++) {
                if (step == 100) {
                    level = FeatureLevel.LEDGERS;
                }
                int choice = random.nextInt(100);
                p.now++;
                act(choice);
                p.commitAll();
                if (level < FeatureLevel.LEDGERS) {
                    shared.replaceAll((offset, was) -> Disposition.UNKNOWN);
                    owned.replaceAll((offset, was) -> Disposition.UNKNOWN);
                    givenUp.clear();
                }
                compare(GROUP, shared, "step " + step + ", choice " + choice);
                compare(OWNED, owned, "step " + step + ", choice " + choice);
            }
        }

        private void act(int choice) {
            if (choice < 22) {
                produce();
            } else if (choice < 44) {
                receive();
            } else if (choice < 68) {
                for (int left = 5; left > 0 && !leases.isEmpty(); left--) {
                    settle();
                }
            } else if (choice < 78) {
                consumeOwned();
            } else if (choice < 84) {
                p.now += random.nextInt(1_000);
            } else if (choice < 86) {
                filtering = !filtering;
            } else if (choice < 88) {
                restart();
            } else if (choice < 90) {
                trim();
            } else if (choice < 93) {
                reset();
            } else if (choice < 96) {
                resend();
            } else if (choice < 99) {
                redeliver();
            } else {
                restore();
            }
        }

        private void compare(String group, Map<Long, Disposition> model, String where) {
            Map<String, Long> parts = LedgerChecks.parts(p.machine, group, p.now);
            parts.keySet().removeAll(List.of("WAITING", "IN_FLIGHT", "RETRYING"));
            Map<String, Long> expected = model.values().stream()
                    .collect(Collectors.groupingBy(Disposition::name, TreeMap::new, Collectors.counting()));
            if (rewinds) {
                for (Disposition part : EnumSet.complementOf(EnumSet.of(Disposition.UNKNOWN))) {
                    long blurred =
                            Math.max(0, expected.getOrDefault(part.name(), 0L) - parts.getOrDefault(part.name(), 0L));
                    expected.merge(part.name(), -blurred, Long::sum);
                    expected.merge("UNKNOWN", blurred, Long::sum);
                }
                expected.values().removeIf(count -> count == 0);
            }
            assertThat(parts).as("%s after %s", group, where).isEqualTo(expected);
        }

        private void produce() {
            List<MessageTraits> batch = new ArrayList<>();
            boolean plain = random.nextBoolean();
            for (int left = 1 + random.nextInt(6); left > 0; left--) {
                passing.set(messages.size() + batch.size(), random.nextInt(3) > 0);
                batch.add(
                        switch (plain ? 3 : random.nextInt(4)) {
                            case 0 -> TestBatches.lane(1 + random.nextInt(3));
                            case 1 -> TestBatches.priority(1 + random.nextInt(3));
                            case 2 -> TestBatches.ttl(1);
                            default -> MessageTraits.PLAIN;
                        });
                // So that a dropped message has one possible reason.
                if (batch.get(batch.size() - 1).hasTtl()) {
                    passing.set(messages.size() + batch.size() - 1);
                }
            }
            messages.addAll(batch);
            p.committed(p.leader.decideProduce(TestBatches.with(batch), p.now));
        }

        private void receive() {
            ReceiveRequest request = p.receiveRequest(1 + random.nextInt(8))
                    .setInvisibleMs(3_600_000)
                    .build();
            int cursor = (int) p.leader.siftFrom(GROUP);
            Screen screen = new Screen(cursor);
            screen.append(Math.min(random.nextInt(30), messages.size() - cursor), passing.get(cursor, messages.size()));
            Decision<Received> decision = filtering
                    ? p.leader.decideReceive(request, new Sifting(screen, true), p.now)
                    : p.leader.decideReceive(request, p.now);
            if (decision instanceof Decision.Refused) {
                return;
            }
            if (decision instanceof Decision.Done && random.nextInt(4) == 0) {
                p.leaderChange(); // the consumer has a lease that the next leader does not know
            }
            p.committed(decision)
                    .leases()
                    .forEach(run -> LongStream.range(0, run.count())
                            .forEach(i -> leases.put(run.firstOffset() + i, run.leaseId())));
            for (long offset = 0; offset < messages.size(); offset++) {
                if (!shared.containsKey(offset) && !isOutstanding(offset) && isReached(offset)) {
                    boolean expires = messages.get((int) offset).hasTtl();
                    assertThat(expires || (filtering && !passing.get((int) offset)))
                            .as("offset %s may be dropped", offset)
                            .isTrue();
                    shared.put(offset, expires ? Disposition.EXPIRED : Disposition.FILTERED);
                }
            }
        }

        private void settle() {
            long offset = List.copyOf(leases.keySet()).get(random.nextInt(leases.size()));
            long lease = leases.remove(offset);
            int choice = random.nextInt(10);
            if (choice < 7) {
                if (p.ack(offset, 1, lease) == 0) {
                    shared.putIfAbsent(offset, Disposition.ACKNOWLEDGED);
                }
                return;
            }
            long letters = p.machine.deadLetters().end(GROUP);
            p.committed(p.leader.decideChangeInvisible(
                    ChangeInvisibleRequest.newBuilder()
                            .setGroup(GROUP)
                            .addRuns(TestPartition.run(offset, 1, lease))
                            .setFailed(true)
                            .setInvisibleMs(2_000)
                            .setReject(choice == 9)
                            .build(),
                    p.now));
            if (p.machine.deadLetters().end(GROUP) > letters) {
                shared.put(offset, Disposition.DEAD_LETTERED);
            }
        }

        /** Fetches with a filter, gives up on some messages, and commits a part of what it fetched. */
        private void consumeOwned() {
            long from = owned.size();
            long to = Math.min(messages.size(), from + random.nextInt(25));
            List<Tally> dropped = new ArrayList<>();
            for (long offset = from; offset < to; offset++) {
                if (!passing.get((int) offset)) {
                    dropped.add(Tally.all(Disposition.FILTERED, offset, offset + 1));
                } else if (level >= FeatureLevel.LEDGERS && random.nextInt(15) == 0) {
                    p.committed(p.leader.decideAddDeadLetter(
                            AddDeadLetterRequest.newBuilder()
                                    .setGroup(OWNED)
                                    .setEpoch(2)
                                    .setResets(
                                            p.machine.groups().committed(OWNED).resets())
                                    .setOffset(offset)
                                    .setAttempts(1)
                                    .build(),
                            p.now));
                    givenUp.add(offset);
                }
            }
            p.leader.reads().fetched(OWNED, from, to, dropped);
            long committed = random.nextLong(from, to + 1);
            commit(committed);
            dropped.stream()
                    .filter(each -> each.first() < committed)
                    .forEach(each -> owned.put(each.first(), Disposition.FILTERED));
            finishOwned(committed, Disposition.COMMITTED);
        }

        private void commit(long offset) {
            p.committed(p.leader.decideCommitOffset(
                    CommitOffsetRequest.newBuilder()
                            .setGroup(OWNED)
                            .setEpoch(2)
                            .setOffset(offset)
                            .build(),
                    0,
                    p.now));
        }

        /** The preview must name exactly the messages that the trim then takes. */
        private void trimExactly() {
            long to = random.nextLong(p.machine.logStartOffset(), messages.size() + 1);
            List<Long> lost = LongStream.range(0, to)
                    .boxed()
                    .filter(offset -> !shared.containsKey(offset))
                    .toList();
            assertThat(p.machine.groups().unfinishedBelow(to, true, true)).containsEntry(GROUP, (long) lost.size());
            assertThat(p.committed(p.leader.decideTrimTo(to, Map::of, p.now))).isTrue();
            lost.forEach(offset -> shared.put(offset, Disposition.DELETED_BY_RETENTION));
            finishOwned(to, Disposition.DELETED_BY_RETENTION);
        }

        private void trim() {
            if (p.index % 3 == 0 && level >= FeatureLevel.TOPIC_TRIM) {
                trimExactly();
                return;
            }
            List<Long> unreached = LongStream.range(0, messages.size())
                    .boxed()
                    .filter(offset -> !shared.containsKey(offset) && !isOutstanding(offset))
                    .toList();
            boolean forSpace = random.nextBoolean();
            p.committed(p.leader.decideTrim(
                    forSpace
                            ? new Retention(-1, -1, Math.max(1, p.index - random.nextInt(200)))
                            : new Retention(random.nextInt(6_000), -1, 0),
                    p.now));
            Disposition why = forSpace ? Disposition.DELETED_FOR_SPACE : Disposition.DELETED_BY_RETENTION;
            unreached.stream()
                    .filter(offset -> offset < p.machine.logStartOffset())
                    .forEach(offset -> shared.put(offset, why));
            finishOwned(p.machine.logStartOffset(), why);
        }

        private void reset() {
            long to = rewinds ? random.nextLong(p.machine.logStartOffset(), messages.size() + 1) : messages.size();
            ResetOffsetRequest.Builder request = ResetOffsetRequest.newBuilder().setOffset(to);
            if (random.nextBoolean()) {
                p.committed(p.leader.decideResetOffset(request.setGroup(GROUP).build(), GroupMode.SHARED, 0, p.now));
                shared.tailMap(to).clear();
                finish(shared, to, Disposition.SKIPPED);
            } else {
                p.committed(
                        p.leader.decideResetOffset(request.setGroup(OWNED).build(), GroupMode.QUEUE_BOUND, 0, p.now));
                owned.tailMap(to).clear();
                finishOwned(to, Disposition.SKIPPED);
                givenUp.clear();
            }
        }

        private void resend() {
            List<DeadLetter> letters = p.machine.deadLetters().scan(GROUP, 0, 100);
            DeadLetter letter = letters.isEmpty() ? null : letters.get(random.nextInt(letters.size()));
            if (letter != null
                    && (rewinds || !shared.containsValue(Disposition.UNKNOWN))
                    && p.committed(p.leader.decideResend(GROUP, List.of(letter.number()), p.now)) == 1) {
                shared.remove(letter.offset());
            }
        }

        private void redeliver() {
            long offset = random.nextInt(messages.size());
            if (rewinds
                    || (shared.get(offset) == Disposition.ACKNOWLEDGED && !shared.containsValue(Disposition.UNKNOWN))) {
                Decision<Boolean> decision =
                        p.leader.decideRedeliver(GROUP, offset, new RedeliveryId(1, p.index), p.now);
                if (!(decision instanceof Decision.Refused) && p.committed(decision)) {
                    shared.remove(offset);
                }
            }
        }

        private void restore() {
            p.machine.stopLeading();
            p.commit(PartitionJumps.entryAfterRestore(0, null), ++p.term);
            restart();
        }

        /** With a small table, so that retries spill. */
        private void restart() {
            p.machine = new PartitionMachine(
                    new PartitionLimits(1 << 20, 32 << 20, 4_096, 10, 86_400_000, 10, 24, 1_000),
                    group -> p.settings,
                    () -> level);
            p.machine.load(p.state);
            p.leaderChange();
        }

        private boolean isOutstanding(long offset) {
            return !group().outstanding().within(offset, offset + 1).isEmpty();
        }

        private boolean isReached(long offset) {
            return MessageStories.isReached(group(), offset, messages.get((int) offset));
        }

        private ConsumerGroup group() {
            return p.leader.pipeline().view().groups.find(GROUP, p.machine.logStartOffset());
        }

        private void finishOwned(long below, Disposition as) {
            givenUp.stream()
                    .filter(offset -> offset < below)
                    .forEach(offset -> owned.putIfAbsent(offset, Disposition.DEAD_LETTERED));
            finish(owned, below, as);
        }

        private static void finish(Map<Long, Disposition> model, long below, Disposition as) {
            LongStream.range(0, below).forEach(offset -> model.putIfAbsent(offset, as));
        }
    }
}
