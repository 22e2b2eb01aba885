package io.raftmq.client.cli;

import io.raftmq.client.Admin;
import io.raftmq.client.NodeSettings;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.SettingsChange;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import io.raftmq.client.ops.Syntax;
import io.raftmq.client.ops.json.NodeJson;
import io.raftmq.client.wire.text.Secrets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Node settings. */
@Command(
        name = "config",
        description = "Shows node settings, and changes some without a restart.",
        footer = {
            "",
            "Examples:",
            "  raftmq config get --node 2",
            "  raftmq config set disk.trim.percent=90 disk.refuse.percent=95",
            "  raftmq config set log.level.io.raftmq.store=debug --node 2",
            "  raftmq config unset log.level.io.raftmq.store --node 2"
        })
final class ConfigCommand {
    private static final String NAMESPACES = "rocketmq.namespaces";
    private static final String NODE = "Change this node's own overrides; default: those for all nodes";
    private static final String FORCE = "Even if messages are deleted, or sends or connections refused, at once";

    private final RootCommand root;

    ConfigCommand(RootCommand root) {
        this.root = root;
    }

    @Command(
            description = {
                "Shows the settings in force on each live node, and where each value comes from.",
                "If a node cannot be asked, shows the others and exits with an error status."
            })
    int get(
            @Parameters(
                            paramLabel = "KEY",
                            arity = "0..*",
                            description = "Settings, or prefixes such as disk; default: all")
                    @Nullable
                    List<String> keys,
            @Option(names = "--node", paramLabel = "NODE", description = "Only this node") @Nullable Integer only) {
        List<NodeSettings> found = new ArrayList<>();
        int exit;
        try (RaftMqClient client = root.connect()) {
            Admin admin = client.admin();
            exit = LiveNodes.ask(root, admin, only, "settings", node -> found.add(admin.nodeSettings(node)));
        }
        List<String> wanted = keys == null ? List.of() : keys;
        for (String key : wanted) {
            if (!found.isEmpty()
                    && found.stream()
                            .flatMap(node -> node.entries().stream())
                            .noneMatch(entry -> matches(entry, key))) {
                throw new IllegalArgumentException(
                        "no node has a setting " + key + "; raftmq config get lists them all");
            }
        }
        found.forEach(node -> node.warnings().forEach(warning -> root.warn("node " + node.nodeId() + ": " + warning)));
        root.print(shown(found, wanted));
        return exit;
    }

    @Command(description = "Overrides live settings, at once and after restarts. All are changed, or none.")
    int set(
            @Parameters(paramLabel = "KEY=VALUE", arity = "1..*", description = "Values as in the configuration file")
                    List<String> assignments,
            @Option(names = "--node", paramLabel = "NODE", description = NODE) @Nullable Integer node,
            @Option(names = "--force", description = FORCE) boolean force) {
        Map<String, String> values = new TreeMap<>();
        for (String assignment : assignments) {
            String[] parts = assignment.split("=", 2);
            if (parts.length < 2) {
                throw new IllegalArgumentException("expected KEY=VALUE, not '"
                        + (Secrets.appearIn(String.join(" ", assignments)) ? Secrets.HIDDEN : assignment) + "'");
            } else if (values.put(parts[0].strip(), parts[1]) != null) {
                throw new IllegalArgumentException(parts[0] + " is given twice");
            }
        }
        return alter(new SettingsChange(node, values, Set.of(), force), "set " + String.join(" ", assignments));
    }

    @Command(description = "Removes overrides. A node's own overrides are removed only with --node.")
    int unset(
            @Parameters(paramLabel = "KEY", arity = "1..*", description = "Settings") List<String> keys,
            @Option(names = "--node", paramLabel = "NODE", description = NODE) @Nullable Integer node,
            @Option(names = "--force", description = FORCE) boolean force) {
        return alter(new SettingsChange(node, Map.of(), Set.copyOf(keys), force), "unset " + String.join(" ", keys));
    }

    private int alter(SettingsChange change, String done) {
        return root.show(admin -> {
            List<String> idle = notOverridden(admin, change);
            List<Integer> unconfirmed = admin.alterSettings(change);
            String note = idle.isEmpty() ? "" : "\nno such override was in force for " + String.join(", ", idle);
            unconfirmed.forEach(node ->
                    root.warn("node " + node + " did not respond; it checks and applies the change when it is back"));
            if (change.set().containsKey(NAMESPACES)
                    || (change.unset().contains(NAMESPACES) && !idle.contains(NAMESPACES))) {
                root.warn(
                        "a change of " + NAMESPACES
                                + " leaves the backlogs and open transactions of clients with a namespace under their old names; change it back to finish them");
            }
            return Shown.of(
                    done + (change.nodeId() == null ? " for the cluster" : " for node " + change.nodeId()) + note,
                    NodeJson.OVERRIDDEN.json(new NodeJson.Overridden(change, unconfirmed)));
        });
    }

    /** The keys to unset for which no node uses an override of that scope; none if that cannot be told. */
    private static List<String> notOverridden(Admin admin, SettingsChange change) {
        if (change.unset().isEmpty()) {
            return List.of();
        }
        Integer only = change.nodeId();
        NodeSettings.Origin scope =
                only == null ? NodeSettings.Origin.CLUSTER_OVERRIDE : NodeSettings.Origin.NODE_OVERRIDE;
        List<Integer> live = admin.describeCluster().nodes().stream()
                .filter(node -> node.alive() && (only == null || only == node.id()))
                .map(node -> node.id())
                .toList();
        try {
            return change.unset().stream()
                    .sorted()
                    .filter(key -> !live.isEmpty()
                            && live.stream()
                                    .noneMatch(node -> admin.nodeSettings(node)
                                            .get(key)
                                            .filter(entry -> entry.origin() == scope)
                                            .isPresent()))
                    .toList();
        } catch (RaftMqException unreachable) {
            return List.of();
        }
    }

    private static boolean matches(NodeSettings.Entry entry, String key) {
        return entry.key().equals(key) || entry.key().startsWith(key + ".");
    }

    /** In the table, nodes that agree on a setting share a row. */
    private static Shown shown(List<NodeSettings> nodes, List<String> keys) {
        Map<String, Map<NodeSettings.Entry, StringJoiner>> rows = new TreeMap<>();
        List<Object> json = new ArrayList<>();
        for (NodeSettings node : nodes) {
            for (NodeSettings.Entry entry : node.entries()) {
                if (keys.isEmpty() || keys.stream().anyMatch(key -> matches(entry, key))) {
                    rows.computeIfAbsent(entry.key(), key -> new LinkedHashMap<>())
                            .computeIfAbsent(entry, same -> new StringJoiner(","))
                            .add(Integer.toString(node.nodeId()));
                    json.add(NodeJson.SETTING.json(new NodeJson.Setting(node.nodeId(), entry)));
                }
            }
        }
        Table table = new Table("KEY", "NODES", "LIVE", "ORIGIN", "VALUE");
        rows.values()
                .forEach(variants -> variants.forEach((entry, ids) -> table.row(
                        entry.key(), ids, entry.live() ? "yes" : "no", Syntax.words(entry.origin()), entry.value())));
        return Shown.of(table.toString(), json);
    }
}
