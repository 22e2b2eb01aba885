package io.raftmq.broker.partition.result;

import java.util.Map;

/**
 * What a trim leaves, and what it takes from whom.
 *
 * @param logStart the oldest offset that is retained then
 * @param skipped by group, how many messages go that it had not consumed; groups that lose none are not in it
 * @param stoppedShort whether it had too much to do in one step, so that another trim would go further
 */
public record Trimmed(long logStart, Map<String, Long> skipped, boolean stoppedShort) {}
