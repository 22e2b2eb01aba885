package io.raftmq.store;

import java.util.List;

/**
 * What a scrub pass has done so far.
 *
 * @param pass its number since the store was opened, from 1
 * @param finished whether it has ended; if it ended early, a finding says so
 * @param bytesRead from the disk
 * @param entriesRepaired on this node while it ran
 * @param unrepaired how many findings were not repaired, also those that are not listed
 * @param findings the first hundred
 */
public record ScrubReport(
        long pass,
        boolean finished,
        long bytesRead,
        long entriesRepaired,
        long unrepaired,
        List<ScrubFinding> findings) {
    public ScrubReport {
        findings = List.copyOf(findings);
    }
}
