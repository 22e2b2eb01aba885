package io.raftmq.broker;

import io.raftmq.broker.api.Failures;
import io.raftmq.broker.cluster.identity.Identity;
import io.raftmq.broker.cluster.identity.IdentityException;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.RegisterNodeRequest;
import io.raftmq.meta.model.Directory;
import io.raftmq.meta.model.Endpoint;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.store.Membership;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.transport.net.NodeAddress;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Lets the node of a single-node cluster take a new Raft address. Its replicas keep their first peer address as their name, so no
 * log and no group configuration is rewritten, and a crash at any point loses nothing. The metadata records where that name is
 * reached, for nodes that join later.
 */
final class NodeMove {
    private static final int RETRY_MS = 1_000;

    private NodeMove() {}

    /**
     * The name of this directory's replicas.
     *
     * @param assumed the name that the store was opened with
     * @param logged the latest membership in the metadata group's log
     * @throws IdentityException if the node has a new address in a cluster of several nodes
     */
    static PeerAddress name(
            BrokerConfig config, Identity identity, PeerAddress assumed, MetadataImage image, Membership logged)
            throws IdentityException {
        if (image.nodes().isEmpty()) {
            // After a crash the metadata may exist only in the log.
            boolean alone = identity.isFounder()
                    && identity.founders().size() == 1
                    && config.otherInitialNodes().isEmpty()
                    && logged.voters().size() == 1
                    && logged.learners().isEmpty();
            return alone ? logged.voters().iterator().next() : assumed;
        }
        Optional<Node> node = image.node(identity.nodeId());
        Directory directory =
                node.flatMap(known -> known.directory(identity.directory())).orElse(null);
        if (directory == null) {
            return assumed;
        }
        Endpoint registered = node.filter(known -> known.directory().equals(directory))
                .map(Node::raft)
                .orElse(Endpoint.of(directory.peer()));
        if (image.nodes().size() > 1 && !registered.equals(configured(config))) {
            throw new IdentityException("this data directory is registered with Raft address " + registered
                    + ", but the node is configured with " + configured(config)
                    + ": restore advertised.host and raft.port. Only the node of a single-node cluster can change them. To move this one, start a node with a new node.id and an empty data.dir at the new address, run raftmq node drain "
                    + identity.nodeId() + ", stop this node, and run raftmq node remove " + identity.nodeId()
                    + ". To give only clients another address, add a listener; see docs/operations/addresses.md");
        }
        return directory.peer();
    }

    /** Where the Raft transport of the peer with that name listens. */
    static NodeAddress locate(NodeAddress name, BrokerConfig config, PeerAddress self, MetadataImage image) {
        if (name.host().equals(self.host()) && name.port() == self.port()) {
            return new NodeAddress(config.advertisedHost(), config.raftPort());
        }
        for (Node node : image.nodes().values()) {
            if (node.endpoints().hasMoved()
                    && node.peer().host().equals(name.host())
                    && node.peer().port() == name.port()) {
                return new NodeAddress(node.raft().host(), node.raft().port());
            }
        }
        return name;
    }

    /** Holds back other nodes' registrations until the metadata has this node's address: they could not reach it. */
    static ApiHandler<RegisterNodeRequest> guardJoins(
            ApiHandler<RegisterNodeRequest> register,
            BrokerConfig config,
            PeerAddress self,
            Supplier<MetadataImage> images) {
        return (call, request) -> {
            MetadataImage image = images.get();
            boolean unrecorded = image.nodes().size() <= 1
                    && !image.node(config.nodeId())
                            .map(Node::raft)
                            .orElse(Endpoint.of(self))
                            .equals(configured(config));
            if (unrecorded && request.getNode().getId() != config.nodeId()) {
                call.fail(Failures.of(
                        ErrorCode.NOT_READY,
                        "node " + config.nodeId() + " has a new address, which is recorded only at feature level "
                                + FeatureLevel.ADDRESSES + ": run raftmq cluster alter --feature-level "
                                + FeatureLevel.ADDRESSES,
                        RETRY_MS));
            } else {
                register.handle(call, request);
            }
        };
    }

    private static Endpoint configured(BrokerConfig config) {
        return new Endpoint(config.advertisedHost(), config.raftPort());
    }
}
