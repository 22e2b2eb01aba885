package io.raftmq.broker.partition.model.keyed;

/** An entry whose time is over, and which that was. */
public record Due(KeyHash key, long forgetAtMs) {}
