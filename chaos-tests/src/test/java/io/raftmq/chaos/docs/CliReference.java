package io.raftmq.chaos.docs;

import io.raftmq.broker.Main;
import io.raftmq.client.cli.CliModel;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The command reference, from the picocli models of the tool and the broker. */
final class CliReference {
    private final CommandSpec root = CliModel.commandLine().getCommandSpec();
    private final Map<String, CommandLine> ofBroker = new CommandLine(Main.class).getSubcommands();

    CommandSpec root() {
        return root;
    }

    /** By name. {@code deploy/raftmq} hands the broker's commands to the broker. */
    Map<String, CommandSpec> subcommands(CommandSpec command) {
        Map<String, CommandSpec> found = new LinkedHashMap<>();
        command.subcommands().forEach((name, sub) -> found.put(name, sub.getCommandSpec()));
        if (command.equals(root)) {
            ofBroker.forEach((name, sub) -> found.put(name, sub.getCommandSpec()));
        }
        return found;
    }

    String markdown() {
        StringBuilder page = new StringBuilder("""
                # Command line

                Generated from the commands' definitions; `--help` after a command prints the same.

                """);
        page.append(Markdown.header("Command", "Purpose"));
        documented(root)
                .forEach(command -> page.append(Markdown.row(
                        "[`" + command.name() + "`](#raftmq-" + command.name() + ")",
                        Markdown.text(description(command)))));
        page.append(
                "\n## Common options\n\nEvery command but `server`, `standalone`, `recover` and `dump` takes these.\n");
        appendArguments(page, root.args());
        appendFooter(page, root);
        documented(root).forEach(command -> append(page, "##", "raftmq " + command.name(), command));
        return page.toString();
    }

    private Stream<CommandSpec> documented(CommandSpec parent) {
        return subcommands(parent).values().stream()
                .distinct()
                .filter(command ->
                        !command.helpCommand() && !command.usageMessage().hidden());
    }

    private void append(StringBuilder page, String level, String name, CommandSpec command) {
        page.append("\n" + level + " " + name + "\n\n" + Markdown.text(description(command)) + "\n");
        List<ArgSpec> own = Stream.<ArgSpec>concat(
                        command.positionalParameters().stream(),
                        command.options().stream().filter(option -> !option.usageHelp() && !option.versionHelp()))
                .filter(argument -> !argument.inherited())
                .toList();
        appendArguments(page, own);
        // A subcommand inherits its parent's footer if it has none.
        if (!Arrays.equals(
                command.usageMessage().footer(), command.parent().usageMessage().footer())) {
            appendFooter(page, command);
        }
        // Reflection lists the methods that define subcommands in no fixed order.
        documented(command)
                .sorted(Comparator.comparing(CommandSpec::name))
                .forEach(sub -> append(page, level + "#", name + " " + sub.name(), sub));
    }

    private static void appendArguments(StringBuilder page, List<ArgSpec> arguments) {
        if (arguments.isEmpty()) {
            return;
        }
        page.append("\n").append(Markdown.header("Argument", "Description"));
        arguments.stream()
                .filter(argument -> !argument.hidden())
                .sorted(Comparator.comparing(
                        argument -> argument instanceof OptionSpec option ? option.longestName() : ""))
                .forEach(argument -> page.append(Markdown.row(
                        "`" + synopsis(argument) + "`"
                                + (argument.required() && argument.group() == null ? " (required)" : ""),
                        Markdown.text(formatted(argument.description())))));
    }

    private static void appendFooter(StringBuilder page, CommandSpec command) {
        String footer = formatted(command.usageMessage().footer()).strip();
        if (!footer.isEmpty()) {
            page.append("\n```\n").append(footer).append("\n```\n");
        }
    }

    private static String synopsis(ArgSpec argument) {
        if (argument instanceof OptionSpec option) {
            String negated = option.negatable()
                    ? ", "
                            + option.command()
                                    .negatableOptionTransformer()
                                    .makeNegative(option.longestName(), option.command())
                    : "";
            return String.join(", ", option.names())
                    + negated
                    + (option.arity().max() > 0 ? " " + option.paramLabel() : "");
        }
        return argument.paramLabel() + (argument.isMultiValue() ? "..." : "");
    }

    private static String description(CommandSpec command) {
        return formatted(command.usageMessage().description());
    }

    /** Help texts are format strings. */
    private static String formatted(String[] lines) {
        return String.join("\n", lines).replace("%n", "\n").replace("%%", "%");
    }
}
