package io.raftmq.rocketmq;

import static io.raftmq.rocketmq.BrokerLoader.call;
import static io.raftmq.rocketmq.BrokerLoader.create;
import static io.raftmq.rocketmq.BrokerLoader.type;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.util.List;

/** Runs the raftmq command in this JVM. */
final class BrokerCommands {
    private BrokerCommands() {}

    /** Returns standard output and standard error together. Throws AssertionError unless the exit status is 0. */
    static String run(List<String> arguments) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        String[] line = arguments.toArray(String[]::new);
        Object status = BrokerLoader.inside(() -> line[0].equals("recover")
                ? runNodeCommand(line, output)
                : call(type("io.raftmq.client.cli.RaftMqCli"), "run", output, output, line));
        if (!status.equals(0)) {
            throw new AssertionError(arguments + " failed with status " + status + ":\n" + output.toString(UTF_8));
        }
        return output.toString(UTF_8);
    }

    private static Object runNodeCommand(String[] line, OutputStream output) {
        try (PrintWriter text = new PrintWriter(output, true, UTF_8)) {
            Object command = create("picocli.CommandLine", create("io.raftmq.broker.Main"));
            call(command, "setOut", text);
            call(command, "setErr", text);
            return call(command, "execute", (Object) line);
        }
    }
}
