package io.raftmq.rocketmq;

import io.raftmq.simulation.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A cluster's files, ports and settings, as deploy/cluster chooses them. ClusterLayoutTest compares the two. */
final class BrokerLayout {
    private static final Map<String, Integer> PORT_OFFSETS =
            Map.of("client", 0, "raft", 10, "http", 20, "namesrv", 165, "broker", 175, "grpc", 185);

    private final Path directory;
    private final int active;
    private final int standby;
    private final int basePort = BrokerPorts.reserve();
    private final List<String> overrides = new CopyOnWriteArrayList<>();

    BrokerLayout(String name, int active, int standby, String... settings) {
        this.directory = ClientEnvironment.WORK.resolve(name);
        this.active = active;
        this.standby = standby;
        set("log.segment.bytes=32MiB");
        if (!Simulation.isActive()) {
            // The nodes see how full the machine's disk really is.
            set("disk.trim.percent=99", "disk.refuse.percent=100");
        }
        if (Broker.FORCED_LOOPS != null) {
            set(Broker.SEVERAL_LOOPS);
        }
        set(settings);
    }

    void set(String... settings) {
        overrides.addAll(List.of(settings));
    }

    /** The settings that differ from the script's. Later ones win. */
    List<String> overrides() {
        return overrides;
    }

    List<Integer> ids() {
        return IntStream.rangeClosed(1, active + standby).boxed().toList();
    }

    Path directory() {
        return directory;
    }

    Path configFile(int node) {
        return directory.resolve("n" + node).resolve("node.properties");
    }

    private Path dataDirectory(int node) {
        return configFile(node).resolveSibling("data");
    }

    void deleteAll() {
        delete(directory);
    }

    void deleteData(int node) {
        delete(dataDirectory(node));
    }

    static void delete(Path tree) {
        if (Files.exists(tree)) {
            try (var files = Files.walk(tree)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    int basePort() {
        return basePort;
    }

    String address(String kind, int node) {
        return "127.0.0.1:" + port(kind, node);
    }

    /** The first node's value. */
    Optional<String> setting(String key) {
        return Optional.ofNullable(settings(1).get(key));
    }

    /** The lines of a node's configuration file. */
    List<String> config(int node) {
        return settings(node).entrySet().stream()
                .map(setting -> setting.getKey() + "=" + setting.getValue())
                .toList();
    }

    private Map<String, String> settings(int node) {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("node.id", "" + node);
        if (standby > 0) {
            settings.put("node.site", node > active ? "b" : "a");
        }
        settings.put("data.dir", dataDirectory(node).toString().replace("#", "\\#"));
        for (String kind : List.of("client", "raft", "http", "grpc")) {
            settings.put(kind + ".port", "" + port(kind, node));
        }
        for (String kind : List.of("namesrv", "broker")) {
            settings.put("rocketmq." + kind + ".port", "" + port(kind, node));
        }
        settings.put("rocketmq.route-port-offset", "" + (node == 1 && ids().size() == 9 ? -100 : (node - 1) / 2 * -20));
        settings.put("rocketmq.vip-ports", "on");
        settings.put("rocketmq.port-fallback", "true");
        if (ids().size() > 1) {
            settings.put(
                    "cluster.initial",
                    ids().stream()
                            .map(id -> id + "@" + address("raft", id) + ":" + port("client", id))
                            .collect(Collectors.joining(",")));
        }
        for (String override : overrides) {
            String[] keyAndValue = override.replaceFirst("^" + node + ":", "").split("=", 2);
            if (!keyAndValue[0].matches("\\d:.*")) {
                settings.put(keyAndValue[0], keyAndValue[1]);
            }
        }
        return settings;
    }

    private int port(String kind, int node) {
        return basePort + PORT_OFFSETS.get(kind) + node;
    }
}
