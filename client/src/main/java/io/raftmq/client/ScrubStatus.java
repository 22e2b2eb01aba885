package io.raftmq.client;

import java.util.List;

/**
 * The progress of a scrub that {@link Admin#startScrub} started.
 *
 * @param finished whether the scrub has ended; if it ended early, a finding says so
 * @param entriesRepaired the number of log entries that the node fetched from other replicas during the scrub
 * @param unrepaired the number of unrepaired findings, including those that are not listed
 * @param findings the first 100 findings
 */
public record ScrubStatus(
        int nodeId, boolean finished, long bytesRead, long entriesRepaired, long unrepaired, List<Finding> findings) {
    public ScrubStatus {
        findings = List.copyOf(findings);
    }

    /**
     * A case of corruption, with the action that was taken or is needed.
     *
     * @param givenUp whether the repair was to give up an entry, whose messages are lost
     */
    public record Finding(String description, boolean repaired, boolean givenUp) {
        public Finding(String description, boolean repaired) {
            this(description, repaired, false);
        }
    }
}
