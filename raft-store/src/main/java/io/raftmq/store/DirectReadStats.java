package io.raftmq.store;

/**
 * What has become of the entries that the log wanted to read past the page cache since it was opened. Those that it could not read
 * so were left to the cache: their readers got them all the same, for more of the processors' time.
 *
 * @param bytes of the records that were read so
 * @param withoutMemory entries for which no memory was free, since answers before them had not left yet
 * @param failed entries that the disk did not give so
 */
public record DirectReadStats(long bytes, long withoutMemory, long failed) {}
