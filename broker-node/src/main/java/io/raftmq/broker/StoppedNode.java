package io.raftmq.broker;

import io.raftmq.broker.access.Access;
import io.raftmq.broker.cluster.identity.DataDirectory;
import io.raftmq.broker.cluster.identity.Identity;
import io.raftmq.broker.cluster.identity.IdentityException;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.config.LiveSettings;
import io.raftmq.broker.tool.recovery.Coordinator;
import io.raftmq.broker.tool.recovery.LocalSurvivor;
import io.raftmq.broker.tool.recovery.RecoveryException;
import io.raftmq.broker.tool.recovery.RecoveryFiles;
import io.raftmq.broker.tool.recovery.RemoteSurvivor;
import io.raftmq.broker.tool.recovery.Survivor;
import io.raftmq.broker.tool.recovery.SurvivorHandler;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.meta.model.Endpoint;
import io.raftmq.store.FaultHandler;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.raft.RaftStoreOptions;
import io.raftmq.store.raft.StoppedStore;
import io.raftmq.store.transport.net.PeerLocations;
import java.io.IOException;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/** A stopped node's data directory, store and client port, opened for a recovery. It starts no Raft group and serves no client. */
final class StoppedNode implements Coordinator.Network, AutoCloseable {

    private final BrokerConfig config;
    private final ClosingOrder closing = new ClosingOrder();
    private final LocalSurvivor survivor;
    private final NodeAssembly.Network network;

    /** @param beforeWrite see {@link LocalSurvivor} */
    StoppedNode(BrokerConfig config, FaultHandler faults, Runnable beforeWrite) throws IdentityException, IOException {
        this.config = config;
        RecoveryFiles files = new RecoveryFiles(config.dataDir());
        if (files.isFenced()) {
            throw new RecoveryException(files.fencedMessage());
        }
        boolean opened = false;
        try {
            DataDirectory directory = openMember();
            survivor = openSurvivor(config, directory, closing, StoppedStore::open, faults, beforeWrite);
            network = new NodeAssembly(config, new LiveSettings(config), directory, closing)
                    .openNetwork(Access.of(config.access()), UnaryOperator.identity());
            opened = true;
        } finally {
            if (!opened) {
                closing.close();
            }
        }
    }

    static LocalSurvivor openSurvivor(
            BrokerConfig config,
            DataDirectory directory,
            ClosingOrder closing,
            BiFunction<RaftStoreOptions, FaultHandler, StoppedStore> opener,
            FaultHandler faults,
            Runnable beforeWrite)
            throws IdentityException, IOException {
        Identity identity = directory.identity();
        PeerAddress self = new PeerAddress(config.advertisedHost(), config.raftPort(), identity.incarnation());
        StoppedStore store = closing.add(opener.apply(
                Startup.storeOptions(
                        config, directory.openStore(), identity, self, new PeerLocations(UnaryOperator.identity())),
                faults));
        return new LocalSurvivor(config, directory, new RecoveryFiles(config.dataDir()), store, beforeWrite);
    }

    private DataDirectory openMember() throws IdentityException {
        if (DataDirectory.exists(config.dataDir())) {
            DataDirectory directory =
                    closing.add(DataDirectory.open(config.dataDir(), config.nodeId(), UUID.randomUUID()));
            if (directory.identity().isMember()) {
                return directory;
            }
        }
        throw new RecoveryException(config.dataDir() + " holds no data of a cluster: check data.dir, or name node "
                + config.nodeId() + " as lost and run the command on a survivor");
    }

    Survivor survivor() {
        return survivor;
    }

    Coordinator coordinate(SortedSet<Integer> lost) {
        Map<Integer, Endpoint> seeds = new TreeMap<>();
        config.otherInitialNodes().forEach(node -> seeds.put(node.id(), new Endpoint(node.host(), node.clientPort())));
        return new Coordinator(survivor, seeds, lost, this);
    }

    /** Follows a coordinator until it says that the recovery is over. */
    void await(Runnable listening) throws InterruptedException {
        survivor.image().ifPresent(network.addresses()::update);
        SurvivorHandler handler = new SurvivorHandler();
        network.dispatcher().serve(network.unready().wrapping(ApiKey.RECOVER, refusal -> handler));
        listening.run();
        handler.serve(survivor);
    }

    @Override
    public Survivor survivorAt(Endpoint client) {
        return new RemoteSurvivor(network.links(), client, 0);
    }

    @Override
    public boolean answers(Endpoint address) {
        return RemoteSurvivor.answers(address);
    }

    @Override
    public void close() {
        closing.close();
    }
}
