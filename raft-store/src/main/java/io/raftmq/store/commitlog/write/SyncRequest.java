package io.raftmq.store.commitlog.write;

/** Wants what was written before to be on the disk, whoever wrote it. */
public final class SyncRequest extends Request {}
