package io.raftmq.broker;

import io.raftmq.broker.net.PortTls;
import io.raftmq.broker.tool.dump.DumpCommand;
import io.raftmq.client.wire.Build;
import io.raftmq.client.wire.text.Arguments;
import io.raftmq.client.wire.text.Secrets;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The broker's command line. Exit codes: 0 stopped in order, 1 the configuration is wrong, 2 the command line is wrong, 3 the
 * data directory cannot be used, 4 a port cannot be bound, 5 the store cannot be opened, 6 the cluster does not take this
 * node, 70 a fault that a node must not survive.
 */
@Command(
        name = "raftmq",
        description = "A node of a RaftMQ cluster.",
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class,
        subcommands = {ServerCommand.class, StandaloneCommand.class, RecoverCommand.class, DumpCommand.class})
public final class Main implements Runnable {
    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli before run()
    private CommandSpec spec;

    private Main() {}

    public static void main(String[] arguments) {
        PortTls.configureProcess();
        System.exit(run(arguments));
    }

    /** Runs a command; returns its exit code when it has ended. */
    static int run(String... arguments) {
        Optional<String> undecodable = Arguments.undecodable(arguments);
        if (undecodable.isPresent()) {
            System.err.println(undecodable.get());
            return CommandLine.ExitCode.USAGE;
        }
        CommandLine line = new CommandLine(new Main());
        CommandLine.IParameterExceptionHandler standard = line.getParameterExceptionHandler();
        return line.setParameterExceptionHandler((failure, given) -> {
                    String shown = Secrets.hideArguments(String.valueOf(failure.getMessage()), given, false);
                    return standard.handleParseException(
                            shown.equals(failure.getMessage())
                                    ? failure
                                    : new ParameterException(failure.getCommandLine(), shown),
                            given);
                })
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments);
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "specify a command: server or standalone");
    }

    static final class Version implements CommandLine.IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"raftmq " + Build.CURRENT.fullVersion()};
        }
    }
}
