package io.raftmq.broker.monitor.stats;

import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.config.LiveSettings;
import io.raftmq.broker.metrics.BrokerCounters;
import io.raftmq.broker.net.PeerLinks;
import io.raftmq.broker.net.Serving;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.broker.replica.backlog.BacklogWatch;
import io.raftmq.broker.replica.disk.DiskPressure;
import io.raftmq.broker.replica.host.DiskWatch;
import io.raftmq.broker.replica.host.Quarantine;
import io.raftmq.broker.replica.runtime.Partitions;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.store.raft.RaftStore;
import java.util.function.Supplier;

/** The parts of a node that statistics are read from. */
public record StatsSources(
        BrokerConfig config,
        LiveSettings settings,
        Supplier<MetadataImage> image,
        RaftStore store,
        Partitions partitions,
        Quarantine quarantine,
        DiskWatch disk,
        DiskPressure pressure,
        BacklogWatch backlog,
        BrokerCounters counters,
        PeerLinks links,
        Serving serving,
        TierStore tier) {}
