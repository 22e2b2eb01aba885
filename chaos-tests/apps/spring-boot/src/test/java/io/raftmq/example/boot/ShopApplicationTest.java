package io.raftmq.example.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.netty.util.Version;
import io.raftmq.client.Admin;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.embedded.EmbeddedRaftMq;
import io.raftmq.spring.RaftMqTemplate;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthEndpoint;
import org.springframework.boot.actuate.health.Status;
import org.springframework.context.ConfigurableApplicationContext;

/** The starter, the shaded client and the embedded broker together, with Spring Boot's managed versions. */
@Timeout(300)
class ShopApplicationTest {
    private static final LocalDate DUE = LocalDate.of(2026, 1, 31);

    private static EmbeddedRaftMq broker;
    private static ConfigurableApplicationContext context;
    private static RaftMqTemplate template;
    private static Departments departments;
    private static Admin admin;

    @BeforeAll
    static void start() {
        broker = EmbeddedRaftMq.start();
        try (RaftMqClient client = RaftMqClient.connect(broker.bootstrap())) {
            // One partition each keeps the assertions on progress simple.
            for (String topic : List.of("orders", "placed", "movements", "prices", "report-requests", "reports")) {
                client.admin().createTopic(topic, 1, TopicSettings.defaults());
            }
        }
        context = SpringApplication.run(
                ShopApplication.class,
                "--raftmq.bootstrap=" + broker.bootstrap(),
                "--raftmq.health-timeout=1m",
                "--logging.level.root=warn");
        template = context.getBean(RaftMqTemplate.class);
        departments = context.getBean(Departments.class);
        admin = context.getBean(RaftMqClient.class).admin();
    }

    @AfterAll
    static void stop() {
        context.close();
        broker.close();
    }

    private static void eventually(ThrowingRunnable assertion) {
        Awaitility.await()
                .pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofMinutes(2))
                .untilAsserted(assertion);
    }

    @Test
    void theApplicationKeepsItsOwnNetty() {
        assertThat(Version.identify().values())
                .isNotEmpty()
                .allMatch(netty -> netty.artifactVersion().startsWith("4.1."));
    }

    @Test
    void aSharedListenerFiltersRetriesDeadLettersAndIsMeasured() {
        Order small = new Order("small", 100, DUE);
        Order large = new Order("large", 20_000, DUE);
        template.send(template.message("orders", new Order("open", 1, DUE))
                .tag("open")
                .build());
        template.send(template.message("orders", "not JSON").tag("paid").build());
        template.send(template.message("orders", large).tag("paid").build());
        template.sendAsync(template.message("orders", small).tag("paid").build())
                .join();

        MeterRegistry meters = context.getBean(MeterRegistry.class);
        eventually(() -> {
            assertThat(departments.billed).containsExactlyInAnyOrder(small, large);
            assertThat(admin.deadLetters("billing", DeadLetterFilter.all(), null, 10)
                            .letters())
                    .hasSize(1);
            assertThat(meters.counter("raftmq.producer.sends", "topic", "orders", "result", "success")
                            .count())
                    .isEqualTo(4);
            assertThat(meters.find("raftmq.listener.calls")
                            .tag("group", "billing")
                            .timers())
                    .extracting(timer -> timer.getId().getTag("result") + "=" + timer.count())
                    .containsExactlyInAnyOrder("success=2", "retry=1", "dead_letter=1");
        });
    }

    @Test
    void aMessageGroupArrivesInOrder() {
        List<Integer> amounts = IntStream.range(0, 50).boxed().toList();
        amounts.forEach(amount -> template.sendInOrder("movements", "account-7", amount));
        eventually(() -> assertThat(departments.booked).isEqualTo(amounts));
    }

    @Test
    void transactionsCommitRollBackAndAreChecked() {
        Checkout checkout = context.getBean(Checkout.class);
        checkout.place(new Order("free", 0, DUE), () -> {});
        checkout.place(new Order("committed", 1, DUE), () -> {});
        assertThatThrownBy(() -> checkout.place(new Order("checked", 1, DUE), () -> {
                    throw new IllegalStateException("connection lost");
                }))
                .hasMessage("connection lost");
        eventually(() ->
                assertThat(departments.placed).extracting(Order::id).containsExactlyInAnyOrder("committed", "checked"));
    }

    @Test
    void healthIsUp() {
        Health health = (Health) context.getBean(HealthEndpoint.class).healthForPath("raftmq");
        assertThat(health.getStatus()).isEqualTo(Status.UP);
        assertThat(health.getDetails()).containsEntry("aliveNodes", 1L);
    }

    @Test
    void withoutActuatorAProcessStaysAliveGetsBroadcastsAndShutsDownGracefully(@TempDir Path dir) throws Exception {
        Path output = dir.resolve("output");
        Process process = startSecondInstance(output);
        try {
            eventually(() -> assertThat(output).content().contains("Started ShopApplication"));
            context.getBean(Producer.class)
                    .send(Message.builder("prices").body("tea 3").build());
            template.send("report-requests", "sales");
            eventually(() -> assertThat(output).content().contains("writing sales", "cached tea 3"));
            eventually(() -> assertThat(departments.prices).containsExactly("tea 3"));
            process.destroy();
            process.waitFor();
        } finally {
            process.destroyForcibly();
        }
        assertThat(admin.groupProgress("reports", "report-requests"))
                .singleElement()
                .satisfies(progress -> {
                    assertThat(progress.offset()).isOne();
                    assertThat(progress.outstanding()).isZero();
                });
        try (PullConsumer reports = context.getBean(RaftMqClient.class).pullConsumer(PullConsumerOptions.defaults())) {
            reports.assign(List.of(new TopicPartition("reports", 0)));
            assertThat(reports.poll(Duration.ofMinutes(1)))
                    .extracting(MessageView::bodyAsString)
                    .containsExactly("sales is done");
        }
    }

    /** It shares the other groups with the first instance, but no other test runs meanwhile. */
    private static Process startSecondInstance(Path output) throws IOException {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !new File(entry).getName().matches(".*actuator.*|micrometer-(core|jakarta9).*"))
                .collect(Collectors.joining(File.pathSeparator));
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        classPath,
                        ShopApplication.class.getName(),
                        "--raftmq.bootstrap=" + broker.bootstrap(),
                        "--raftmq.listener.shutdown-timeout=25s",
                        "--spring.profiles.active=reports",
                        "--shop.instance=second")
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }
}
