package io.raftmq.broker.gateway.grpc.route;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Chooses the node of each queue. Rotation n lists the client's addresses from the nth on. The client keeps a connection for each
 * rotation, to the first address that accepts it, and takes minutes to notice that a node is frozen. It asks for routes on rotation 0.
 */
public final class Rotations {
    public static final int MAX_ADDRESSES = 64;

    /** A producer tries a send on up to three broker names. */
    private static final int MIN_WRITABLE = 3;

    /** Concurrent receives. A node of 0.2.0 also needs them all: there queue n has only the partitions n, n + 8 and so on. */
    private static final int MAX_RECEIVES = 8;

    private final int addresses;
    private final List<Integer> up;

    /** Those outside the standby site; all, if the client lists no others. */
    private final List<Integer> active;

    Rotations(int addresses, IntPredicate isDown) {
        this(addresses, isDown, index -> false);
    }

    Rotations(int addresses, IntPredicate isDown, IntPredicate isOnStandby) {
        this.addresses = addresses;
        List<Integer> all = IntStream.range(0, addresses).boxed().toList();
        List<Integer> preferred =
                all.stream().filter(index -> !isOnStandby.test(index)).toList();
        this.active = preferred.isEmpty() ? all : preferred;
        List<Integer> responding =
                active.stream().filter(index -> !isDown.test(index)).toList();
        // A standby node that has lost its link finds the whole active site down.
        this.up = responding.isEmpty() && active.size() < addresses ? active : responding;
    }

    /** The indexes of a rotation's addresses, the standby site's last. Rotation 0 must equal the client's own list. */
    List<Integer> order(int rotation) {
        return IntStream.range(0, addresses)
                .mapToObj(index -> (rotation + index) % addresses)
                .sorted(Comparator.comparing(index -> rotation > 0 && !active.contains(index)))
                .toList();
    }

    /** A FIFO send makes all attempts on one queue. Avoiding rotation 0 keeps one frozen node from blocking the next route too. */
    List<Integer> forSends() {
        List<Integer> others = upWithoutFirst();
        List<Integer> chosen = others.size() >= 2 ? others : up.isEmpty() ? List.of(0) : up;
        List<Integer> queues = new ArrayList<>();
        while (queues.size() < MIN_WRITABLE) {
            queues.addAll(chosen);
        }
        return queues;
    }

    /** At least one queue for each active address. They do not change when a node fails: the others take over. */
    List<Integer> forReceives(int partitions, int seed) {
        return IntStream.range(0, Math.max(active.size(), Math.min(MAX_RECEIVES, partitions)))
                .mapToObj(id -> active.get(Math.floorMod((long) seed + id, active.size())))
                .toList();
    }

    /** For a client with one queue, which moves with its next assignment. */
    List<Integer> forOneReceive(int seed) {
        List<Integer> others = upWithoutFirst();
        return List.of(others.isEmpty() ? 0 : others.get(Math.floorMod(seed, others.size())));
    }

    private List<Integer> upWithoutFirst() {
        return up.stream().filter(rotation -> rotation > 0).toList();
    }
}
