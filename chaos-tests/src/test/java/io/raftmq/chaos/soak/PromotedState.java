package io.raftmq.chaos.soak;

import static io.raftmq.chaos.tier.TierProbe.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftmq.chaos.cluster.Deadline;
import io.raftmq.chaos.tier.TierProbe;
import io.raftmq.chaos.workload.LogDrain;
import io.raftmq.client.Admin;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.FailureCode;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.PendingTimer;
import io.raftmq.client.Producer;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.RetryPolicy;
import io.raftmq.client.SendReceipt;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.TransactionDecision;
import io.raftmq.client.TransactionProducer;
import io.raftmq.client.TransactionProducerOptions;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** State other than plain messages: written in the active site, and checked in the promoted one. Each topic has one partition. */
final class PromotedState {
    static final String ARCHIVED = "archived";

    private static final String JOBS = "jobs";
    private static final String TIMERS = "timers";
    private static final String PAYMENTS = "payments";
    private static final String WORKERS = "workers";
    private static final TopicPartition JOB_QUEUE = new TopicPartition(JOBS, 0);
    private static final List<String> JOB_NAMES = List.of("done", "rejected", "retried");
    private static final List<String> HISTORY =
            IntStream.range(0, 50).mapToObj(i -> i + " archived".repeat(100)).toList();
    private static final Duration POLL = Duration.ofMillis(500);
    private static final Duration LEASE = Duration.ofSeconds(10);

    /** Timers are due at these intervals for longer than the test may run, so some are pending whenever the site is lost. */
    private static final Duration TIMER_STEP = Duration.ofSeconds(3);

    private static final int TIMER_COUNT = 400;

    private final List<Instant> timers = new ArrayList<>();
    private SendReceipt lostJob;

    /** The caller must wait until the standby has all of it. */
    void write(RaftMqClient client) {
        Admin admin = client.admin();
        Stream.of(JOBS, TIMERS, PAYMENTS).forEach(topic -> admin.createTopic(topic, 1, TopicSettings.defaults()));
        admin.createTopic(ARCHIVED, 1, TierProbe.ARCHIVE_AT_ONCE);
        admin.alterGroup(
                WORKERS,
                GroupSettings.unchanged().withRetry(RetryPolicy.fixed(POLL)).withMaxAttempts(1_000));
        Stream.iterate(Instant.now().truncatedTo(ChronoUnit.SECONDS), due -> due.plus(TIMER_STEP))
                .limit(TIMER_COUNT)
                .forEach(timers::add);
        try (Producer producer = client.producer();
                PullConsumer reader = reader(client);
                TransactionProducer undecided =
                        client.transactionProducer(payments(), check -> TransactionDecision.UNKNOWN)) {
            producer.sendBatch(HISTORY.stream()
                    .map(body -> Message.builder(ARCHIVED).body(body).build())
                    .toList());
            producer.sendBatch(timers.stream()
                    .map(due -> Message.builder(TIMERS)
                            .body(due.toString())
                            .deliverAt(due)
                            .build())
                    .toList());
            JOB_NAMES.forEach(name -> producer.send(job(name)));
            reader.commit(Map.of(JOB_QUEUE, 2L));
            for (String outcome : List.of("COMMIT", "ROLLBACK")) {
                undecided.begin(List.of(Message.builder(PAYMENTS).body(outcome).build()));
            }
        }
        workOnJobs(client);
    }

    /** Call it while the link is cut. A dedupe key and a commit must be lost together with their message. */
    void writeUncopied(RaftMqClient client) {
        try (Producer producer = client.producer();
                PullConsumer reader = reader(client)) {
            lostJob = producer.send(job("lost"));
            reader.commit(Map.of(JOB_QUEUE, lostJob.offset() + 1));
        }
    }

    void check(RaftMqClient client, JsonNode report, Instant disaster) {
        assertThat(report.required("partitions"))
                .filteredOn(row -> row.required("topic").asText().equals(JOBS))
                .singleElement()
                .satisfies(row -> {
                    assertThat(row.required("lastCertainOffset").asLong()).isEqualTo(lostJob.offset() - 1);
                    assertThat(row.required("certainTimeMs").asLong())
                            .isBetween(1L, lostJob.storeTime().toEpochMilli());
                });
        checkDedupeKeys(client);
        checkGroups(client);
        checkTransactions(client);
        checkTimers(client, disaster);
        assertThat(read(client, ARCHIVED)).map(MessageView::bodyAsString).isEqualTo(HISTORY);
    }

    private static void workOnJobs(RaftMqClient client) {
        Set<String> handled = new HashSet<>();
        try (SimpleConsumer worker = worker(client)) {
            Deadline.await(
                    TIMEOUT,
                    () -> {
                        worker.receive(JOB_NAMES.size(), LEASE, POLL).stream()
                                .filter(job -> settle(worker, job))
                                .forEach(job -> handled.add(job.bodyAsString()));
                        return handled.containsAll(JOB_NAMES);
                    },
                    () -> "all jobs, after " + handled);
        }
    }

    /** Returns false if the lease was lost, so that the job is redelivered. */
    private static boolean settle(SimpleConsumer worker, MessageView job) {
        try {
            switch (job.bodyAsString()) {
                case "done" -> worker.ack(job);
                case "rejected" -> worker.reject(job, "invalid");
                default -> worker.retry(job, LEASE);
            }
            return true;
        } catch (RaftMqException e) {
            if (e.code() != FailureCode.LEASE_EXPIRED) {
                throw e;
            }
            return false;
        }
    }

    private void checkDedupeKeys(RaftMqClient client) {
        try (Producer producer = client.producer()) {
            assertThat(producer.send(job("rejected")).offset())
                    .as("the original's offset")
                    .isOne();
            assertThat(producer.send(job("lost")).offset()).isEqualTo(lostJob.offset());
        }
        assertThat(read(client, JOBS))
                .map(MessageView::bodyAsString)
                .containsExactly("done", "rejected", "retried", "lost");
    }

    private static void checkGroups(RaftMqClient client) {
        Map<String, Integer> attempts = new HashMap<>();
        try (PullConsumer reader = reader(client);
                SimpleConsumer worker = worker(client)) {
            assertThat(reader.position(JOB_QUEUE)).isEqualTo(2);
            Deadline.await(
                    TIMEOUT,
                    () -> {
                        worker.receive(10, LEASE, POLL)
                                .forEach(job -> attempts.putIfAbsent(job.bodyAsString(), job.attempt()));
                        return attempts.keySet().containsAll(List.of("retried", "lost"));
                    },
                    () -> "the retry and the new job, after " + attempts);
        }
        assertThat(attempts).containsOnlyKeys("retried", "lost");
        assertThat(attempts.get("retried")).isGreaterThan(1);
        assertThat(client.admin().countDeadLetters(WORKERS, DeadLetterFilter.all()))
                .isOne();
    }

    private static void checkTransactions(RaftMqClient client) {
        assertThat(read(client, PAYMENTS)).isEmpty();
        assertThat(client.admin().openTransactions(PAYMENTS, "", 10)).hasSize(2);
        try (TransactionProducer checker = client.transactionProducer(
                payments(),
                check -> TransactionDecision.valueOf(new String(check.message().body(), UTF_8)))) {
            Deadline.await(
                    TIMEOUT,
                    () -> client.admin().openTransactions(PAYMENTS, "", 10).isEmpty(),
                    () -> "the transaction checks");
        }
        assertThat(read(client, PAYMENTS)).map(MessageView::bodyAsString).containsExactly("COMMIT");
    }

    private void checkTimers(RaftMqClient client, Instant disaster) {
        List<Instant> expected = timers.stream()
                .filter(due -> !due.isAfter(disaster.plus(TIMER_STEP)))
                .toList();
        assertThat(expected).anyMatch(disaster::isBefore);
        Deadline.await(
                TIMEOUT,
                () -> fired(client).containsAll(expected),
                () -> "the timers " + expected + ", after " + fired(client));
        List<Instant> pending = client.admin().timers(new TopicPartition(TIMERS, 0), null, TIMER_COUNT).stream()
                .map(PendingTimer::deliverAt)
                .toList();
        List<Instant> fired = fired(client);
        assertThat(fired).doesNotHaveDuplicates().allMatch(Instant.now().plus(TIMER_STEP)::isAfter, "not early");
        assertThat(Stream.concat(fired.stream(), pending.stream())).hasSameElementsAs(timers);
    }

    private static List<Instant> fired(RaftMqClient client) {
        return read(client, TIMERS).stream()
                .map(timer -> Instant.parse(timer.bodyAsString()))
                .toList();
    }

    private static List<MessageView> read(RaftMqClient client, String topic) {
        List<MessageView> messages = new ArrayList<>();
        LogDrain.read(client, topic, 1, messages::add);
        return messages;
    }

    private static Message job(String name) {
        return Message.builder(JOBS).body(name).dedupeKey(name).build();
    }

    private static PullConsumer reader(RaftMqClient client) {
        PullConsumer reader = client.pullConsumer(
                PullConsumerOptions.builder().group("readers").build());
        reader.assign(List.of(JOB_QUEUE));
        return reader;
    }

    private static SimpleConsumer worker(RaftMqClient client) {
        return client.simpleConsumer(SimpleConsumerOptions.builder(WORKERS)
                .subscribe(JOBS)
                .startFrom(StartFrom.earliest())
                .build());
    }

    private static TransactionProducerOptions payments() {
        Duration interval = Duration.ofSeconds(1);
        return TransactionProducerOptions.builder(PAYMENTS)
                .topic(PAYMENTS)
                .firstCheck(interval)
                .checkInterval(interval)
                .maxCheckInterval(interval)
                .build();
    }
}
