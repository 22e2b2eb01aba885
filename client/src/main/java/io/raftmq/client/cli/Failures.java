package io.raftmq.client.cli;

import io.raftmq.client.RaftMqException;
import io.raftmq.client.ops.json.Json;
import io.raftmq.client.wire.Printable;
import io.raftmq.client.wire.text.Secrets;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Tells a person, or a program, in one line what went wrong; with {@code --verbose} where. */
final class Failures implements IExecutionExceptionHandler, IParameterExceptionHandler {
    private final RootCommand root;

    Failures(RootCommand root) {
        this.root = root;
    }

    @Override
    public int handleParseException(ParameterException failure, String[] args) {
        CommandLine command = failure.getCommandLine();
        PrintWriter err = command.getErr();
        // A surplus argument of a user command is most likely a password.
        boolean surplusOfUser = failure instanceof CommandLine.UnmatchedArgumentException
                && command.getParent() != null
                && command.getParent().getCommand() instanceof UserCommand;
        err.println("raftmq: "
                + Printable.line(Secrets.hideArguments(String.valueOf(failure.getMessage()), args, surplusOfUser)));
        CommandLine.UnmatchedArgumentException.printSuggestions(failure, err);
        if (String.valueOf(failure.getMessage()).startsWith("Missing required subcommand")) {
            err.print(command.getHelp().commandList());
        }
        err.println("Try: " + command.getCommandSpec().qualifiedName() + " --help");
        return ExitCodes.USAGE;
    }

    @Override
    public int handleExecutionException(Exception failure, CommandLine command, ParseResult parsed) {
        root.finish();
        if (failure instanceof IOException && "Broken pipe".equals(failure.getMessage())) {
            return ExitCodes.BROKEN_PIPE;
        }
        // What was printed before the failure comes before it.
        command.getOut().flush();
        PrintWriter err = command.getErr();
        String message = root.explain(failure);
        if (root.json()) {
            Map<String, Object> body = new LinkedHashMap<>();
            body.put("error", code(failure));
            body.put("message", message);
            err.println(Json.text(body));
        } else {
            err.println("raftmq: " + Printable.line(message));
        }
        if (root.verbose()) {
            StringWriter trace = new StringWriter();
            failure.printStackTrace(new PrintWriter(trace));
            trace.toString().lines().map(Printable::lines).forEach(err::println);
        }
        return ExitCodes.of(failure);
    }

    /** The value of the JSON key {@code error}. */
    static String code(Throwable failure) {
        return failure instanceof RaftMqException e ? e.code().name() : "FAILED";
    }
}
