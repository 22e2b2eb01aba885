package io.raftmq.broker.gateway.grpc.route;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Chooses the addresses of a client's queues, as indexes into its own list. A client keeps one connection for each set, and takes
 * minutes to notice that its node is frozen. The SDKs shuffle or sort a set, so a node can be avoided only by leaving it out.
 */
final class AddressSets {
    /** A producer makes three attempts. */
    static final int COUNT = 3;

    /** What this node knows about an address. */
    enum State {
        /** This node, if it serves the active site. It carries the client's route polls. */
        HERE,
        UP,
        DOWN,
        STANDBY,
        /** No node advertises it. It may be a load balancer or a mapped port, or lead nowhere. */
        UNKNOWN
    }

    private final List<State> states;
    private final List<Integer> active;
    private final boolean recognized;
    private final int seed;

    /** @param seed differs between clients, to spread them evenly */
    AddressSets(List<State> states, int seed) {
        this.states = states;
        this.seed = seed;
        List<Integer> outsideStandby = without(State.STANDBY, own());
        this.active = outsideStandby.isEmpty() ? own() : outsideStandby;
        this.recognized = !without(State.UNKNOWN, outsideStandby).isEmpty();
    }

    /** The client's own list, on whose connection it polls routes. */
    List<Integer> own() {
        return IntStream.range(0, states.size()).boxed().toList();
    }

    /**
     * Sets that do not change when a node fails. Each leaves out another third of the active site, so that no node has all
     * connections, and keeps two addresses, so that it survives a node's stop. Where that is impossible, the sets differ only
     * in order, which gives some SDKs independent connections.
     */
    List<List<Integer>> stable() {
        int size = active.size();
        return IntStream.range(0, Math.min(COUNT, size))
                .mapToObj(set -> recognized && size >= COUNT
                        ? IntStream.range(0, size).filter(i -> Math.floorMod((long) seed + i, size) % COUNT != set)
                        : IntStream.range(0, size).map(i -> (set + i) % size))
                .map(positions -> positions.mapToObj(active::get).toList())
                .toList();
    }

    /** The stable sets without failed nodes. A client discards a route unless it can connect to each of its sets. */
    List<List<Integer>> live() {
        List<List<Integer>> sets = stable().stream()
                .map(set -> without(State.DOWN, set))
                .filter(set -> set.size() >= Math.min(2, active.size()))
                .filter(set -> !recognized || !without(State.UNKNOWN, set).isEmpty())
                .distinct()
                .toList();
        if (!sets.isEmpty()) {
            return sets;
        }
        // The connection for the client's own list is known to work, but it must not draw traffic to the standby site.
        List<Integer> up = without(State.DOWN, active);
        boolean mayBeAtStandby = states.contains(State.STANDBY) && !states.contains(State.HERE);
        return List.of(!mayBeAtStandby ? own() : up.isEmpty() ? active : up);
    }

    /** The live sets without this node, if there are any. One frozen node then cannot block both them and the next route. */
    List<List<Integer>> elsewhere() {
        List<List<Integer>> live = live();
        List<List<Integer>> others = live.stream()
                .filter(set -> without(State.HERE, set).equals(set))
                .toList();
        return others.isEmpty() ? live : others;
    }

    private List<Integer> without(State state, List<Integer> set) {
        return set.stream().filter(index -> states.get(index) != state).toList();
    }
}
