package io.raftmq.meta.model;

import io.raftmq.store.PeerAddress;

/**
 * A host and a port where something listens.
 *
 * @param host a host name or an IP address (IPv6 in brackets), at most 255 characters; empty = unknown
 * @param port 1 to 65535; 0 = unknown
 */
public record Endpoint(String host, int port) {
    /** Not known yet. */
    public static final Endpoint UNKNOWN = new Endpoint("", 0);

    public Endpoint {
        if (host.length() > 255
                || !PeerAddress.hasUnambiguousHost(host)
                || host.indexOf(' ') >= 0
                || port < 0
                || port > 65535) {
            throw new IllegalArgumentException("invalid host or port: " + host + ":" + port);
        }
    }

    public static Endpoint of(PeerAddress peer) {
        return new Endpoint(peer.host(), peer.port());
    }

    public boolean isIpv6() {
        return host.startsWith("[");
    }

    /** Reads {@code host:port}. */
    public static Endpoint parse(String text) {
        int colon = text.lastIndexOf(':');
        if (colon < 1) {
            throw new IllegalArgumentException("expected host:port, not " + text);
        }
        return new Endpoint(text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
