package io.raftmq.store;

import java.util.List;

/**
 * The progress of a scrub pass.
 *
 * @param pass its number since the store was opened, from 1
 * @param finished whether it has ended; if it ended early, a finding says so
 * @param bytesRead bytes read from the disk
 * @param entriesRepaired entries repaired on this node during the pass
 * @param unrepaired the number of findings that were not repaired, including unlisted ones
 * @param findings the first hundred findings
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
