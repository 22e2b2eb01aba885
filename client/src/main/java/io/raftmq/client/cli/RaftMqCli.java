package io.raftmq.client.cli;

import io.raftmq.client.ClientOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.cli.support.Units;
import io.raftmq.client.wire.text.Arguments;
import io.raftmq.client.wire.text.Terminal;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine;

/** Where the command line tool begins. */
public final class RaftMqCli {
    private final Function<ClientOptions, RaftMqClient> connector;
    private final InputStream in;
    private final OutputStream out;
    private final OutputStream err;
    private final Surroundings surroundings;

    RaftMqCli(Function<ClientOptions, RaftMqClient> connector, InputStream in, OutputStream out, OutputStream err) {
        this(connector, in, out, err, Surroundings.of(Terminal.NONE, false));
    }

    RaftMqCli(
            Function<ClientOptions, RaftMqClient> connector,
            InputStream in,
            OutputStream out,
            OutputStream err,
            Surroundings surroundings) {
        this.surroundings = surroundings;
        this.connector = connector;
        this.in = in;
        this.out = out;
        this.err = err;
    }

    /** Runs one command and ends the process with its exit code. */
    public static void main(String[] args) {
        // Not System.out: a PrintStream hides that the reader of a pipe has gone.
        RaftMqCli cli = new RaftMqCli(
                RaftMqClient::connect,
                System.in,
                new FileOutputStream(FileDescriptor.out),
                new FileOutputStream(FileDescriptor.err),
                Surroundings.of(Terminal.ofThisProcess(), true));
        System.exit(cli.run(args));
    }

    /** Runs one command within this process, without any standard input; answers its exit code. */
    public static int run(OutputStream out, OutputStream err, String... args) {
        return new RaftMqCli(
                        RaftMqClient::connect,
                        InputStream.nullInputStream(),
                        out,
                        err,
                        Surroundings.of(Terminal.NONE, true))
                .run(args);
    }

    int run(String... args) {
        PrintWriter text = new PrintWriter(out, false, StandardCharsets.UTF_8);
        PrintWriter errors = new PrintWriter(err, true, StandardCharsets.UTF_8);
        Optional<String> undecodable = Arguments.undecodable(args);
        if (undecodable.isPresent()) {
            errors.println("raftmq: " + undecodable.get());
            return ExitCodes.USAGE;
        }
        RootCommand root = new RootCommand(connector, in, out, text, errors, surroundings);
        CommandLine line = Commands.neededFor(root, args)
                .setOut(text)
                .setErr(errors)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExpandAtFiles(false)
                .setUsageHelpAutoWidth(true)
                .setExecutionStrategy(parsed -> {
                    root.parsed(parsed);
                    return new CommandLine.RunLast().execute(parsed);
                })
                .setParameterExceptionHandler(new Failures(root))
                .setExecutionExceptionHandler(new Failures(root))
                .registerConverter(Duration.class, Units::duration);
        HelpCommand.layOut(line);
        try {
            return line.execute(args);
        } finally {
            root.finish();
            text.flush();
            errors.flush();
        }
    }
}
