package io.raftmq.store.raft.sim;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Chooses the steps of one history. */
final class RandomSteps {
    private static final int[] FOUNDERS = {1, 2, 3, 3, 3, 3, 3, 3, 4, 5};
    private static final int STEPS_PER_ROUND = 2;
    private static final int SHORT_LAG_MIB = 2 * Node.LOG_CACHE_MIB;
    private static final int LONG_LAG_MIB = 20 * Node.LOG_CACHE_MIB;

    final History history;
    private final Random random;

    RandomSteps(History history, Random random) {
        this.history = history;
        this.random = random;
    }

    /** While all nodes are well. */
    void begin() {
        List<Character> nodes = new ArrayList<>(Topology.NODES);
        Collections.shuffle(nodes, random);
        int founders = FOUNDERS[random.nextInt(FOUNDERS.length)];
        history.create(new TreeSet<>(nodes.subList(0, founders)), nodes.get(0), random.nextInt(5) > 0);
        int opening = random.nextInt(10);
        if (opening == 0 && founders == 3) {
            history.majorityForgets(1 + random.nextInt(20));
        } else if (opening == 1) {
            history.corrupt(nodes.get(random.nextInt(founders)));
        }
    }

    /** Between two faults of the nodes. */
    void round() {
        for (int i = 0; i < STEPS_PER_ROUND; i++) {
            step();
        }
    }

    private void step() {
        int choice = random.nextInt(100);
        if (choice < 14) {
            history.send(1 + random.nextInt(20));
        } else if (choice < 30) {
            withAny(history.voters(), this::moveAway);
        } else if (choice < 42) {
            withAny(history.voters(), this::moveAwayAndBack);
        } else if (choice < 52) {
            newcomer().ifPresent(this::addSlowly);
        } else if (choice < 60) {
            newcomer().ifPresent(this::addVoter);
        } else if (choice < 66) {
            withAny(history.voters(), this::removeVoter);
        } else if (choice < 70) {
            withAny(history.learners(), history::removeLearner);
        } else if (choice < 77) {
            history.holders().forEach(history::erase);
        } else if (choice < 82) {
            withAny(history.voters(), node -> history.stall(node, history.ledger.lastIndex()));
        } else if (choice < 85) {
            withAny(history.voters(), this::lag);
        } else if (choice < 90) {
            history.trim(1 + random.nextLong(history.ledger.lastIndex()));
        } else if (choice < 94) {
            withAny(history.voters(), history::transferLeadership);
        } else if (choice < 96) {
            withAny(history.voters(), history::corrupt);
        } else {
            history.rebuildQuarantined();
        }
    }

    /** Leaves something in flight for the next fault of the nodes to interrupt. */
    void leaveInFlight() {
        switch (random.nextInt(6)) {
            case 0, 1 -> history.sendAndForget(1 + random.nextInt(10));
            case 2 -> withAny(history.learners(), this::beginPromotion);
            case 3 -> withAny(history.voters(), node -> history.beginVoterChange(votersWithout(node)));
            case 4 -> withAny(history.voters(), history::transferLeadership);
            default -> {}
        }
    }

    /** The learner may miss any of the configuration entries that promote it. */
    private void beginPromotion(char learner) {
        Set<Character> next = history.voters();
        if (random.nextBoolean()) {
            withAny(history.voters(), next::remove);
        }
        next.add(learner);
        history.unstall(learner);
        history.beginVoterChange(next);
        if (random.nextBoolean()) {
            history.stall(learner, history.ledger.lastIndex() + 2 + random.nextInt(3));
        }
    }

    private void moveAway(char from) {
        newcomer().ifPresent(to -> {
            history.unstall(to);
            history.move(from, to);
            if (random.nextInt(4) > 0) {
                history.erase(from);
            }
        });
    }

    private void moveAwayAndBack(char node) {
        moveAway(node);
        history.erase(node);
        history.send(1 + random.nextInt(5));
        if (!history.holders().contains(node)) {
            addSlowly(node);
        }
    }

    /** The copy stops part way; it goes on a little, or not before the next fault of the nodes. */
    private void addSlowly(char node) {
        long last = history.ledger.lastIndex();
        long index = 1 + random.nextLong(last);
        history.stall(node, index);
        history.addLearner(node);
        if (random.nextInt(3) == 0) {
            history.send(1);
            history.stall(node, index + random.nextLong(last - index + 3));
        }
    }

    private void addVoter(char node) {
        history.unstall(node);
        history.addLearner(node);
        Set<Character> next = history.voters();
        next.add(node);
        history.changeVoters(next);
    }

    private void removeVoter(char node) {
        history.changeVoters(votersWithout(node));
        if (random.nextBoolean()) {
            history.erase(node);
        }
    }

    /** Some voter falls behind by more than the log cache: one that is down or cut off, or else {@code node}. */
    private void lag(char node) {
        if (history.topology().sides().stream().anyMatch(side -> side.containsAll(history.voters()))) {
            history.stall(node, history.ledger.lastIndex());
        }
        history.sendBulk(random.nextInt(25) == 0 ? LONG_LAG_MIB : SHORT_LAG_MIB);
    }

    /** A running node that is no voter; most often one that was a member before, or is a learner. */
    private Optional<Character> newcomer() {
        Set<Character> candidates = new TreeSet<>(Topology.NODES);
        candidates.removeAll(history.voters());
        candidates.removeAll(history.topology().down());
        Set<Character> preferred = history.erased();
        preferred.addAll(history.learners());
        preferred.retainAll(candidates);
        return any(random.nextInt(4) > 0 && !preferred.isEmpty() ? preferred : candidates);
    }

    private Set<Character> votersWithout(char node) {
        Set<Character> rest = history.voters();
        rest.remove(node);
        return rest;
    }

    private void withAny(Collection<Character> nodes, Consumer<Character> action) {
        any(nodes).ifPresent(action);
    }

    private Optional<Character> any(Collection<Character> nodes) {
        int choice = random.nextInt(60);
        return nodes.stream().skip(nodes.isEmpty() ? 0 : choice % nodes.size()).findFirst();
    }
}
