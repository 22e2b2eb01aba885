package io.raftmq.broker;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftmq.broker.cluster.identity.IdentityException;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.config.ConfigException;
import io.raftmq.broker.config.LoadedConfig;
import io.raftmq.broker.monitor.log.LogLines;
import io.raftmq.broker.tool.recovery.Consent;
import io.raftmq.broker.tool.recovery.Coordinator;
import io.raftmq.broker.tool.recovery.RecoveryException;
import io.raftmq.broker.tool.recovery.RecoveryFiles;
import io.raftmq.broker.tool.recovery.RecoveryReport;
import io.raftmq.client.wire.proto.RecoveryPlan;
import io.raftmq.meta.record.UnreadableRecordException;
import io.raftmq.store.FaultHandler;
import io.raftmq.store.commitlog.api.LogFullException;
import io.raftmq.store.commitlog.api.UnsupportedFormatException;
import io.raftmq.store.state.StateException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code recover --config FILE (--lost-nodes IDS [--confirm] | --wait | --report)}. Its exit statuses are the client tool's. */
@Command(
        name = "recover",
        description =
                "Continues a cluster that has lost a majority. Run it on a surviving node, with all survivors stopped.",
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class,
        footer = {"", "Example: recover --config /etc/raftmq/node.properties --lost-nodes 2,3"})
@SuppressWarnings("NullAway.Init") // the fields are set by picocli before call()
final class RecoverCommand implements Callable<Integer> {
    private static final int REFUSED = 1;
    private static final int UNREACHABLE = 3;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--config",
            required = true,
            paramLabel = "FILE",
            description = "The surviving node's configuration.")
    private Path file;

    @Option(
            names = "--lost-nodes",
            split = ",",
            paramLabel = "ID",
            description = "The nodes whose data is gone. Omit it if they have already rejoined empty.")
    private List<Integer> lost = new ArrayList<>();

    @Option(names = "--confirm", description = "Carry out the plan. Without this option it is only printed.")
    private boolean confirm;

    @Option(names = "--allow-empty", description = "Let partitions without a surviving copy start empty.")
    private boolean allowEmpty;

    @Option(
            names = "--allow-incomplete",
            description = "In a cluster with sites, let copies continue that were still being made.")
    private boolean allowIncomplete;

    @Option(
            names = "--allow-reachable",
            description =
                    "Proceed although a lost node's address answers, for example because a proxy holds connections open.")
    private boolean allowReachable;

    @Option(names = "--wait", description = "Take part in a recovery that is run on another survivor.")
    private boolean await;

    @Option(
            names = "--report",
            description = "Show the recoveries that this node took part in. The node may be running.")
    private boolean report;

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    @Override
    public Integer call() throws InterruptedException {
        boolean plans = !lost.isEmpty() || confirm || allowEmpty || allowIncomplete || allowReachable;
        if ((await && report) || (plans && (await || report))) {
            throw new ParameterException(spec.commandLine(), "--wait and --report take only --config and --json");
        }
        try {
            LoadedConfig loaded = LoadedConfig.load(file, System.getenv());
            if (report) {
                report(loaded.config());
            } else {
                recover(loaded);
            }
            return 0;
        } catch (ConfigException e) {
            return failed(REFUSED, String.join("; ", e.problems()));
        } catch (RecoveryException e) {
            return failed(e.isUnreachable() ? UNREACHABLE : REFUSED, e.getMessage());
        } catch (IdentityException | IOException e) {
            return failed(REFUSED, e.getMessage());
        } catch (UncheckedIOException
                | IllegalStateException
                | UnreadableRecordException
                | UnsupportedFormatException
                | LogFullException
                | StateException e) {
            return failed(REFUSED, "the store cannot be used: " + e.getMessage());
        }
    }

    private void report(BrokerConfig config) {
        List<RecoveryPlan> plans = new RecoveryFiles(config.dataDir()).finished();
        if (plans.isEmpty()) {
            throw new RecoveryException(
                    config.dataDir() + " has not taken part in a recovery: ask a node that survived it");
        }
        ObjectNode all = JsonNodeFactory.instance.objectNode();
        all.putArray("recoveries")
                .addAll(plans.stream().map(RecoveryReport::json).toList());
        print(json ? all.toString() : plans.stream().map(RecoveryReport::text).collect(Collectors.joining("\n")));
    }

    private void recover(LoadedConfig loaded) throws IdentityException, IOException, InterruptedException {
        LogLines.configureForTool(loaded);
        FaultHandler faults = (what, cause) -> {
            failed(REFUSED, what + " failed: " + cause + ". Remove the cause and repeat the command");
            new SuddenEnd(LoggerFactory.getLogger(RecoverCommand.class)).fatal(what, cause);
        };
        try (StoppedNode node = new StoppedNode(loaded.config(), faults, () -> {})) {
            if (await) {
                node.await(() -> printError(
                        "node " + loaded.config().nodeId() + " is waiting for raftmq recover on another survivor"));
                print(json ? "{\"state\":\"done\"}" : "The recovery is complete. Start this node.");
            } else {
                coordinate(node.coordinate(new TreeSet<>(lost)));
            }
        }
    }

    private void coordinate(Coordinator coordinator) {
        if (allowReachable) {
            coordinator.allowReachable();
        }
        Consent consent = new Consent(allowEmpty, allowIncomplete);
        Coordinator.Proposal proposal =
                confirm ? coordinator.confirm(coordinator.propose(), consent) : coordinator.propose();
        if (!json) {
            print(RecoveryReport.text(proposal.plan()));
            if (coordinator.repairedEntries() > 0) {
                print("Corrupt log entries that were repaired from other survivors or tier.store: "
                        + coordinator.repairedEntries());
            }
        }
        if (confirm) {
            coordinator.carryOut(proposal, consent);
        }
        Coordinator.Stage stage = confirm ? Coordinator.Stage.DONE : proposal.stage();
        print(
                json
                        ? RecoveryReport.json(proposal.plan())
                                .put("entriesRepaired", coordinator.repairedEntries())
                                .put("state", stage.name().toLowerCase(Locale.ROOT))
                                .toString()
                        : switch (stage) {
                            case PLANNED ->
                                (coordinator.repairedEntries() > 0 ? "Nothing else" : "Nothing")
                                        + " was changed. Add --confirm to carry out this plan: it cannot be undone, and the lost"
                                        + " nodes' data directories can never join again.";
                            case INTERRUPTED -> "This recovery was interrupted. Add --confirm to finish it.";
                            case DONE -> "The recovery is complete. " + RecoveryReport.nextSteps(proposal.plan());
                        });
    }

    private int failed(int status, @Nullable String message) {
        printError(
                json
                        ? JsonNodeFactory.instance
                                .objectNode()
                                .put("error", status == UNREACHABLE ? "TIMED_OUT" : "INVALID_ARGUMENT")
                                .put("message", message)
                                .toString()
                        : "error: " + message);
        return status;
    }

    private void print(String text) {
        spec.commandLine().getOut().println(text);
        spec.commandLine().getOut().flush();
    }

    private void printError(String text) {
        spec.commandLine().getErr().println(text);
        spec.commandLine().getErr().flush();
    }
}
