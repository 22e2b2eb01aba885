package io.raftmq.store;

import io.netty.util.NetUtil;

/**
 * A replica's address: its node's Raft endpoint and the incarnation of the node's data directory. A node that lost its
 * disk rejoins with a new {@code incarnation}, so it cannot vote as the replica whose state it lost.
 *
 * @param host a host name or an IP address; an IPv6 address in brackets
 * @param port the Raft port, 1 to 65535
 * @param incarnation the data directory's number at that address, from 0, assigned by the metadata group
 */
public record PeerAddress(String host, int port, int incarnation) {
    public PeerAddress {
        if (host.isEmpty() || !hasUnambiguousHost(host) || port < 1 || port > 65535 || incarnation < 0) {
            throw new IllegalArgumentException("not a peer address: " + host + ":" + port + ":" + incarnation);
        }
    }

    /** Parses the format of {@link #toString()}. */
    public static PeerAddress parse(String text) {
        int last = text.lastIndexOf(':');
        int first = text.lastIndexOf(':', last - 1);
        if (first < 0) {
            throw new IllegalArgumentException("not a peer address (host:port:incarnation): " + text);
        }
        return new PeerAddress(
                text.substring(0, first),
                Integer.parseInt(text.substring(first + 1, last)),
                Integer.parseInt(text.substring(last + 1)));
    }

    /** Whether a port can follow the host: it has no colon, or is an IPv6 address in brackets and without a zone. */
    public static boolean hasUnambiguousHost(String host) {
        return host.indexOf(':') < 0
                ? !host.startsWith("[")
                : host.startsWith("[") && host.indexOf('%') < 0 && NetUtil.isValidIpV6Address(host);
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
