package io.raftmq.store;

/**
 * One piece of corruption that a scrub pass found.
 *
 * @param description what is corrupt, and what was done or is to be done about it
 * @param repaired false if it needs an operator, or a peer that is not available
 */
public record ScrubFinding(String description, boolean repaired) {}
