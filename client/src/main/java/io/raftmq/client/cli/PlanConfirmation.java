package io.raftmq.client.cli;

import io.raftmq.client.cli.support.Shown;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CancellationException;
import picocli.CommandLine.Option;

/** Prints a plan and asks before it is carried out. Unlike a {@link Confirmation}, it refuses where it cannot ask. */
final class PlanConfirmation {
    @Option(
            names = {"-y", "--yes"},
            description = "Carry out the plan without asking. Required without a terminal")
    private boolean yes;

    /** @throws CancellationException unless the plan is confirmed */
    void require(RootCommand root, Shown plan) throws IOException {
        root.print(plan);
        if (yes) {
            return;
        }
        if (!root.terminal().in() || !root.terminal().err()) {
            throw new CancellationException("nothing was changed; add --yes to carry out this plan");
        }
        root.progress().print("Carry out this plan? [y/N] ");
        root.progress().flush();
        byte[] answer = new LineReader(root.in(), 4_096).next();
        if (answer == null
                || !new String(answer, StandardCharsets.UTF_8).strip().matches("(?i)y|yes")) {
            throw new CancellationException("cancelled; nothing was changed");
        }
    }
}
