package io.raftmq.client.cli;

import io.raftmq.client.RaftMqClient;
import io.raftmq.client.wire.text.Terminal;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.Writer;
import picocli.CommandLine;

/** The tool's commands and options, for the tests of the manual. */
public final class CliModel {
    private CliModel() {}

    public static CommandLine commandLine() {
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        RootCommand root = new RootCommand(
                RaftMqClient::connect,
                InputStream.nullInputStream(),
                OutputStream.nullOutputStream(),
                nowhere,
                nowhere,
                Surroundings.of(Terminal.NONE, false));
        return Commands.all(root);
    }
}
