package io.raftmq.client;

import java.util.List;

/**
 * The result of {@link Admin#diagnose}.
 *
 * @param findings the most severe first; empty if all checks passed
 */
public record Diagnosis(String clusterId, int nodes, int respondingNodes, int partitions, List<Finding> findings) {
    public Diagnosis {
        findings = List.copyOf(findings);
    }

    /** In ascending order. */
    public enum Severity {
        /** Worth knowing, and may be intended. */
        INFO,
        /** The cluster works, but with less redundancy or headroom than it should have; or a check could not be run. */
        WARNING,
        /** Data is unavailable or at risk now. */
        CRITICAL
    }

    /**
     * One problem.
     *
     * @param check the check's stable name, such as {@code disk-space}
     * @param node the node's id, or -1 if the finding is about the cluster
     * @param advice what to do
     */
    public record Finding(Severity severity, String check, int node, String problem, String advice) {
        /** Two lines of text. */
        @Override
        public String toString() {
            return severity + " " + check + ": " + Escapes.line(problem) + "\n  What to do: " + Escapes.line(advice);
        }
    }

    public boolean has(Severity severity) {
        return findings.stream().anyMatch(finding -> finding.severity() == severity);
    }

    /** The findings and a summary, as {@code raftmq doctor} prints them. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        findings.forEach(finding -> text.append(finding).append("\n\n"));
        return text + "Nodes responding: " + respondingNodes + " of " + nodes + ". Partitions: " + partitions + ". "
                + (has(Severity.CRITICAL) || has(Severity.WARNING)
                        ? "Critical: " + count(Severity.CRITICAL) + ". Warnings: " + count(Severity.WARNING) + "."
                        : "No problems found.");
    }

    private long count(Severity severity) {
        return findings.stream()
                .filter(finding -> finding.severity() == severity)
                .count();
    }
}
