package io.raftmq.broker.partition.model.group;

/**
 * Names one group's spilled rows.
 *
 * @param generation rises when the rows are discarded, so that no reader has to wait for their deletion
 */
public record SpillId(int group, int generation) {}
