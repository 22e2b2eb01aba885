package io.raftmq.broker;

import io.raftmq.client.RaftMqClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * One cluster for all tests of a class. Declare it in a static field with {@code @RegisterExtension}.
 * Nodes that a test has stopped are started again before the next test.
 */
final class SharedCluster extends TestCluster
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    private final int size;
    private final Map<String, String> nodeSettings;
    private Path root;
    private @Nullable RaftMqClient client;
    private int finishedTests;

    SharedCluster(int size, Map<String, String> nodeSettings) {
        this.size = size;
        this.nodeSettings = nodeSettings;
    }

    /** A topic or group name that only the current test uses. Instance field initializers may call this. */
    String name(String prefix) {
        return prefix + "-" + finishedTests;
    }

    /** Shared by the tests, and closed with the cluster. */
    RaftMqClient client() {
        if (client == null) {
            client = RaftMqClient.connect(bootstrap());
        }
        return client;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws Exception {
        root = Files.createTempDirectory("raftmq-cluster");
        form(root, size, id -> nodeSettings);
    }

    @Override
    public void beforeEach(ExtensionContext context) throws Exception {
        startTogether(
                IntStream.rangeClosed(1, size).filter(id -> !isRunning(id)).toArray());
        Nodes.awaitMetadataSpread(running());
    }

    @Override
    public void afterEach(ExtensionContext context) {
        finishedTests++;
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        if (client != null) {
            client.close();
            client = null;
        }
        close();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
