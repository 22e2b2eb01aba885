package io.raftmq.client.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Help for a command at any depth, and the layout of all help. */
@Command(name = "help", helpCommand = true, description = "Shows help for a command, as in 'help topic create'.")
final class HelpCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(paramLabel = "COMMAND", description = "Command and subcommand")
    private List<String> path = new ArrayList<>();

    @Override
    public Integer call() {
        CommandLine command = spec.root().commandLine();
        for (String name : path) {
            CommandLine parent = command;
            command = parent.getSubcommands().get(name);
            if (command == null) {
                throw new ParameterException(parent, "Unknown subcommand '" + name + "'");
            }
        }
        command.usage(command.getOut());
        return ExitCodes.OK;
    }

    /** Keeps the global options out of each command's synopsis and apart from its own options. */
    static void layOut(CommandLine line) {
        Map<String, IHelpSectionRenderer> sections = new LinkedHashMap<>(line.getHelpSectionMap());
        sections.put(UsageMessageSpec.SECTION_KEY_SYNOPSIS, HelpCommand::synopsis);
        sections.put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, help -> options(help, false, "Options"));
        sections.put(UsageMessageSpec.SECTION_KEY_FOOTER_HEADING, help -> options(help, true, "Global options"));
        line.setHelpSectionMap(sections);
    }

    private static String synopsis(Help help) {
        CommandSpec command = help.commandSpec();
        StringBuilder text = new StringBuilder(command.qualifiedName()).append(" [OPTIONS]");
        command.options().stream()
                .filter(option -> option.required() && option.group() == null)
                .forEach(option -> text.append(' ')
                        .append(option.longestName())
                        .append('=')
                        .append(option.paramLabel()));
        command.positionalParameters().forEach(parameter -> {
            String label = parameter.paramLabel() + (parameter.isMultiValue() ? "..." : "");
            text.append(' ').append(parameter.arity().min() == 0 ? "[" + label + "]" : label);
        });
        return text + (command.subcommands().isEmpty() ? "" : " COMMAND") + System.lineSeparator();
    }

    private static String options(Help help, boolean global, String heading) {
        CommandSpec command = help.commandSpec();
        List<OptionSpec> options = new ArrayList<>(command.options());
        options.removeIf(option -> option.hidden()
                || global
                        != (command.parent() == null
                                || option.inherited()
                                || option.usageHelp()
                                || option.versionHelp()));
        return options.isEmpty()
                ? ""
                : help.createHeading("%n" + heading + ":%n") + help.optionListExcludingGroups(options);
    }
}
