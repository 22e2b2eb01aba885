package io.raftmq.broker.request.common;

import io.raftmq.broker.cluster.ImageWaits;
import io.raftmq.broker.cluster.MetadataForwarder;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.config.LiveSettings;
import io.raftmq.broker.metrics.BrokerCounters;
import io.raftmq.broker.net.PeerLinks;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.broker.replica.backlog.BacklogWatch;
import io.raftmq.broker.replica.disk.SendGate;
import io.raftmq.broker.replica.host.Quarantine;
import io.raftmq.broker.replica.runtime.Partitions;
import io.raftmq.broker.request.quota.Quotas;
import io.raftmq.meta.runtime.MetadataService;
import io.raftmq.store.raft.Scrubber;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/** The parts of a running node that request handlers are built from. */
public record NodeServices(
        BrokerConfig config,
        LiveSettings settings,
        MetadataService meta,
        MetadataForwarder metaForwarder,
        ImageWaits images,
        PeerLinks links,
        Partitions partitions,
        Quarantine quarantine,
        Scrubber scrubber,
        BrokerCounters counters,
        TierStore tier,
        Quotas quotas,
        SendGate sendGate,
        BacklogWatch backlog,
        IntSupplier diskUsedPercent,
        IntSupplier openConnections,
        LongSupplier monotonicNanos) {}
