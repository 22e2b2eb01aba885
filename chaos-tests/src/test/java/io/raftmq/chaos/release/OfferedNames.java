package io.raftmq.chaos.release;

import io.raftmq.broker.Main;
import io.raftmq.broker.config.Setting;
import io.raftmq.broker.fixture.HttpNames;
import io.raftmq.client.cli.CliModel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.yaml.snakeyaml.Yaml;
import picocli.CommandLine;

/** The names that users' scripts, files and dashboards depend on: routes, JSON keys, verbs, flags, settings, metrics and chart values. */
final class OfferedNames {
    private final Set<String> names = new TreeSet<>();

    private OfferedNames() {}

    static Set<String> of(Path scratch) throws Exception {
        OfferedNames offered = new OfferedNames();
        offered.names.addAll(HttpNames.of(scratch));
        offered.addCommand("raftmq", CliModel.commandLine());
        offered.addCommand("raftmq", new CommandLine(Main.class));
        for (Setting setting : Setting.values()) {
            offered.names.add("setting " + setting.key());
        }
        offered.addMetrics();
        offered.addChartValues(
                "chart ",
                new Yaml().load(Files.readString(ReleaseBuild.CURRENT.resolve("deploy/helm/raftmq/values.yaml"))));
        return offered.names;
    }

    private void addCommand(String verb, CommandLine command) {
        names.add("command " + verb);
        for (var options : List.of(
                command.getCommandSpec().optionsMap(), command.getCommandSpec().negatedOptionsMap())) {
            options.forEach((flag, option) -> {
                if (!option.inherited()) {
                    names.add("command " + verb + " " + flag + (option.arity().min() > 0 ? " VALUE" : ""));
                }
            });
        }
        command.getSubcommands().forEach((name, subcommand) -> addCommand(verb + " " + name, subcommand));
    }

    /** ReferenceTest keeps this page equal to what a node exports. */
    private void addMetrics() throws IOException {
        for (String line : Files.readAllLines(ReleaseBuild.CURRENT.resolve("docs/reference/metrics.md"))) {
            if (line.startsWith("| `")) {
                String[] cells = line.replace("`", "").split(" ?\\| ?", -1);
                for (String label : cells[3].split(", ", -1)) {
                    names.add(String.join(" ", "metric", cells[1], cells[2], label)
                            .strip());
                }
            }
        }
    }

    private void addChartValues(String path, Object value) {
        if (value instanceof Map<?, ?> map) {
            map.forEach((key, nested) -> {
                names.add(path + key);
                addChartValues(path + key + ".", nested);
            });
        }
    }
}
