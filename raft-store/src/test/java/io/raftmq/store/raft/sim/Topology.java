package io.raftmq.store.raft.sim;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Which nodes run and which of them reach each other. Nodes are named by the letters of {@link #NODES}.
 *
 * @param down the nodes that do not run
 * @param cutOff one side of a network partition; empty if there is none
 * @param silent whether the partition delays frames without closing connections
 */
record Topology(Set<Character> down, Set<Character> cutOff, boolean silent) {
    static final List<Character> NODES = List.of('A', 'B', 'C', 'D', 'E');
    static final Topology HEALTHY = new Topology(Set.of(), Set.of(), false);

    boolean isUp(char node) {
        return !down.contains(node);
    }

    boolean connects(char from, char to) {
        return isUp(from) && isUp(to) && cutOff.contains(from) == cutOff.contains(to);
    }

    /** The running nodes on each side of the partition. */
    List<Set<Character>> sides() {
        return Stream.of(true, false).map(this::side).toList();
    }

    private Set<Character> side(boolean isCutOff) {
        Set<Character> side = new TreeSet<>(NODES);
        side.removeIf(node -> !isUp(node) || cutOff.contains(node) != isCutOff);
        return side;
    }

    Topology withDown(Set<Character> nodes) {
        return new Topology(Set.copyOf(nodes), cutOff, silent);
    }

    /** The nodes that {@code letters} names. */
    static Set<Character> nodes(String letters) {
        Set<Character> nodes = new TreeSet<>();
        letters.chars().forEach(letter -> nodes.add((char) letter));
        return nodes;
    }
}
