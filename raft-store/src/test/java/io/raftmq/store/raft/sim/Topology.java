package io.raftmq.store.raft.sim;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/**
 * Which nodes run and which of them reach each other. Nodes are named by the letters of {@link #NODES}.
 *
 * @param down the nodes that do not run
 * @param blocked the connections that the first node opens to the second do not work
 * @param muted no bytes get from the first node to the second, on either's connection
 * @param silent whether a blocked link or a dead node holds frames back without closing connections
 */
record Topology(Set<Character> down, Set<Way> blocked, Set<Way> muted, boolean silent) {
    static final List<Character> NODES = List.of('A', 'B', 'C', 'D', 'E');
    static final Topology HEALTHY = new Topology(Set.of(), Set.of(), Set.of(), false);

    /** One direction between two nodes. */
    record Way(char from, char to) {
        @Override
        public String toString() {
            return from + ">" + to;
        }
    }

    static Set<Way> ways(BiPredicate<Character, Character> test) {
        Set<Way> ways = new HashSet<>();
        NODES.forEach(from -> NODES.stream()
                .filter(to -> !to.equals(from) && test.test(from, to))
                .forEach(to -> ways.add(new Way(from, to))));
        return ways;
    }

    boolean isUp(char node) {
        return !down.contains(node);
    }

    /** Whether a connection from {@code from} to {@code to} works. */
    boolean connects(char from, char to) {
        return isUp(from) && isUp(to) && (blocked.isEmpty() || !blocked.contains(new Way(from, to)));
    }

    boolean isMuted(char from, char to) {
        return !muted.isEmpty() && muted.contains(new Way(from, to));
    }

    boolean hasLinkFault() {
        return !blocked.isEmpty() || !muted.isEmpty();
    }

    /** The running nodes on each side of a partition. Not meaningful for other faults of links. */
    List<Set<Character>> sides() {
        return NODES.stream().filter(this::isUp).map(this::side).distinct().toList();
    }

    private Set<Character> side(char node) {
        Set<Character> side = new TreeSet<>(NODES);
        side.removeIf(other -> !connects(node, other));
        return side;
    }

    Topology withDown(Set<Character> nodes) {
        return new Topology(Set.copyOf(nodes), blocked, muted, silent);
    }

    Topology withLinks(Set<Way> nowBlocked, Set<Way> nowMuted, boolean silently) {
        return new Topology(down, Set.copyOf(nowBlocked), Set.copyOf(nowMuted), silently);
    }

    /** The nodes that {@code letters} names. */
    static Set<Character> nodes(String letters) {
        Set<Character> nodes = new TreeSet<>();
        letters.chars().forEach(letter -> nodes.add((char) letter));
        return nodes;
    }
}
