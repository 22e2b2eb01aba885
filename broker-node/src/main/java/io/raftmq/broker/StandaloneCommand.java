package io.raftmq.broker;

import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.config.ConfigException;
import io.raftmq.broker.config.LoadedConfig;
import io.raftmq.meta.record.FeatureLevel;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code standalone [--dir DIR] [--port PORT] [--namesrv-port PORT]}: a cluster of one node, without a configuration file. */
@Command(
        name = "standalone",
        description = "Runs a single-node cluster for development and evaluation.",
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class,
        footer = {"", "Every setting can be set by an environment variable; see docs/reference/configuration.md."})
@SuppressWarnings("NullAway.Init") // the fields are set by picocli before call()
final class StandaloneCommand implements Callable<Integer> {
    private static final int HIGHEST_FIRST_PORT = 65_533;
    private static final int DEFAULT_PORT = 9711;
    private static final int USUAL_NAMESRV_PORT = 9876;
    private static final int USUAL_BROKER_PORT = 10_911;
    private static final int USUAL_GRPC_PORT = 8081;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "raftmq-data",
            description = "Data directory; default ${DEFAULT-VALUE}.")
    private Path directory;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            defaultValue = "" + DEFAULT_PORT,
            description = "Client port; Raft and HTTP use the next two ports; default ${DEFAULT-VALUE}.")
    private int port;

    @Option(
            names = "--namesrv-port",
            paramLabel = "PORT",
            description =
                    "Name server port for RocketMQ clients; -1 turns them off, 0 takes a free port. Default 9876, or 0 "
                            + "with another --port. With 9876 the broker port is 10911, otherwise a free one. A port that is in "
                            + "use is replaced by a free one.")
    private @Nullable Integer nameServerPort;

    @Option(
            names = "--grpc-port",
            paramLabel = "PORT",
            description =
                    "Port for RocketMQ 5's gRPC clients; -1 turns it off, 0 takes a free port. Default 8081, or 0 with "
                            + "another --port. A port that is in use is replaced by a free one.")
    private @Nullable Integer grpcPort;

    @Override
    public Integer call() {
        PrintWriter err = spec.commandLine().getErr();
        if (port < 1 || port > HIGHEST_FIRST_PORT) {
            err.println("--port must be from 1 to " + HIGHEST_FIRST_PORT);
            err.flush();
            return NodeProcess.BAD_CONFIGURATION;
        }
        try {
            return NodeProcess.run(config(System.getenv()), err, node -> {
                PrintWriter out = spec.commandLine().getOut();
                summary(node).forEach(out::println);
                out.flush();
                if (node.httpPort() > 0) {
                    BrokerConfig config = node.view().config();
                    String host = config.advertisedHost();
                    err.println("Console: " + (config.httpTls().equals("require") ? "https://" : "http://")
                            + (host.contains(":") ? "[" + host + "]" : host) + ":" + node.httpPort() + "/");
                    err.flush();
                }
            });
        } catch (ConfigException e) {
            e.problems().forEach(err::println);
            err.flush();
            return NodeProcess.BAD_CONFIGURATION;
        }
    }

    /** A node that was moved off the default port runs beside others, so it leaves RocketMQ's usual ports to them. */
    LoadedConfig config(Map<String, String> environment) throws ConfigException {
        int nameServer = nameServerPort != null ? nameServerPort : port == DEFAULT_PORT ? USUAL_NAMESRV_PORT : 0;
        return LoadedConfig.of(
                Map.of(
                        "node.id",
                        "1",
                        "data.dir",
                        directory.toString(),
                        "client.port",
                        Integer.toString(port),
                        "raft.port",
                        Integer.toString(port + 1),
                        "http.port",
                        Integer.toString(port + 2),
                        "rocketmq.namesrv.port",
                        Integer.toString(nameServer),
                        "rocketmq.broker.port",
                        Integer.toString(nameServer == USUAL_NAMESRV_PORT ? USUAL_BROKER_PORT : 0),
                        "grpc.port",
                        Integer.toString(grpcPort != null ? grpcPort : port == DEFAULT_PORT ? USUAL_GRPC_PORT : 0),
                        "rocketmq.port-fallback",
                        "true"),
                environment);
    }

    /** Where clients connect to a ready node, and what keeps RocketMQ's from working. */
    static List<String> summary(BrokerNode node) {
        BrokerConfig config = node.view().config();
        String bootstrap = config.advertisedHost() + ":"
                + config.defaultListener().client().advertisedOr(node.clientPort());
        List<String> lines = new ArrayList<>(List.of("RaftMQ is ready: bootstrap " + bootstrap));
        node.rocketMqAddress()
                .ifPresent(address -> lines.add("RocketMQ name server: "
                        + shown(
                                address,
                                config.defaultListener()
                                        .nameServer()
                                        .advertisedOr(config.rocketMq().nameServerPort()))));
        node.grpcAddress()
                .ifPresent(address -> lines.add("RocketMQ gRPC endpoint: "
                        + shown(address, config.rocketMq().grpcPort())));
        int level = node.view().meta().image().featureLevel();
        if (level < FeatureLevel.INTEGRITY
                && (node.rocketMqAddress().isPresent() || node.grpcAddress().isPresent())) {
            lines.add("RocketMQ clients are refused for now: the data in " + config.dataDir() + " is at feature level "
                    + level + ", and they need " + FeatureLevel.INTEGRITY + ".");
            lines.add("To raise it (older releases then cannot open the data): raftmq --bootstrap " + bootstrap
                    + " cluster alter --feature-level " + FeatureLevel.INTEGRITY);
        }
        return lines;
    }

    private static String shown(String address, int wantedPort) {
        return wantedPort > 0 && !address.endsWith(":" + wantedPort)
                ? address + " (port " + wantedPort + " is in use)"
                : address;
    }
}
