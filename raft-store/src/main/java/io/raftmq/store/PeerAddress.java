package io.raftmq.store;

/**
 * A replica's address: its node's Raft endpoint and the incarnation of the node's data directory. A node that lost its
 * disk rejoins with a new {@code incarnation}, so it cannot vote as the replica whose state it lost.
 *
 * @param host an IP address or host name
 * @param port the Raft port, 1 to 65535
 * @param incarnation the data directory's number at that address, from 0, assigned by the metadata group
 */
public record PeerAddress(String host, int port, int incarnation) {
    public PeerAddress {
        if (host.isEmpty() || host.indexOf(':') >= 0 || port < 1 || port > 65535 || incarnation < 0) {
            throw new IllegalArgumentException("not a peer address: " + host + ":" + port + ":" + incarnation);
        }
    }

    /** Parses the format of {@link #toString()}. */
    public static PeerAddress parse(String text) {
        String[] parts = text.split(":", -1);
        if (parts.length != 3) {
            throw new IllegalArgumentException("not a peer address (host:port:incarnation): " + text);
        }
        return new PeerAddress(parts[0], Integer.parseInt(parts[1]), Integer.parseInt(parts[2]));
    }

    // Written out, here and in other keys that are looked up for thousands of groups: where the JVM compiles no further
    // than C1, as on small machines, a record's own are called through method handles each time.

    @Override
    public boolean equals(Object other) {
        return other instanceof PeerAddress that
                && port == that.port
                && incarnation == that.incarnation
                && host.equals(that.host);
    }

    @Override
    public int hashCode() {
        return (host.hashCode() * 31 + port) * 31 + incarnation;
    }

    @Override
    public String toString() {
        return host + ":" + port + ":" + incarnation;
    }
}
