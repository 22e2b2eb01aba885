package io.raftmq.broker.partition.result;

import java.util.List;

/**
 * The results of a batch of claims, in the request's order.
 *
 * @param settled false for a settlement whose claim was lost
 * @param claims one without a verdict was refused because the table is full
 */
public record ClaimBatchAnswer(List<Boolean> settled, List<ClaimAnswer> claims) {}
