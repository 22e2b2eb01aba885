package io.raftmq.broker.system.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.fixture.GuardedGateway;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.client.Admin;
import io.raftmq.client.AssignmentListener;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.Message;
import io.raftmq.client.MessageQuery;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.Quota;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.StreamConsumer;
import io.raftmq.client.StreamConsumerOptions;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicPermission;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.TransactionDecision;
import io.raftmq.client.TransactionProducer;
import io.raftmq.client.TransactionProducerOptions;
import io.raftmq.client.User;
import io.raftmq.client.admin.BackupCalls;
import io.raftmq.client.admin.ClusterAdmin;
import io.raftmq.client.cli.RaftMqCli;
import io.raftmq.client.cli.backup.BackupRun;
import io.raftmq.client.cli.backup.Backups;
import io.raftmq.client.cli.backup.RestorePlan;
import io.raftmq.client.cli.backup.RestoreRun;
import io.raftmq.client.cli.backup.Transfer;
import io.raftmq.client.objectstore.DirectoryStore;
import io.raftmq.client.objectstore.ObjectStore;
import io.raftmq.client.wire.proto.BackupPartitionRequest;
import io.raftmq.client.wire.proto.BackupPoint;
import io.raftmq.client.wire.proto.BackupStep;
import io.raftmq.client.wire.proto.BackupTopic;
import io.raftmq.client.wire.proto.RestoreReplicaRequest;
import io.raftmq.client.wire.scram.ClusterKey;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.store.GroupId;
import io.raftmq.store.RaftGroup;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backup and restore through the command line, on single nodes that require authentication. */
@Tag("cluster")
class BackupTest {
    private static final String NEW_KEY = "the-key-of-the-new-cluster-9876543210";
    private static final Duration LONG = Duration.ofHours(1);
    private static final Duration POLL = Duration.ofMillis(200);

    @TempDir
    static Path shared;

    private static Site source;

    @TempDir
    Path dir;

    private record Run(int exit, String out, String err) {
        String ok() {
            assertThat(exit).as(err).isZero();
            return out;
        }

        void refused(String... words) {
            assertThat(exit).as(out + err).isEqualTo(1);
            assertThat(err).contains(words);
        }
    }

    private record Site(Path dir, GuardedGateway node, RaftMqClient client) implements AutoCloseable {
        static Site start(Path dir, String... keys) throws Exception {
            GuardedGateway node = new GuardedGateway(
                    Files.createDirectories(dir),
                    List.of(keys),
                    Map.of(
                            "log.segment.bytes",
                            "16MiB",
                            "raft.port",
                            "" + Nodes.freePort(),
                            "retention.check",
                            "100ms"));
            return new Site(dir, node, node.connect(ClusterKey.USER, keys[0].toCharArray()));
        }

        Admin admin() {
            return client.admin();
        }

        Run run(String line) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            ByteArrayOutputStream err = new ByteArrayOutputStream();
            String all = line + " -b 127.0.0.1:" + node.node.clientPort() + " --key-file " + dir.resolve("key");
            return new Run(RaftMqCli.run(out, err, all.split(" ")), out.toString(UTF_8), err.toString(UTF_8));
        }

        void send(String topic, byte[]... bodies) {
            try (Producer producer = client.producer(ProducerOptions.builder().build())) {
                Stream.of(bodies)
                        .forEach(body -> producer.send(
                                Message.builder(topic).partition(0).body(body).build()));
            }
        }

        byte[] body(String topic, long offset) {
            return admin().message(new TopicPartition(topic, 0), offset)
                    .orElseThrow()
                    .body();
        }

        RaftGroup replica(String topic) {
            return node.node
                    .view()
                    .store()
                    .group(node.image().topic(topic).orElseThrow().group(0))
                    .orElseThrow();
        }

        @Override
        public void close() {
            client.close();
            node.close();
        }
    }

    @BeforeAll
    static void start() throws Exception {
        source = Site.start(shared, GuardedGateway.KEY);
    }

    @AfterAll
    static void stop() {
        source.close();
    }

    @Test
    void aNewClusterHasEverythingAndReusesNoNumber() throws Exception {
        Admin admin = source.admin();
        admin.createTopic("orders", 2, TopicSettings.defaults().withRetention(Duration.ofDays(9)));
        source.send("orders", bytes("acked"), bytes("dead"), bytes("waiting"));
        long lease;
        try (SimpleConsumer consumer = shared(source)) {
            consumer.ack(receive(consumer));
            MessageView dead = receive(consumer);
            lease = dead.lease().id();
            consumer.reject(dead, "bad");
        }
        try (StreamConsumer consumer = bound(source)) {
            Nodes.await("read by offset", () -> !consumer.poll(POLL).isEmpty());
            consumer.commit();
        }
        try (Producer producer =
                source.client().producer(ProducerOptions.builder().build())) {
            producer.send(Message.builder("orders")
                    .partition(0)
                    .body("timed")
                    .delay(LONG)
                    .build());
        }
        TransactionProducerOptions terms = TransactionProducerOptions.builder("shop")
                .topic("orders")
                .firstCheck(LONG)
                .build();
        try (TransactionProducer producer =
                source.client().transactionProducer(terms, check -> TransactionDecision.UNKNOWN)) {
            producer.begin(
                    List.of(Message.builder("orders").partition(0).body("half").build()));
        }
        admin.alterGroup("billing", GroupSettings.unchanged().withMaxAttempts(7));
        admin.setQuota(new Quota(Quota.Kind.TOPIC, "orders", 5_000, 0, 0, 0));
        source.node().createUser("alice", false, new User.Grants(List.of("orders"), List.of("*"), List.of()));
        admin.createTopic("keyed", 1, TopicSettings.defaults());
        PackedBatches.send(source.client(), "keyed");
        admin.createTopic("frozen", 1, TopicSettings.defaults().withPermission(TopicPermission.READ_ONLY));
        admin.pauseGroup("resting");
        Path store = dir.resolve("store");
        source.run("backup create " + store).ok();
        source.run("restore " + store + " --yes").refused("is of this cluster");
        source.send("orders", bytes("after the backup"));

        try (Site target = Site.start(dir.resolve("new"), NEW_KEY, GuardedGateway.KEY)) {
            target.run("restore " + store).refused("add --yes");
            target.run("restore " + store + " --topic orders --yes").refused("its own cluster");
            target.run("backup create " + store).refused("holds backups of cluster");
            Path chunk = chunks(store, "log-").get(0);
            byte[] good = Files.readAllBytes(chunk);
            Files.write(chunk, Arrays.copyOf(good, good.length - 1));
            target.run("restore " + store + " --yes").refused(store.relativize(chunk) + " is truncated");
            assertThat(target.admin().listTopics()).isEmpty();
            assertThat(target.admin().listUsers()).isEmpty();
            Files.write(chunk, good);

            assertThat(target.run("restore " + store + " --yes").ok())
                    .contains("signing secret", "1 dead letter, 1 open transaction", "expiring: 0 messages");
            Admin restored = target.admin();
            assertThat(restored.describeTopic("orders").orElseThrow().settings())
                    .isEqualTo(admin.describeTopic("orders").orElseThrow().settings());
            assertThat(restored.find(MessageQuery.byKey("keyed", "k150"))).hasSize(1);
            List<byte[]> packedRows = new ArrayList<>();
            target.replica("keyed")
                    .state()
                    .scan(new byte[] {0x48}, new byte[] {0x49}, (key, row) -> packedRows.add(row));
            assertThat(packedRows).isNotEmpty();
            PackedBatches.send(target.client(), "keyed");
            assertThat(restored.find(MessageQuery.byKey("keyed", "k150")).map(MessageView::offset))
                    .as("packed key rows from before and after the restore")
                    .containsExactly(150L, PackedBatches.SIZE + 150L);
            assertThat(restored.describeTopic("frozen").orElseThrow().settings().permission())
                    .isEqualTo(TopicPermission.READ_ONLY);
            assertThat(restored.describeGroup("resting")
                            .orElseThrow()
                            .settings()
                            .paused())
                    .isTrue();
            assertThat(restored.listQuotas()).isEqualTo(admin.listQuotas());
            assertThat(restored.listUsers()).isEqualTo(admin.listUsers());
            assertThat(restored.alterGroup("billing", GroupSettings.unchanged()).maxAttempts())
                    .isEqualTo(7);
            assertThat(restored.deadLetters("billing", DeadLetterFilter.all(), null, 10)
                            .letters())
                    .hasSize(1);
            assertThat(restored.timers(new TopicPartition("orders", 0), null, 10))
                    .hasSize(1);
            Instant expiry = admin.openTransactions("orders", "shop", 1).get(0).expires();
            Nodes.await(
                    "a later timeout",
                    () -> restored.openTransactions("orders", "shop", 1)
                            .get(0)
                            .expires()
                            .isAfter(expiry));
            restored.resolveTransaction(
                    restored.openTransactions("orders", "shop", 10).get(0).id(), TransactionDecision.COMMIT);
            try (SimpleConsumer consumer = shared(target)) {
                MessageView next = receive(consumer);
                assertThat(next.body()).isEqualTo(bytes("waiting"));
                assertThat(next.lease().id() >>> 36).as("the lease's term").isGreaterThan((lease >>> 36) + 100_000);
                assertThat(receive(consumer).body()).isEqualTo(bytes("half"));
            }
            try (StreamConsumer consumer = bound(target)) {
                List<MessageView> polled = new ArrayList<>();
                Nodes.await("read on by offset", () -> polled.addAll(consumer.poll(POLL)));
                assertThat(polled.get(0).offset()).isEqualTo(3);
            }
            target.node().connect("alice", GuardedGateway.PASSWORD).close();
            try (RemotingProbe probe = target.node().probe("alice")) {
                assertThat(probe.ask(io.raftmq.broker.gateway.remoting.codec.Command.request(
                                        105, Map.of("topic", "orders")))
                                .code())
                        .isZero();
            }
            MetadataImage before = source.node().image();
            MetadataImage after = target.node().image();
            assertThat(after.nextProducerId()).isGreaterThan(before.nextProducerId() + 1_000_000);
            assertThat(after.topic("orders").orElseThrow().uid()).isGreaterThan(before.nextTopicUid() + 10_000);
            assertThat(after.assignments().get("audit").version())
                    .isGreaterThan(before.assignments().get("audit").version() + 1_000_000);

            target.run("restore " + store + " --yes").ok();
            assertThat(target.body("orders", 3))
                    .as("a second run changes nothing")
                    .isEqualTo(bytes("half"));
        }
    }

    @Test
    void aDeletedTopicReturnsFromIncrementalBackupsOfATrimmedLog() throws Exception {
        source.admin().createTopic("big", 1, TopicSettings.defaults());
        byte[] large = new byte[3 << 20];
        new Random(1).nextBytes(large);
        source.send("big", large, large, large);
        source.run("backup create " + dir).ok();
        Producer longLived = source.client().producer(ProducerOptions.builder().build());
        longLived.send(Message.of("big", bytes("last")));
        source.admin().alterTopic("big", 0, TopicSettings.defaults().withRetentionBytes(4 << 20));
        Nodes.await("trimmed", () -> source.replica("big").firstIndex() > 2);
        Matcher written = Pattern.compile("\"writtenBytes\":(\\d+)")
                .matcher(source.run("backup create --json " + dir).ok());
        assertThat(written.find()).isTrue();
        assertThat(Long.parseLong(written.group(1))).isLessThan(100_000);
        assertThat(source.run("backup prune --keep 1 --yes " + dir).ok()).contains("deleted 1 backup and");

        source.run("restore " + dir + " --topic big --yes").refused("topic big exists");
        source.admin().deleteTopic("big");
        source.run("restore " + dir + " --topic big --as big-again --yes").ok();
        assertThat(longLived.send(Message.of("big-again", bytes("new"))).duplicate())
                .isFalse();
        longLived.close();
        assertThat(source.body("big-again", 2)).isEqualTo(large);
        assertThat(source.body("big-again", 3)).isEqualTo(bytes("last"));
        assertThat(source.body("big-again", 4)).isEqualTo(bytes("new"));
        source.admin().deleteTopic("big-again");
    }

    @Test
    void aFailingStoreFailsOnlyTheCommandAndARestoreContinues() throws Exception {
        source.admin().createTopic("flaky", 1, TopicSettings.defaults());
        source.send("flaky", bytes("one"));
        BackupCalls calls = ((ClusterAdmin) source.admin()).backups();
        Transfer transfer = new Transfer(-1, line -> {});
        ObjectStore failing = failingAt(key -> key.contains("/state-"));
        assertThatThrownBy(() -> new BackupRun(calls, failing, transfer, line -> {}).run(false, false))
                .hasMessage("the store failed");
        assertThat(failing.list("")).as("no manifest and no lock").isEmpty();

        source.run("backup create " + dir).ok();
        Backups backups = new Backups(failing);
        for (String name : List.of("abandoned", "continued")) {
            RestorePlan plan = RestorePlan.of(
                    new Backups(new DirectoryStore(dir)),
                    backups.manifest(null),
                    calls,
                    new RestorePlan.Options("flaky", List.of(), name, null, null, false, false, false));
            assertThatThrownBy(new RestoreRun(calls, backups, plan, transfer)::run)
                    .hasMessage("the store failed");
        }
        assertThat(source.node().node.view().notReadyBecause()).isEmpty();
        GroupId abandoned =
                source.node().image().topic("abandoned").orElseThrow().group(0);
        assertThat(source.node().node.view().store().localGroups()).contains(abandoned);
        source.admin().deleteTopic("abandoned");
        source.run("restore " + dir + " --topic flaky --as continued --yes").ok();
        assertThat(source.body("continued", 0)).isEqualTo(bytes("one"));
        Nodes.await(
                "the partial replica is erased",
                () -> !source.node().node.view().store().localGroups().contains(abandoned));

        RestoreReplicaRequest overwrite = RestoreReplicaRequest.newBuilder()
                .setTopicUid(source.replica("flaky").id().topicUid())
                .build();
        assertThatThrownBy(() -> calls.write(calls.nodes(), overwrite))
                .hasMessageContaining("topic flaky is not being restored");
    }

    @Test
    void retentionWaitsForABackupOnlyUntilItEnds() throws Exception {
        source.admin().createTopic("held", 1, TopicSettings.defaults().withRetentionBytes(1_000));
        source.send("held", new byte[600]);
        BackupCalls calls = ((ClusterAdmin) source.admin()).backups();
        RaftGroup replica = source.replica("held");
        BackupTopic topic = BackupTopic.newBuilder()
                .setName("held")
                .setUid(replica.id().topicUid())
                .build();
        BackupPartitionRequest.Builder request =
                BackupPartitionRequest.newBuilder().setTopicUid(topic.getUid());
        BackupPoint point = calls.read(topic, request.build()).getPoint();
        source.admin().createTopic("free", 1, TopicSettings.defaults().withRetentionBytes(1_000));
        for (String name : List.of("held", "free")) {
            source.send(name, new byte[600], new byte[600], new byte[600]);
        }
        Nodes.await("the other topic is trimmed", () -> source.replica("free").firstIndex() > 2);
        request.setStep(BackupStep.BACKUP_LOG).setPoint(point).setIndex(point.getFirstIndex());
        assertThat(calls.read(topic, request.build()).getData().size()).isGreaterThan(600);

        calls.endQuietly(topic, request.clone().setStep(BackupStep.BACKUP_END).build());
        Nodes.await("trimmed", () -> replica.firstIndex() > point.getAppliedIndex());
        // The first index moves before the log is cut.
        Nodes.await(
                "the entries are gone", () -> calls.read(topic, request.build()).getLost());
        calls.endQuietly(topic, request.setStep(BackupStep.BACKUP_END).build());
    }

    private ObjectStore failingAt(Predicate<String> fails) {
        ObjectStore real = new DirectoryStore(dir);
        return (ObjectStore) java.lang.reflect.Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ObjectStore.class}, (proxy, method, args) -> {
                    if (args != null && fails.test((String) args[0])) {
                        throw new IOException("the store failed");
                    }
                    return method.invoke(real, args);
                });
    }

    private static List<Path> chunks(Path store, String kind) throws IOException {
        try (Stream<Path> files = Files.walk(store)) {
            return files.filter(file -> file.getFileName().toString().startsWith(kind))
                    .toList();
        }
    }

    private static SimpleConsumer shared(Site site) {
        return site.client()
                .simpleConsumer(SimpleConsumerOptions.builder("billing")
                        .subscribe("orders")
                        .startFrom(StartFrom.earliest())
                        .build());
    }

    private static StreamConsumer bound(Site site) {
        return site.client()
                .streamConsumer(
                        StreamConsumerOptions.builder("audit")
                                .subscribe("orders")
                                .startFrom(StartFrom.earliest())
                                .build(),
                        AssignmentListener.NONE);
    }

    private static MessageView receive(SimpleConsumer consumer) throws Exception {
        List<MessageView> received = new ArrayList<>();
        Nodes.await("a message", () -> received.addAll(consumer.receive(1, LONG, POLL)));
        return received.get(0);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
