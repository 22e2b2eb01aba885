package io.raftmq.broker.partition;

import static io.raftmq.broker.partition.TestPartition.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.ProposedEntry;
import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.broker.partition.model.deadletter.DeadLetter;
import io.raftmq.broker.partition.model.group.Run;
import io.raftmq.broker.partition.model.story.RedeliveryId;
import io.raftmq.client.wire.proto.ChangeInvisibleRequest;
import io.raftmq.client.wire.proto.ExpiredTo;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.ResetOffsetRequest;
import io.raftmq.client.wire.proto.SyncLiteRequest;
import io.raftmq.client.wire.proto.WhenExhausted;
import io.raftmq.meta.model.GroupSettings;
import io.raftmq.meta.model.LiteBinding;
import io.raftmq.meta.model.RetryPolicy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares a lite group with a model that has a flag for each message. Several requests are in flight at a time, and a leader change
 * or a failed proposal loses some of them. A follower replays the same log in other batches.
 */
class LiteModelTest {
    private static final PartitionLimits LIMITS =
            new PartitionLimits(1 << 20, 32 << 20, 4_096, 10, 86_400_000, 10, 12, 1_000);
    private static final List<String> MEMBERS = List.of("one", "two", "three");
    private static final List<String> NAMES = List.of("a", "b", "c", "d", "e", "f", "g");

    private record Pending(List<ProposedEntry> entries, Runnable effect) {}

    private record Held(long offset, long lease) {}

    private final TestPartition p = new TestPartition(LIMITS);
    private final Deque<Pending> inFlight = new ArrayDeque<>();
    private final List<Long> terms = new ArrayList<>();
    private final List<String> sent = new ArrayList<>();
    private final TreeSet<Long> owed = new TreeSet<>();
    private final Map<String, Set<String>> subscribers = new HashMap<>();
    /** By lite topic, in order. */
    private final Map<String, Deque<Held>> held = new HashMap<>();

    private Random random;
    private LiteBinding binding;
    private long logStart;

    static LongStream seeds() {
        long first = Long.getLong("chaos.seed", 1);
        return LongStream.range(0, Long.getLong("lite.seeds", 4)).map(i -> first + i);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void subscribersGetEveryMessageInOrder(long seed) {
        random = new Random(seed);
        binding = seed % 2 == 0 ? LiteRequests.SHARED : LiteRequests.EXCLUSIVE;
        p.settings = new GroupSettings(
                new RetryPolicy.Ladder(List.of(0L)),
                1_000,
                WhenExhausted.EXHAUSTED_DEAD_LETTER,
                900_000,
                3_600_000,
                ExpiredTo.EXPIRED_NOWHERE);
        for (String name : NAMES) {
            subscribers.put(name, new HashSet<>());
            held.put(name, new ArrayDeque<>());
            send();
        }
        for (int i = 0; i < 2; i++) {
            receive("one");
            commit(inFlight.size());
        }
        for (int i = 0; i < 600; i++) {
            p.now += random.nextInt(300);
            step();
            if (random.nextBoolean()) {
                commit(random.nextInt(inFlight.size() + 1));
            }
        }
        drain();
        assertThat(follower().dump()).isEqualTo(p.state.dump());
    }

    private void step() {
        switch (random.nextInt(24)) {
            case 0, 1, 2 -> send();
            case 3, 4, 5 -> subscribe(any(MEMBERS), any(NAMES), random.nextInt(4) == 0 ? anyOffset() : -1);
            case 6 -> unsubscribe(any(MEMBERS), any(NAMES));
            case 7, 8, 9, 10, 11 -> receive(any(MEMBERS));
            case 12 -> loseInFlight();
            case 13 -> trim();
            case 14 -> reopen();
            case 15 -> {
                if (random.nextInt(4) == 0) {
                    reset();
                }
            }
            default -> settle(any(NAMES), random.nextInt(8));
        }
    }

    private void send() {
        String[] names =
                Stream.generate(() -> any(NAMES)).limit(1 + random.nextInt(6)).toArray(String[]::new);
        propose(p.leader.decideProduce(LiteRequests.batch(names), p.now), produced -> {
            for (String name : names) {
                owed.add((long) sent.size());
                sent.add(name);
            }
        });
    }

    private void subscribe(String member, String name, long offset) {
        SyncLiteRequest.Builder request = LiteRequests.sync(member, SyncLiteRequest.Action.ADD, name);
        propose(
                p.leader.lite().decideSync((offset < 0 ? request : request.setOffset(offset)).build(), binding, p.now),
                response -> {
                    if (subscribers.get(name).add(member) && offset >= 0) {
                        move(name, offset);
                    }
                    subscribers.get(name).removeIf(other -> binding.exclusive() && !other.equals(member));
                });
    }

    private void unsubscribe(String member, String name) {
        propose(
                p.leader
                        .lite()
                        .decideSync(
                                LiteRequests.sync(member, SyncLiteRequest.Action.REMOVE, name)
                                        .build(),
                                binding,
                                p.now),
                response -> subscribers.get(name).remove(member));
    }

    private void receive(String member) {
        propose(
                p.leader.decideReceive(
                        LiteRequests.receive(member, 1 + random.nextInt(8), 1 + random.nextInt(4))
                                .build(),
                        p.now),
                received -> {
                    Map<String, List<Long>> byName =
                            LiteRequests.offsets(received).stream().collect(Collectors.groupingBy(this::nameAt));
                    byName.forEach((name, offsets) -> {
                        assertThat(subscribers.get(name)).contains(member);
                        assertThat(received.liteTopics()).contains(name);
                        assertThat(offsets)
                                .isEqualTo(owed.stream()
                                        .filter(offset -> nameAt(offset).equals(name))
                                        .limit(offsets.size())
                                        .toList());
                        held.get(name).clear();
                        offsets.forEach(offset -> held.get(name)
                                .add(new Held(offset, received.leases().get(0).leaseId())));
                    });
                });
    }

    /** Hands back (0), fails (1), rejects (2) or acks the first message that a consumer has of the lite topic. */
    private void settle(String name, int how) {
        Held first = held.get(name).poll();
        if (first == null) {
            return;
        }
        ChangeInvisibleRequest change = ChangeInvisibleRequest.newBuilder()
                .setGroup(GROUP)
                .addRuns(TestPartition.run(first.offset(), 1, first.lease()))
                .setFailed(how > 0)
                .setReject(how == 2)
                .setInvisibleMs(how == 1 ? 3_000 : 0)
                .build();
        propose(
                how <= 2
                        ? p.leader.decideChangeInvisible(change, p.now)
                        : p.leader.decideAck(p.ackRequest(first.offset(), 1, first.lease()), p.now),
                results -> {
                    if (how >= 2 && results.get(0) == 0) {
                        owed.remove(first.offset());
                    }
                });
    }

    private void reopen() {
        List<DeadLetter> letters = p.machine.deadLetters().scan(GROUP, 0, 10);
        if (!letters.isEmpty() && random.nextBoolean()) {
            DeadLetter letter = any(letters);
            propose(p.leader.decideResend(GROUP, List.of(letter.number()), p.now), resent -> {
                if (resent > 0) {
                    owed.add(letter.offset());
                }
            });
        } else {
            long offset = anyOffset();
            propose(p.leader.decideRedeliver(GROUP, offset, new RedeliveryId(1, random.nextLong()), p.now), offered -> {
                if (offered) {
                    owed.add(offset);
                }
            });
        }
    }

    private void reset() {
        ResetOffsetRequest request = ResetOffsetRequest.newBuilder()
                .setGroup(GROUP)
                .setOffset(anyOffset())
                .build();
        propose(
                p.leader.decideResetOffset(request, GroupMode.SHARED, 0, p.now),
                offset -> NAMES.forEach(name -> move(name, offset)));
    }

    private void move(String name, long to) {
        owed.headSet(to).removeIf(offset -> nameAt(offset).equals(name));
        LongStream.range(Math.max(to, logStart), sent.size())
                .filter(offset -> nameAt(offset).equals(name))
                .forEach(owed::add);
    }

    /** Retention spares outstanding messages, and an operator's trim does not. */
    private void trim() {
        if (random.nextInt(4) == 0) {
            long offset = Math.min(anyOffset(), sent.size() - 1);
            propose(p.leader.decideTrimTo(offset, Map::of, p.now), done -> {
                logStart = Math.max(logStart, offset);
                owed.headSet(offset).clear();
            });
            return;
        }
        List<Run> spared = p.leader
                .pipeline()
                .view()
                .groups
                .find(GROUP, p.leader.logStartOffset())
                .outstanding()
                .first(Integer.MAX_VALUE);
        propose(p.leader.decideTrim(new Retention(random.nextInt(40_000), -1, 0), p.now), trimmed -> {
            logStart = p.machine.logStartOffset();
            owed.headSet(logStart)
                    .removeIf(offset -> spared.stream().noneMatch(run -> run.first() <= offset && offset < run.end()));
        });
    }

    /** Consumers give up what they hold, since an ack behind a lost one would only be deferred. */
    private void loseInFlight() {
        List<ProposedEntry> lost =
                inFlight.stream().flatMap(each -> each.entries().stream()).toList();
        inFlight.clear();
        held.values().forEach(Deque::clear);
        if (random.nextBoolean()) {
            lost.forEach(entry -> p.leader.failed(entry, true));
            p.machine.tellSettled();
            return;
        }
        if (random.nextBoolean()) {
            p.machine.load(p.state);
        }
        p.leaderChange();
    }

    private void drain() {
        NAMES.forEach(name -> subscribe("one", name, -1));
        commit(inFlight.size());
        for (int left = owed.size(); left > 0 && !owed.isEmpty(); left--) {
            p.now += 20_000;
            receive("one");
            commit(inFlight.size());
            for (String name : NAMES) {
                while (!held.get(name).isEmpty()) {
                    settle(name, 3);
                }
            }
            commit(inFlight.size());
        }
        assertThat(owed).isEmpty();
    }

    private <A> void propose(Decision<A> decision, Consumer<A> effect) {
        inFlight.add(new Pending(p.poll(), () -> {
            if (decision instanceof Decision.Await<A> await) {
                effect.accept(await.answer());
            } else if (decision instanceof Decision.Done<A> done) {
                effect.accept(done.answer());
            }
        }));
    }

    private void commit(int requests) {
        for (int i = 0; i < requests; i++) {
            Pending next = inFlight.remove();
            next.entries().forEach(entry -> p.commit(entry.payload(), p.term));
            next.entries().forEach(entry -> terms.add(p.term));
            next.effect().run();
        }
        Map<String, Long> ledger = LedgerChecks.parts(p.machine, GROUP, p.now);
        assertThat(Stream.of("WAITING", "IN_FLIGHT", "RETRYING")
                        .mapToLong(part -> ledger.getOrDefault(part, 0L))
                        .sum())
                .isEqualTo(owed.size());
        assertThat(p.machine.groups().lag(GROUP))
                .isEqualTo(owed.stream()
                        .filter(offset -> !subscribers.get(nameAt(offset)).isEmpty())
                        .count());
    }

    private TestState follower() {
        TestState state = new TestState();
        PartitionMachine machine = new PartitionMachine(LIMITS);
        machine.load(state);
        long index = 1;
        while (index <= p.index) {
            TestState.Batch batch = state.batch();
            for (long last = Math.min(p.index, index + random.nextInt(60)); index <= last; index++) {
                machine.replay(index, terms.get((int) index - 1), p.log.get(index), batch);
            }
            batch.commit();
            machine.tellSettled();
        }
        return state;
    }

    private String nameAt(long offset) {
        return sent.get((int) offset);
    }

    private long anyOffset() {
        return random.nextLong(Math.max(0, logStart - 5), sent.size() + 1L);
    }

    private <T> T any(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
