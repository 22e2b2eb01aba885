package sites;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.raftmq.chaos.cluster.Deadline;
import io.raftmq.chaos.cluster.NodeLayout;
import io.raftmq.chaos.cluster.ProcessCluster;
import io.raftmq.chaos.cluster.ProcessSite;
import io.raftmq.chaos.network.Links;
import io.raftmq.client.cli.RaftMqCli;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/**
 * Runs three active nodes and a standby node behind relays, until SIGTERM. usage: TwoSites DIRECTORY
 * Once they are ready, the file "addresses" there has the bootstrap list and the URL at which core/Standby.java controls the link.
 */
public record TwoSites(ProcessSite active, ProcessSite standby) {
    public static void main(String[] args) throws IOException {
        Path directory = Path.of(args[0]);
        // The default, which a test cluster would vary from node to node.
        int loops = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        ProcessCluster cluster = ProcessCluster.networked(directory, 4, Map.of("node.loops", "" + loops, "log.segment.bytes", "128MiB"));
        Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
        TwoSites sites = new TwoSites(ProcessSite.assign(cluster, "a", 1, 2, 3), ProcessSite.assign(cluster, "b", 4));
        cluster.start();
        for (NodeLayout node : cluster.layout().nodes()) {
            Files.writeString(node.pidFile(), "" + cluster.process(node.id()).pid());
        }
        Files.writeString(directory.resolve("addresses"), sites.active.bootstrap() + " http://127.0.0.1:" + sites.serve() + "/\n");
    }

    private int serve() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                try {
                    String response = run(exchange.getRequestURI().getPath().substring(1));
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody().write(response.getBytes(StandardCharsets.UTF_8));
                } catch (IOException | RuntimeException e) {
                    e.printStackTrace();
                    exchange.sendResponseHeaders(500, -1);
                }
            }
        });
        server.start();
        return server.getAddress().getPort();
    }

    private String run(String command) throws IOException {
        switch (command) {
            case "near" -> active.link(standby, Duration.ZERO, Links.UNLIMITED);
            case "far" -> active.link(standby, Duration.ofMillis(50), Links.UNLIMITED);
            case "cut" -> active.cut(standby);
            case "await-copy" -> Deadline.await(Duration.ofMinutes(1), this::isCopied, () -> "the standby to catch up");
            case "lag" -> {
                return lag();
            }
            default -> throw new IllegalArgumentException("unknown command " + command);
        }
        return "";
    }

    /** Also false while a new partition has no copy yet. */
    private boolean isCopied() {
        try {
            return lag().equals("0 0");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Milliseconds and bytes, as operators see them. */
    private String lag() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        if (RaftMqCli.run(out, System.err, "--bootstrap", active.bootstrap(), "site", "status", "--json") != 0) {
            throw new IOException("raftmq site status failed");
        }
        JsonNode status = new ObjectMapper().readTree(out.toByteArray());
        return status.required("lagMs").asText() + " " + status.required("lagBytes").asText();
    }
}
