package io.raftmq.store;

/**
 * One piece of corruption that a scrub pass found.
 *
 * @param description what is corrupt, and what was done or is to be done about it
 * @param repaired false if it needs an operator, or a peer that is not available
 * @param givenUp whether the repair was to give up an entry
 */
public record ScrubFinding(String description, boolean repaired, boolean givenUp) {
    public ScrubFinding(String description, boolean repaired) {
        this(description, repaired, false);
    }
}
