package io.raftmq.broker.net;

import io.raftmq.broker.access.ClientNetwork;
import io.raftmq.meta.limit.Limit;
import io.raftmq.meta.limit.LimitUsage;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/** Counts open connections, in all, by address and by IPv6 /64 network. Thread-safe. */
final class ConnectionLimits {
    /** This part of them is kept for the cluster's nodes, which clients must not shut out. */
    private static final int PART_FOR_NODES = 16;

    private int most;
    private int mostPerAddress;
    private final Map<InetAddress, Integer> byAddress = new HashMap<>();
    private final Map<InetAddress, Integer> byNetwork = new HashMap<>();
    private int open;

    ConnectionLimits(int most, int mostPerAddress) {
        this.most = most;
        this.mostPerAddress = mostPerAddress;
    }

    synchronized void change(int newMost, int newMostPerAddress) {
        most = newMost;
        mostPerAddress = newMostPerAddress;
    }

    /** Counts a connection in, if there is room for it; else says which bound is reached. */
    synchronized Admission admit(InetAddress address, Predicate<InetAddress> isNode) {
        if (open >= most || (open >= most - most / PART_FOR_NODES && !isNode.test(address))) {
            return new Admission(
                    false,
                    "the node has reached its limit of " + most
                            + " open connections; close unused clients, or raise net.max-connections");
        }
        int fromThere = byAddress.getOrDefault(address, 0);
        InetAddress network = ClientNetwork.of(address);
        // Nodes often share their /64 with clients, which must not lock them out.
        if (fromThere >= mostPerAddress
                || (byNetwork.getOrDefault(network, 0) >= mostPerAddress && !isNode.test(address))) {
            return new Admission(
                    false,
                    mostPerAddress + " connections are open from this address"
                            + (network.equals(address) ? "" : "'s /64 network")
                            + ", which is the limit; close unused clients, or raise net.max-connections-per-address");
        }
        open++;
        byAddress.put(address, fromThere + 1);
        byNetwork.merge(network, 1, Integer::sum);
        return new Admission(true, "");
    }

    /** Counts an admitted connection out. */
    synchronized void leave(InetAddress address) {
        open--;
        byAddress.computeIfPresent(address, (key, count) -> count > 1 ? count - 1 : null);
        byNetwork.computeIfPresent(ClientNetwork.of(address), (key, count) -> count > 1 ? count - 1 : null);
    }

    synchronized void measure(LimitUsage usage) {
        usage.add(Limit.CONNECTIONS, open, most - most / PART_FOR_NODES);
        byNetwork.forEach((network, count) -> usage.add(
                Limit.ADDRESS_CONNECTIONS,
                count,
                mostPerAddress,
                () -> "address " + network.getHostAddress() + (byAddress.containsKey(network) ? "" : "/64")));
    }

    synchronized int open() {
        return open;
    }

    /** Whether a connection may stay, and why not. */
    record Admission(boolean granted, String refusal) {}
}
