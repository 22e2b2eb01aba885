package io.raftmq.broker.partition.model.tier;

/** A chunk that nothing has referred to since the given group time. It is listed until its object is deleted. */
public record DeadChunk(Chunk chunk, long deadSinceMs) {}
