package io.raftmq.chaos.cluster;

import java.nio.file.Path;

/**
 * Where one node of a local cluster lives.
 *
 * @param host where clients and other nodes dial it; they may reach it through something in between
 * @param home its directory under the cluster's: configuration and data
 */
public record NodeLayout(int id, String host, int clientPort, int raftPort, int httpPort, Path home) {
    /** The address all local nodes listen on, as in {@code deploy/cluster}; an IPv6 address is in brackets. */
    public static final String HOST = System.getenv()
            .getOrDefault("RAFTMQ_CLUSTER_HOST", "")
            .replaceFirst("^$", "127.0.0.1")
            .replaceFirst("^[^\\[]*:.*", "[$0]");

    /** Its configuration file. */
    public Path config() {
        return home.resolve("node.properties");
    }

    /** Everything it stores. */
    public Path data() {
        return home.resolve("data");
    }

    /** What it prints. */
    public Path log() {
        return home.resolveSibling("n" + id + ".log");
    }

    /** Its process id, where a script started it. */
    public Path pidFile() {
        return home.resolveSibling("n" + id + ".pid");
    }

    /** Its name server port for RocketMQ clients, if the cluster serves them. */
    public int nameServerPort() {
        return clientPort + 30;
    }

    /** Its broker port for them. */
    public int rocketMqBrokerPort() {
        return clientPort + 40;
    }

    /** Its port for RocketMQ's gRPC clients. */
    public int grpcPort() {
        return clientPort + 50;
    }

    /** Its client endpoint. */
    public String client() {
        return host + ":" + clientPort;
    }
}
