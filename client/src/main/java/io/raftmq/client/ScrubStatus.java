package io.raftmq.client;

import java.util.List;

/**
 * What a requested scrub of a node has done so far; see {@link Admin#startScrub}.
 *
 * @param finished whether the pass has ended; if it ended early, a finding says so
 * @param entriesRepaired log entries that the node fetched from other replicas while the pass ran
 * @param unrepaired how many findings were not repaired, also those that are not listed
 * @param findings the first hundred
 */
public record ScrubStatus(
        int nodeId, boolean finished, long bytesRead, long entriesRepaired, long unrepaired, List<Finding> findings) {
    public ScrubStatus {
        findings = List.copyOf(findings);
    }

    /** One piece of corruption, and what was done or is to be done about it. */
    public record Finding(String description, boolean repaired) {}
}
