package io.raftmq.store.raft;

import io.raftmq.store.commitlog.CommitLog;
import io.raftmq.store.state.StateStore;
import io.raftmq.store.transport.RaftTransport;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * What all groups of a node share.
 *
 * @param pool for work that may block: replays at the start, fetched snapshots, trims
 */
record HostResources(
        RaftStoreOptions options,
        CommitLog commitLog,
        SharedAppender appender,
        StateStore state,
        RaftTransport transport,
        EntryRepairs repairs,
        ExecutorService pool,
        LogCacheBudget logCache,
        HostCounters counters,
        AtomicBoolean keepsLogForStandby) {}
