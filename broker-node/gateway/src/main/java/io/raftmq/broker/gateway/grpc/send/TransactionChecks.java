package io.raftmq.broker.gateway.grpc.send;

import io.netty.channel.EventLoop;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.api.ReservedMemory;
import io.raftmq.broker.config.SendSettings;
import io.raftmq.broker.gateway.common.DueChecks;
import io.raftmq.broker.gateway.common.FanOut;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.GatewayPeers;
import io.raftmq.broker.gateway.common.StoredRecord;
import io.raftmq.broker.gateway.common.TakenChecks;
import io.raftmq.broker.gateway.grpc.codec.DeliveredMessages;
import io.raftmq.broker.gateway.grpc.codec.Handle;
import io.raftmq.broker.gateway.grpc.codec.Statuses;
import io.raftmq.broker.gateway.grpc.proto.RecoverOrphanedTransactionCommand;
import io.raftmq.broker.gateway.grpc.proto.Resource;
import io.raftmq.broker.gateway.grpc.proto.TelemetryCommand;
import io.raftmq.broker.gateway.grpc.session.Client;
import io.raftmq.broker.gateway.grpc.session.Rpc;
import io.raftmq.broker.gateway.grpc.session.ServerContext;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.proto.TransactionCheck;
import io.raftmq.meta.model.Topic;
import io.raftmq.store.GroupId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the producers whose {@link CheckStreams chosen stream} is on this node about undecided transactions. Each round takes a topic's due checks
 * once for each user. A producer without a checker stays silent, so those that have sent half messages are preferred, and the
 * others are asked only in every third round.
 */
public final class TransactionChecks implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionChecks.class);
    private static final long MIN_PERIOD_MS = 100;
    private static final long MAX_PERIOD_MS = 3_000;
    private static final int UNPROVEN_EVERY = 3;
    private static final int WRITE_BYTES = 1 << 20;
    private static final int READ_POLL_MS = 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final ServerContext server;
    private final DueChecks dueChecks;
    private final CheckStreams streams;
    private final EventLoop loop;
    private final long periodMs;
    private volatile boolean open = true;
    private int round;

    private record Audience(long topicUid, @Nullable Principal user) {}

    private record Candidate(Audience audience, Client client, boolean sentHalf) {}

    public TransactionChecks(ServerContext server, GatewayPeers peers, DueChecks dueChecks) {
        this.server = server;
        this.dueChecks = dueChecks;
        this.streams = new CheckStreams(server, peers);
        this.loop = server.node().loops().next();
        SendSettings sends = SendSettings.of(server.node().config());
        long interval = Math.min(
                sends.firstCheck().toMillis() * 2, sends.checkInterval().toMillis());
        this.periodMs = Math.max(MIN_PERIOD_MS, Math.min(MAX_PERIOD_MS, interval / 4));
    }

    /** The jitter keeps one node from always being the first to take a check. */
    public void start() {
        if (open) {
            var unused = loop.schedule(
                    this::runRound,
                    periodMs / 2 + ThreadLocalRandom.current().nextLong(periodMs),
                    TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void close() {
        open = false;
    }

    private void runRound() {
        boolean unprovenToo = round++ % UNPROVEN_EVERY == 0;
        var unused = streams.local()
                .thenComposeAsync(local -> checkAll(local, unprovenToo), loop)
                .whenComplete((done, thrown) -> start());
    }

    private static Stream<Candidate> candidates(CheckStreams.Local local) {
        Client client = local.client();
        Set<Long> sentHalf = Set.copyOf(local.producer().getHalfTopicsList());
        return local.producer().getTopicsList().stream()
                .distinct()
                .map(uid -> new Candidate(new Audience(uid, client.user()), client, sentHalf.contains(uid)));
    }

    /** One producer for each topic and user, at random, so that one that ignores checks does not get them every time. */
    private static List<Candidate> choose(List<CheckStreams.Local> found, boolean unprovenToo) {
        List<Candidate> all = new ArrayList<>();
        found.stream()
                .filter(each -> each.producer().getReady())
                .flatMap(TransactionChecks::candidates)
                .forEach(all::add);
        Collections.shuffle(all);
        Map<Audience, Candidate> chosen = new HashMap<>();
        for (Candidate candidate : all) {
            if (candidate.sentHalf || unprovenToo) {
                chosen.merge(
                        candidate.audience,
                        candidate,
                        (first, next) -> first.sentHalf || !next.sentHalf ? first : next);
            }
        }
        return List.copyOf(chosen.values());
    }

    private CompletableFuture<List<List<Boolean>>> checkAll(List<CheckStreams.Local> local, boolean unprovenToo) {
        if (local.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        return dueChecks
                .inCluster()
                .thenCompose(due -> isAnyDue(due)
                        ? streams.choose(local)
                                .thenComposeAsync(
                                        chosen -> FanOut.each(
                                                choose(chosen, unprovenToo), loop, each -> checkTopic(each, due)),
                                        loop)
                        : CompletableFuture.completedFuture(List.of()));
    }

    private boolean isAnyDue(Predicate<GroupId> due) {
        return server.node().api().image().topics().values().stream()
                .anyMatch(topic -> IntStream.range(0, topic.partitions())
                        .mapToObj(topic::group)
                        .anyMatch(due));
    }

    private CompletableFuture<List<Boolean>> checkTopic(Candidate producer, Predicate<GroupId> due) {
        Client client = producer.client;
        Topic topic = client.image().topic(producer.audience.topicUid).orElse(null);
        if (topic == null) {
            return CompletableFuture.completedFuture(List.of());
        }
        List<Integer> partitions = IntStream.range(0, topic.partitions())
                .filter(partition -> due.test(new GroupId(topic.uid(), partition)))
                .boxed()
                .toList();
        return CompletableFuture.completedFuture(topic)
                .thenComposeAsync(
                        same -> FanOut.each(partitions, client.loop(), partition -> check(client, topic, partition)),
                        client.loop());
    }

    /** On the client's event loop. A check that does not reach the producer is due again after its interval. */
    private CompletableFuture<Boolean> check(Client client, Topic topic, int partition) {
        Rpc stream = client.telemetry();
        if (stream == null || !stream.isReady() || !client.maySendTo(topic.name())) {
            return CompletableFuture.completedFuture(false);
        }
        ReservedMemory memory = stream.newReservation();
        return client.call(TakenChecks.request(new GroupId(topic.uid(), partition), topic.name())
                        .withTimeout(TIMEOUT)
                        .into(memory))
                .thenApply(TakenChecks::new)
                .thenCompose(taken -> write(stream, topic, partition, taken, 0))
                .whenComplete((written, thrown) -> memory.close())
                .thenCompose(written -> written == TakenChecks.MAX_CHECKS
                        ? check(client, topic, partition)
                        : CompletableFuture.completedFuture(true))
                .exceptionally(thrown -> {
                    LOG.debug(
                            "checks for topic {} failed and will be repeated: {}",
                            topic.name(),
                            Futures.cause(thrown).toString());
                    return false;
                });
    }

    /** Writes the checks a few at a time, as the producer reads them. Completes with how many were written. */
    private CompletableFuture<Integer> write(Rpc stream, Topic topic, int partition, TakenChecks taken, int from) {
        if (from == taken.checks().size()) {
            return CompletableFuture.completedFuture(from);
        }
        Resource named = stream.client().names().toClient(topic.name());
        return server.workers()
                .run(
                        () -> commands(topic, named, partition, taken, from),
                        stream.client().loop())
                .thenCompose(commands -> {
                    int next = from + commands.size();
                    ReservedMemory unsent = stream.newReservation();
                    unsent.sending(commands.stream()
                            .mapToLong(TelemetryCommand::getSerializedSize)
                            .sum());
                    Publisher.of(stream.client()).sentChecks();
                    commands.forEach(stream::write);
                    CompletableFuture<Boolean> read = new CompletableFuture<>();
                    awaitRead(stream, unsent, read, TIMEOUT.toMillis());
                    return read.thenCompose(inTime -> inTime
                            ? write(stream, topic, partition, taken, next)
                            : CompletableFuture.completedFuture(next));
                });
    }

    /** A slow producer must not hold up the round, but its bytes count until it has read them. */
    private static void awaitRead(Rpc stream, ReservedMemory unsent, CompletableFuture<Boolean> read, long leftMs) {
        if (stream.isReady() || !stream.isOpen()) {
            unsent.close();
            read.complete(stream.isOpen());
            return;
        }
        if (leftMs <= 0) {
            read.complete(false);
        }
        var unused = stream.client().later(READ_POLL_MS, () -> awaitRead(stream, unsent, read, leftMs - READ_POLL_MS));
    }

    private static List<TelemetryCommand> commands(
            Topic topic, Resource named, int partition, TakenChecks taken, int from) {
        DeliveredMessages messages = new DeliveredMessages(named, topic.uid(), partition);
        List<TelemetryCommand> commands = new ArrayList<>();
        long bytes = 0;
        for (int i = from; i < taken.checks().size() && bytes < WRITE_BYTES; i++) {
            TransactionCheck check = taken.checks().get(i);
            MessageRecord half = taken.message(check);
            Handle id = new Handle(Handle.Kind.TRANSACTION, topic.uid(), partition, check.getId(), check.getCheck());
            commands.add(TelemetryCommand.newBuilder()
                    .setStatus(Statuses.OK)
                    .setRecoverOrphanedTransactionCommand(RecoverOrphanedTransactionCommand.newBuilder()
                            .setTransactionId(id.encode(topic.name()))
                            .setMessage(messages.message(
                                    half,
                                    messages.describe(new StoredRecord(check.getId(), check.getStoreTimeMs(), half)))))
                    .build());
            bytes += commands.get(i - from).getSerializedSize();
        }
        return commands;
    }
}
