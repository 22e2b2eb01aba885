package io.raftmq.client.cli;

import io.raftmq.client.Admin;
import io.raftmq.client.ClusterDescription;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.ScrubStatus;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.ops.NodeOps;
import io.raftmq.client.ops.json.Json;
import io.raftmq.client.ops.json.NodeJson;
import io.raftmq.client.wire.text.Counts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Scrubs some nodes at the same time and waits for all of them. A node that fails does not stop the others. */
final class ScrubRun implements Shown {
    private static final long POLL_MILLIS = 500;

    private final Set<Integer> nodes;
    private final Map<Integer, ScrubStatus> results = new TreeMap<>();
    private final Map<Integer, String> errors = new TreeMap<>();
    private int errorExit = ExitCodes.OK;

    ScrubRun(Collection<Integer> nodes) {
        this.nodes = new TreeSet<>(nodes);
    }

    /** A standby node that is down fails at once, so that it does not delay the others. */
    static ScrubRun ofAll(ClusterDescription cluster) {
        ScrubRun run = new ScrubRun(List.of());
        for (ClusterDescription.Node node : cluster.nodes()) {
            if (node.standby() && !node.alive()) {
                run.failed(node.id(), "this standby node is down", ExitCodes.UNREACHABLE);
            } else {
                run.nodes.add(node.id());
            }
        }
        return run;
    }

    /** Returns the exit code. */
    int run(Admin admin, long bytesPerSecond, boolean acceptLoss) throws InterruptedException {
        for (int node : nodes) {
            attempt(node, () -> results.put(node, NodeOps.startScrub(admin, node, bytesPerSecond, acceptLoss)));
        }
        while (!running().isEmpty()) {
            Thread.sleep(POLL_MILLIS);
            for (int node : running()) {
                attempt(
                        node,
                        () -> admin.scrubStatus(node)
                                .ifPresentOrElse(
                                        status -> results.put(node, status),
                                        () -> failed(
                                                node,
                                                "the node restarted during the scrub; run the command again",
                                                ExitCodes.FAILED)));
            }
        }
        return results.values().stream().anyMatch(status -> status.unrepaired() > 0) ? ExitCodes.FAILED : errorExit;
    }

    private List<Integer> running() {
        return results.values().stream()
                .filter(status -> !status.finished())
                .map(ScrubStatus::nodeId)
                .toList();
    }

    private void attempt(int node, Runnable call) {
        try {
            call.run();
        } catch (RaftMqException e) {
            failed(node, String.valueOf(e.getMessage()), ExitCodes.of(e));
        }
    }

    private void failed(int node, String why, int exit) {
        results.remove(node);
        errors.put(node, why);
        errorExit = errorExit == ExitCodes.FAILED ? errorExit : exit;
    }

    @Override
    public String text() {
        List<String> lines = new ArrayList<>();
        for (ScrubStatus status : results.values()) {
            lines.add("node " + status.nodeId() + ": " + status.bytesRead() + " bytes read, "
                    + Counts.of(status.entriesRepaired(), "entry", "entries") + " repaired, "
                    + Counts.of(status.unrepaired(), "finding") + " not repaired");
            status.findings()
                    .forEach(finding -> lines.add((finding.givenUp()
                                    ? "  GIVEN UP: "
                                    : finding.repaired() ? "  repaired: " : "  NOT REPAIRED: ")
                            + finding.description()));
        }
        errors.forEach((node, why) -> lines.add("node " + node + ": not scrubbed: " + why));
        return String.join("\n", lines);
    }

    @Override
    public Object json() {
        return Json.map(
                "nodes",
                NodeJson.SCRUB.jsonArray(results.values()),
                "errors",
                errors.entrySet().stream()
                        .map(error -> Json.map("node", error.getKey(), "message", error.getValue()))
                        .toList());
    }
}
