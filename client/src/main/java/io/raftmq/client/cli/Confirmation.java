package io.raftmq.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftmq.client.wire.Printable;
import java.io.IOException;
import java.util.concurrent.CancellationException;
import picocli.CommandLine.Option;

/** The question before a deletion. It is asked only on a terminal, so pipes and scheduled jobs never wait for it. */
final class Confirmation {
    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation on a terminal")
    private boolean yes;

    /** @throws CancellationException unless the answer is yes */
    void ask(RootCommand root, String question) throws IOException {
        ask(root, question, "nothing was deleted");
    }

    void ask(RootCommand root, String question, String otherwise) throws IOException {
        if (yes
                || !root.terminal().in()
                || !root.terminal().out()
                || !root.terminal().err()) {
            return;
        }
        root.progress().print(Printable.line(question) + " [y/N] ");
        root.progress().flush();
        byte[] answer = new LineReader(root.in(), 4_096).next();
        if (answer == null || !new String(answer, UTF_8).strip().matches("(?i)y|yes")) {
            throw new CancellationException("cancelled; " + otherwise);
        }
    }
}
