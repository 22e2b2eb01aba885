package io.raftmq.chaos.failover;

import io.raftmq.chaos.cluster.ProcessCluster;
import io.raftmq.chaos.network.Links;
import java.util.Arrays;
import java.util.Locale;

/** A way in which a cluster loses a node that leads. */
public enum LeaderLoss {
    /** {@code kill -9}. */
    KILLED {
        @Override
        void take(ProcessCluster cluster, int node) {
            cluster.kill(node);
        }

        @Override
        void giveBack(ProcessCluster cluster, int node) {
            cluster.launch(node);
        }
    },
    /** SIGSTOP: its connections stay, and nothing answers. */
    FROZEN {
        @Override
        void take(ProcessCluster cluster, int node) {
            cluster.pause(node);
        }

        @Override
        void giveBack(ProcessCluster cluster, int node) {
            cluster.resume(node);
        }
    },
    /** Nothing passes between it and its peers; clients still reach it. */
    ISOLATED {
        @Override
        void take(ProcessCluster cluster, int node) {
            MUTE.take(cluster, node);
            DEAF.take(cluster, node);
        }
    },
    /** Isolated on one side: what it sends does not reach its peers. */
    MUTE {
        @Override
        void take(ProcessCluster cluster, int node) {
            Links links = cluster.network().orElseThrow().links();
            links.peersOf(node).forEach(peer -> links.cut(node, peer));
        }
    },
    /** Isolated on the other side: what its peers send does not reach it, and they still hear it. */
    DEAF {
        @Override
        void take(ProcessCluster cluster, int node) {
            Links links = cluster.network().orElseThrow().links();
            links.peersOf(node).forEach(peer -> links.cut(peer, node));
        }
    };

    abstract void take(ProcessCluster cluster, int node);

    /** Heals the network, unless the loss is of another kind. */
    void giveBack(ProcessCluster cluster, int node) {
        cluster.network().orElseThrow().healAndReset();
    }

    boolean needsNetwork() {
        return this != KILLED && this != FROZEN;
    }

    /** As users write it. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The kind of that {@link #text()}. */
    public static LeaderLoss of(String text) {
        return Arrays.stream(values())
                .filter(kind -> kind.text().equals(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown leader failure '" + text + "'; use one of "
                        + Arrays.stream(values()).map(LeaderLoss::text).toList()));
    }
}
