package io.raftmq.client.cli;

import io.raftmq.client.cli.support.Units;
import io.raftmq.client.settings.GroupTable;
import io.raftmq.client.settings.SettingRow;
import io.raftmq.client.settings.SettingTable;
import io.raftmq.client.settings.TopicTable;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** The options that a table of settings gives a command. */
final class SettingOptions {
    private SettingOptions() {}

    /** Adds them to those of a command's subcommands that take settings. */
    static void addTo(CommandLine command) {
        switch (command.getCommandName()) {
            case "topic" -> {
                add(command, "create", TopicTable.CREATION);
                add(command, "alter", TopicTable.CHANGE);
            }
            case "group" -> add(command, "alter", GroupTable.CHANGE);
            default -> {}
        }
    }

    private static void add(CommandLine parent, String verb, SettingTable<?> table) {
        CommandSpec command =
                Objects.requireNonNull(parent.getSubcommands().get(verb)).getCommandSpec();
        for (SettingRow row : table.options()) {
            OptionSpec.Builder option = OptionSpec.builder("--" + row.key())
                    .userObject(row)
                    .paramLabel(row.kind().label())
                    .description(row.help().replace('`', '\''));
            if (row.kind().isFlag()) {
                option.type(Boolean.class).arity("0..1").fallbackValue("true");
            } else {
                option.type(String.class).converters(text -> {
                    Units.parse(text, row::parse);
                    return text;
                });
                if (!row.kind().choices().isEmpty()) {
                    option.completionCandidates(row.kind().choices());
                }
            }
            command.addOption(option.build());
        }
    }

    /** The values that were given on the command line, by key. */
    static Map<String, String> given(ParseResult command) {
        Map<String, String> values = new LinkedHashMap<>();
        for (OptionSpec option : command.matchedOptions()) {
            if (option.userObject() instanceof SettingRow row) {
                values.put(row.key(), option.<Object>getValue().toString());
            }
        }
        return values;
    }
}
