package io.raftmq.store;

/**
 * Direct I/O reads since the log was opened. An entry that cannot be read directly is read through the page cache
 * instead, which costs more CPU.
 *
 * @param bytes bytes of records read with direct I/O
 * @param withoutMemory entries for which no buffer was free, because earlier responses were still in flight
 * @param failed entries whose direct read failed
 */
public record DirectReadStats(long bytes, long withoutMemory, long failed) {}
