package io.raftmq.chaos.workload;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftmq.chaos.checker.ClassicGroupChecker;
import io.raftmq.chaos.checker.Findings;
import io.raftmq.chaos.checker.RestChecker;
import io.raftmq.chaos.cluster.ClusterException;
import io.raftmq.chaos.cluster.Deadline;
import io.raftmq.chaos.history.ClassicEvent;
import io.raftmq.chaos.history.Event.Restless;
import io.raftmq.chaos.history.Stamp;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.RetryPolicy;
import io.raftmq.client.TopicSettings;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * RocketMQ's own producers and push consumers. They need jars that the suite does not ship, so they run in another process, which
 * reports what they do as {@link RocketMqReports}. It finishes its sends when it reads a line, and exits when its input ends.
 */
public final class RocketMqWorkload extends OneTopicWorkload {
    /** Environment variable: a Java argument file with the class path and main class of that process. */
    private static final String CLIENTS = "RAFTMQ_ROCKETMQ_CLIENTS";

    private static final String GRPC = "grpc";
    private static final int RETRY_KEYS_LEVEL = 4;

    private final String addresses;
    private final RocketMqReports reports;
    private @Nullable Process process;
    private volatile @Nullable String failure;

    private RocketMqWorkload(Site site, String name, String addresses) {
        super(site, name);
        this.addresses = addresses;
        this.reports = new RocketMqReports(history, this::countAcked);
    }

    /** With the classic client. */
    public static RocketMqWorkload classic(Site site) {
        return new RocketMqWorkload(site, "rocketmq", site.nameServers());
    }

    /** With the gRPC client. */
    public static RocketMqWorkload grpc(Site site) {
        return new RocketMqWorkload(site, GRPC, site.grpcEndpoints());
    }

    /** @throws IllegalArgumentException if this run was not given the clients */
    public static Path requireClients(String workload) {
        String file = System.getenv(CLIENTS);
        if (file == null || !Files.isReadable(Path.of(file))) {
            throw new IllegalArgumentException(
                    "the " + workload
                            + " workload needs RocketMQ's client, which is not installed with the suite; run it through RocketMqChaosTest or GrpcChaosTest (see docs/internals/testing.md)");
        }
        return Path.of(file);
    }

    @Override
    public void start() {
        Deadline.await(
                Duration.ofMinutes(1),
                () -> client.admin().describeCluster().featureLevel() >= RETRY_KEYS_LEVEL,
                () -> "feature level " + RETRY_KEYS_LEVEL);
        createTopic();
        if (isGrpc()) {
            // By default a failed message returns after 10 s, and one that a killed node had leased after a minute.
            GroupSettings quick = GroupSettings.unchanged()
                    .withRetry(RetryPolicy.fixed(Duration.ofMillis(200)))
                    .withMaxAttempts(100)
                    .withConsumeTimeout(Duration.ofSeconds(4));
            for (ClassicEvent.Group each : ClassicEvent.Group.values()) {
                client.admin().alterGroup(topic + "-" + each, quick);
            }
        } else {
            client.admin().alterTopic(topic, 0, TopicSettings.defaults().withDedupeRetries(true));
        }
        try {
            Process started = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "@" + requireClients(name()),
                            addresses,
                            topic,
                            Integer.toString(Site.PARTITIONS),
                            Long.toString(site.seed()),
                            Integer.toString(site.pace()))
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            process = started;
            Thread reader = new Thread(() -> read(started), "chaos-rocketmq-reports");
            reader.setDaemon(true);
            reader.start();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start RocketMQ's clients", e);
        }
    }

    private void read(Process clients) {
        try (BufferedReader lines = clients.inputReader(UTF_8)) {
            lines.lines().forEach(reports::accept);
            failure = "the process of RocketMQ's clients has exited";
        } catch (IOException | RuntimeException e) {
            failure = "cannot read the reports of RocketMQ's clients: " + e;
        }
    }

    @Override
    public boolean isServedSince(long moment) {
        String why = failure;
        if (why != null) {
            throw new ClusterException(why);
        }
        return reports.allServedSince(moment);
    }

    public Map<Stamp, Duration> sendDurations() {
        return reports.sendDurations();
    }

    public boolean isGrpc() {
        return name().equals(GRPC);
    }

    /** Whether every sender has completed a send that it began after that {@link System#nanoTime()}, and so long after its last failure. */
    public boolean sendsSteadily(long moment, Duration sinceFailure) {
        return reports.sendsSteadily(moment, sinceFailure);
    }

    @Override
    public void settle() {
        Process clients = Objects.requireNonNull(process, "started");
        try {
            clients.getOutputStream().write('\n');
            clients.getOutputStream().flush();
        } catch (IOException e) {
            failure = "cannot reach the process of RocketMQ's clients: " + e;
        }
        Rest.await(history, () -> failure == null ? reports.left() : 0, reports::describeLeft);
        String why = failure;
        if (why != null) {
            history.add(nanos -> new Restless(nanos, why));
        }
        letGo();
    }

    @Override
    public Findings judge() {
        LogDrain.read(
                client,
                topic,
                Site.PARTITIONS,
                message -> history.read(
                        Judgement.DRAIN,
                        Stamp.parse(new String(message.body(), UTF_8)),
                        message.partition(),
                        message.offset()));
        Findings all = ClassicGroupChecker.check(history.events());
        all.addAll(RestChecker.check(history.events()));
        return all;
    }

    @Override
    void letGo() {
        if (process != null) {
            process.toHandle().destroyForcibly();
        }
    }
}
