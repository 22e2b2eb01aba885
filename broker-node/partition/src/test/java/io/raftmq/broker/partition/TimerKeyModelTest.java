package io.raftmq.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.ProposedEntry;
import io.raftmq.broker.partition.decide.produce.FiredTimers;
import io.raftmq.broker.partition.model.CheckedBatch;
import io.raftmq.broker.partition.model.held.HeldAccess;
import io.raftmq.broker.partition.query.PendingTimer;
import io.raftmq.broker.partition.query.TimerCandidates;
import io.raftmq.client.wire.proto.FindTimersRequest;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Random sends, late retries, cancellations and firings, with leader changes that lose any suffix of the proposed entries. After every
 * committed entry the partition must equal a map from key to timer.
 */
final class TimerKeyModelTest {
    private static final long SEED = Long.getLong("chaos.seed", 1);
    private static final int STEPS = Integer.getInteger("timer.model.steps", 4_000);

    private record Timer(long id, long dueMs) {}

    private record Sent(String key, long dueMs, CheckedBatch batch) {}

    private final Random random = new Random(SEED);
    private final TestPartition p = new TestPartition();
    private final Map<String, Timer> model = new HashMap<>();
    private final Set<Long> fired = new HashSet<>();
    private final Set<Long> storedProducers = new HashSet<>();
    private final List<Sent> sends = new ArrayList<>();
    private final List<List<Long>> cancellations = new ArrayList<>();
    private final ArrayDeque<ProposedEntry> proposed = new ArrayDeque<>();
    private final Map<ProposedEntry, List<Runnable>> effects = new HashMap<>();
    private int replaced;

    @Test
    void thePartitionIsAMapFromKeyToTimer() {
        for (int step = 0; step < STEPS; step++) {
            String key = "order-" + random.nextInt(4);
            switch (random.nextInt(12)) {
                case 0, 1, 2 -> {
                    long dueMs = p.now - 20 + random.nextInt(200);
                    sends.add(new Sent(key, dueMs, HeldBatches.keyed(step + 1, 0, key, dueMs)));
                    send(sends.get(sends.size() - 1));
                }
                case 3 -> recent(sends).ifPresent(this::send);
                case 4 -> find(key);
                case 5 -> recent(cancellations).ifPresent(this::cancel);
                case 6 -> fire();
                case 7, 8 -> proposed.addAll(p.poll());
                case 9, 10 -> commit(1 + random.nextInt(3));
                default -> changeLeader();
            }
        }
        assertThat(replaced).isPositive();
        assertThat(fired).isNotEmpty();
    }

    private <T> Optional<T> recent(List<T> all) {
        return all.isEmpty()
                ? Optional.empty()
                : Optional.of(all.get(all.size() - 1 - random.nextInt(Math.min(8, all.size()))));
    }

    private void send(Sent sent) {
        onCommit(p.leader.decideProduce(sent.batch(), p.now), produced -> {
            if (storedProducers.add(sent.batch().header().producerId())) {
                Timer earlier = model.put(sent.key(), new Timer(produced.heldId(), sent.dueMs()));
                assertThat(produced.replaced()).as("seed %d", SEED).isEqualTo(earlier == null ? 0 : 1);
                replaced += produced.replaced();
            }
        });
    }

    private void find(String key) {
        List<Long> ids =
                p
                        .machine
                        .waiting()
                        .candidates(FindTimersRequest.newBuilder().setKey(key).build())
                        .timers()
                        .stream()
                        .map(TimerCandidates.Candidate::heldId)
                        .toList();
        assertThat(ids)
                .as("seed %d", SEED)
                .isEqualTo(Stream.ofNullable(model.get(key)).map(Timer::id).toList());
        if (!ids.isEmpty()) {
            cancellations.add(ids);
        }
    }

    private void cancel(List<Long> ids) {
        onCommit(p.leader.decideCancelTimers(ids, HeldAccess.ALL, p.now), results -> {
            assertThat(results.get(0).isSo()).as("seed %d", SEED).isNotEqualTo(fired.contains(ids.get(0)));
            model.values().removeIf(timer -> ids.contains(timer.id()));
        });
    }

    private void fire() {
        p.now += random.nextInt(60);
        long now = p.now;
        FiredTimers chunk = p.leader.fireTimers(now);
        if (chunk != null) {
            effectsOf(chunk.entry())
                    .add(() -> model.values().removeIf(timer -> timer.dueMs() <= now && fired.add(timer.id())));
        }
    }

    private <A> void onCommit(Decision<A> decision, Consumer<A> effect) {
        if (decision instanceof Decision.Await<A> await) {
            effectsOf(await.entry()).add(() -> effect.accept(await.answer()));
        } else {
            effect.accept(((Decision.Done<A>) decision).answer());
        }
    }

    private List<Runnable> effectsOf(ProposedEntry entry) {
        return effects.computeIfAbsent(entry, unused -> new ArrayList<>());
    }

    private void commit(int entries) {
        for (int i = 0; i < entries && !proposed.isEmpty(); i++) {
            ProposedEntry entry = proposed.remove();
            apply(entry, entry.payload());
        }
    }

    private void apply(ProposedEntry entry, ByteBuffer payload) {
        assertThat(p.commit(payload, p.term)).isTrue();
        effectsOf(entry).forEach(Runnable::run);
        assertThat(p.machine.waiting().timers(0, 0, 100))
                .as("seed %d", SEED)
                .extracting(PendingTimer::heldId)
                .containsExactlyInAnyOrderElementsOf(
                        model.values().stream().map(Timer::id).toList());
        assertThat(p.machine.endOffset()).as("seed %d", SEED).isEqualTo(fired.size());
    }

    /** The next leader has loaded its state from disk, and commits some entries that nobody was told of. */
    private void changeLeader() {
        List<ByteBuffer> surviving = proposed.stream()
                .limit(random.nextInt(3))
                .map(ProposedEntry::payload)
                .toList();
        p.reload();
        surviving.forEach(payload -> apply(proposed.remove(), payload));
        proposed.clear();
        effects.clear();
        p.leader = p.machine.startLeading(++p.term);
    }
}
