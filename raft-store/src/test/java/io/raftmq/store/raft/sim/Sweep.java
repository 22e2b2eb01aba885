package io.raftmq.store.raft.sim;

import static io.raftmq.store.raft.sim.Topology.nodes;

import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import io.raftmq.store.raft.ReplicaView;
import io.raftmq.store.raft.sim.Commits.Voters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Every split of the replicas, at every configuration entry of each shape of change. Each case is a group whose roles lie on the nodes
 * so that one split of the cluster is the split it wants. All groups are held just before their entry leaves the leader. Virtual time only.
 */
final class Sweep {
    /** The old and the new voters. Role A leads. */
    private static final List<String> SHAPES =
            List.of("ABC ABD", "ABC BCD", "ABC ABCDE", "ABCDE ABC", "ABCDE BCDE", "ABC BC", "ABC A", "A B", "A ABC");

    private static final long BOUND_MILLIS = 20_000;
    private static final long STEP_DOWN_MILLIS = 3_000;

    private enum Step {
        LEARNERS_REMOVED,
        JOINT,
        FINAL
    }

    /** @param nodeOf where each role is */
    private record Case(String shape, Step step, Set<Character> withLeader, Map<Character, Character> nodeOf) {
        Set<Character> before() {
            return on(shape.split(" ", -1)[0]);
        }

        Set<Character> after() {
            return on(shape.split(" ", -1)[1]);
        }

        private Set<Character> on(String roles) {
            return nodes(roles).stream().map(nodeOf::get).collect(Collectors.toCollection(TreeSet::new));
        }
    }

    private final Cluster cluster;
    private final Map<History, Case> cases = new HashMap<>();
    private final List<History> histories = new ArrayList<>();

    private Sweep(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Runs the cases that cutting {@code side} off can serve, and returns their number. A side of one and one of two cover all. */
    static int run(Set<Character> side, boolean silent) throws InterruptedException {
        try (Cluster cluster = Cluster.started(new Coverage())) {
            Sweep sweep = new Sweep(cluster);
            SHAPES.forEach(shape -> sweep.addCases(shape, side));
            sweep.inEach(sweep::prepare);
            sweep.inEach(sweep::holdAtStep);
            cluster.partition(side, silent);
            sweep.readAndAwaitStepDowns();
            sweep.inEach(History::resume);
            cluster.heal();
            sweep.inEach(History::finish);
            return sweep.histories.size();
        }
    }

    private void addCases(String shape, Set<Character> side) {
        List<Character> roles = List.copyOf(nodes(shape.replace(" ", "")));
        boolean hasNewcomers = roles.size() > shape.indexOf(' ');
        for (int mask = 1; mask < (1 << roles.size()) - 1; mask += 2) {
            List<Character> near = new ArrayList<>();
            List<Character> far = new ArrayList<>();
            for (int i = 0; i < roles.size(); i++) {
                ((mask >> i & 1) == 1 ? near : far).add(roles.get(i));
            }
            // Four roles against one need the side of one node. All other splits fit two nodes against three.
            if (side.size() == (Math.max(near.size(), far.size()) == 4 ? 1 : 2)) {
                Map<Character, Character> nodeOf =
                        near.size() <= side.size() && far.size() <= Topology.NODES.size() - side.size()
                                ? place(near, far, side)
                                : place(far, near, side);
                for (Step step : Step.values()) {
                    if (step != Step.LEARNERS_REMOVED || hasNewcomers) {
                        History history = new History(cluster, BOUND_MILLIS);
                        histories.add(history);
                        cases.put(history, new Case(shape, step, Set.copyOf(near), nodeOf));
                    }
                }
            }
        }
    }

    private static Map<Character, Character> place(
            List<Character> inside, List<Character> outside, Set<Character> side) {
        List<Character> in = List.copyOf(side);
        List<Character> out =
                Topology.NODES.stream().filter(node -> !side.contains(node)).toList();
        Map<Character, Character> nodeOf = new HashMap<>();
        inside.forEach(role -> nodeOf.put(role, in.get(inside.indexOf(role))));
        outside.forEach(role -> nodeOf.put(role, out.get(outside.indexOf(role))));
        return nodeOf;
    }

    private void prepare(History history) {
        Case each = cases.get(history);
        history.note(each.toString());
        history.create(each.before(), each.nodeOf().get('A'), true);
        history.lead(each.nodeOf().get('A'));
        for (char node : each.after()) {
            while (!each.before().contains(node) && !history.learners().contains(node)) {
                history.addLearner(node);
            }
        }
        long last = history.send(1);
        history.holders().forEach(node -> history.awaitApplied(node, last));
    }

    private void holdAtStep(History history) {
        Case each = cases.get(history);
        Set<String> peers = (each.step() == Step.LEARNERS_REMOVED ? each.before() : each.after())
                .stream().map(node -> cluster.network.peer(node).toString()).collect(Collectors.toSet());
        Predicate<EntryMeta> entry = meta -> Set.copyOf(meta.getPeersList()).equals(peers)
                && (meta.getOldPeersCount() > 0) == (each.step() == Step.JOINT);
        history.changeVotersUntil(each.after(), entry);
    }

    private void readAndAwaitStepDowns() throws InterruptedException {
        histories.forEach(history -> history.group.tap.heal());
        for (long waited = 0, pause = 5; waited < STEP_DOWN_MILLIS; waited += pause, pause *= 2) {
            for (Boot boot : cluster.running()) {
                boot.replicas.values().forEach(replica -> replica.reads.catchUp());
            }
            Thread.sleep(pause);
        }
        for (History history : histories) {
            for (char node : Topology.NODES) {
                ReplicaView replica = history.group.check(node);
                if (replica != null
                        && replica.leads()
                        && !Voters.of(replica.configuration())
                                .areQuorum(voter -> cluster.topology().connects(node, cluster.network.node(voter)))) {
                    history.group.report(Invariant.STEPS_DOWN, replica.toString());
                }
            }
        }
        cluster.throwIfViolated();
    }

    private void inEach(Consumer<History> action) {
        try {
            cluster.inParallel(histories, history -> {
                try {
                    action.accept(history);
                } catch (AssertionError e) {
                    throw new AssertionError(e.getMessage() + "\n" + history.describe(), e);
                }
            });
        } catch (CompletionException e) {
            throw new AssertionError(e.getCause().getMessage(), e);
        }
    }
}
