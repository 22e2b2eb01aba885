package io.raftmq.broker.tool.migrate;

import io.raftmq.client.RaftMqException;
import io.raftmq.client.cli.support.Migration;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.ops.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/** {@code migrate mirror}: finds the source's queues, runs their steps on a few threads, and reports progress. */
final class Mirror {
    private static final long DISCOVERY_NANOS = TimeUnit.SECONDS.toNanos(15);
    private static final long MARK_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final long MIN_PAUSE_MS = 50;
    private static final long MAX_PAUSE_MS = 1_000;
    private static final long SILENT_FAILURE_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final int MAX_LISTED = 5;

    private final Migration.Job job;
    private final Migration.MirrorOptions options;
    private final Source source;
    private final Target target;
    private final Room room;
    private final ScheduledExecutorService workers;
    private final Map<String, Map<SourceQueue, Copier>> topics = new HashMap<>();
    private final Map<String, LiteParent> parents = new HashMap<>();
    private final AtomicInteger running = new AtomicInteger();
    private final LongAdder messages = new LongAdder();
    private final LongAdder bytes = new LongAdder();
    /** The queues that have stopped for good, and what keeps failing, each with the reason. */
    private final Map<String, String> stopped = new ConcurrentSkipListMap<>();

    private final Map<String, String> failing = new ConcurrentSkipListMap<>();
    private long markDueNanos = System.nanoTime();
    private long rateFreeNanos = System.nanoTime();

    Mirror(Migration.Job job, Migration.MirrorOptions options, Source source, Target target) {
        this.job = job;
        this.options = options;
        this.source = source;
        this.target = target;
        room = new Room(target);
        workers = Executors.newScheduledThreadPool(options.parallel(), task -> new Thread(task, "mirror"));
    }

    /** Runs until the thread is interrupted, or until caught up if that was asked for. */
    void run() {
        try {
            discover(!options.skipRoomCheck());
            long discovered = System.nanoTime();
            long reported = discovered;
            while (!options.untilCaughtUp() || running.get() > 0) {
                Thread.sleep(MIN_PAUSE_MS);
                if (System.nanoTime() - reported >= options.interval().toNanos()) {
                    report();
                    reported = System.nanoTime();
                }
                if (!options.untilCaughtUp() && System.nanoTime() - discovered > DISCOVERY_NANOS) {
                    attempt("the topic list", () -> discover(false));
                    discovered = System.nanoTime();
                }
            }
            report();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        } finally {
            workers.shutdownNow();
        }
        List<String> problems = problems();
        if (!problems.isEmpty()) {
            throw new MigrationException("the mirror is incomplete: " + summary(problems));
        }
    }

    private void discover(boolean checkRoom) {
        List<String> grown = new ArrayList<>();
        List<TopicSurvey> surveys = new ArrayList<>();
        for (String topic : RocketMqMigration.selected(job, source)) {
            try {
                Source.Route route = source.route(topic);
                if (topics.getOrDefault(topic, Map.of()).keySet().containsAll(route.queues())) {
                    failing.remove("topic " + topic);
                    continue;
                }
                surveys.add(TopicSurvey.of(source, target, topic, route));
            } catch (RaftMqException | IllegalStateException | MigrationException e) {
                // Such as a broker that is down. The other queues are still followed, and those that fail report it.
            }
            grown.add(topic);
        }
        List<String> shortages = checkRoom ? room.shortages(surveys) : List.of();
        if (!shortages.isEmpty()) {
            throw new MigrationException(
                    "nothing was copied, because the backlog does not fit: " + summary(shortages)
                            + ". Add disk space, or select fewer topics with --topic. The size is an estimate; with --skip-room-check the mirror copies until the room runs out");
        }
        surveys.forEach(survey -> survey.warnings().forEach(job.warn()));
        grown.forEach(topic -> attempt("topic " + topic, () -> follow(topic)));
        if (!grown.isEmpty() || System.nanoTime() - markDueNanos > 0) {
            attempt("the list of groups that have not moved", () -> {
                UnmovedGroups.mark(source, target, topics.keySet());
                markDueNanos = System.nanoTime() + MARK_NANOS;
            });
        }
    }

    /** A second try covers a topic that another mirror has just created. */
    private void attempt(String what, Runnable action) {
        for (int tries = 1; ; tries++) {
            try {
                action.run();
                failing.remove(what);
                return;
            } catch (IllegalArgumentException e) {
                throw e;
            } catch (RuntimeException e) {
                if (tries == 2) {
                    fails(what, e);
                    return;
                }
            }
        }
    }

    private void fails(String what, RuntimeException failure) {
        if (failing.put(what, reason(failure)) == null) {
            job.warn().accept(what + " is failing: " + reason(failure));
        }
    }

    private static String reason(RuntimeException failure) {
        return Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    }

    private void follow(String topic) {
        Map<SourceQueue, Copier> known = topics.computeIfAbsent(topic, name -> new HashMap<>());
        List<SourceQueue> queues = source.route(topic).queues();
        LiteParent parent =
                parents.containsKey(topic) ? parents.get(topic) : LiteParent.find(source, target, topic, queues);
        if (parent != null) {
            followLite(parent.follow(source, target, queues), known);
            return;
        }
        for (Layout.Link link : Layout.read(target, topic, queues).assign(source, target)) {
            known.computeIfAbsent(
                    link.queue(), queue -> start(new QueueMirror(source, room, link, options, job.warn())));
        }
    }

    private void followLite(LiteParent parent, Map<SourceQueue, Copier> known) {
        parents.put(parent.topic(), parent);
        Map<String, Copier> byBroker = new HashMap<>();
        known.forEach((queue, copier) -> byBroker.put(queue.broker(), copier));
        for (SourceQueue queue : parent.queues()) {
            known.put(queue, byBroker.computeIfAbsent(queue.broker(), broker -> {
                String subject = "topic " + parent.topic() + " of broker " + broker;
                CopyRules rules = new CopyRules(subject, target, parent.here(), options, job.warn());
                return start(new LiteMirror(source, room, parent, broker, rules));
            }));
        }
    }

    private Copier start(Copier copier) {
        running.incrementAndGet();
        workers.execute(new Task(copier));
        return copier;
    }

    private final class Task implements Runnable {
        private final Copier queue;
        private long pauseMs;
        private long succeededNanos = System.nanoTime();

        Task(Copier queue) {
            this.queue = queue;
        }

        @Override
        public void run() {
            try {
                if (step()) {
                    var unused = workers.schedule(this, pauseMs, TimeUnit.MILLISECONDS);
                } else {
                    running.decrementAndGet();
                }
            } catch (InterruptedException | RejectedExecutionException stopping) {
                Thread.currentThread().interrupt();
            } catch (Error e) {
                stop(e.toString());
                running.decrementAndGet();
            }
        }

        /** Whether there is to be another step. */
        private boolean step() throws InterruptedException {
            try {
                Copier.Step step = queue.step();
                messages.add(step.messages());
                bytes.add(step.bytes());
                failing.remove(queue.toString());
                TimeUnit.NANOSECONDS.sleep(reserve(step.bytes()));
                succeededNanos = System.nanoTime();
                pauseMs = step.messages() == 0 ? longerPause() : step.caughtUp() ? MIN_PAUSE_MS : 0;
                return !(options.untilCaughtUp() && step.caughtUp());
            } catch (MigrationException e) {
                stop(reason(e));
                return false;
            } catch (RuntimeException e) {
                long failedNanos = System.nanoTime() - succeededNanos;
                boolean givesUp = options.untilCaughtUp()
                        && failedNanos > job.target().adminTimeout().toNanos();
                if ((givesUp || failedNanos > SILENT_FAILURE_NANOS) && !workers.isShutdown()) {
                    fails(queue.toString(), e);
                }
                pauseMs = longerPause();
                return !givesUp;
            }
        }

        private long longerPause() {
            return Math.max(MIN_PAUSE_MS, Math.min(MAX_PAUSE_MS, 2 * pauseMs));
        }

        private void stop(String why) {
            failing.remove(queue.toString());
            stopped.put(queue.toString(), why);
            job.warn().accept(queue + " has STOPPED: " + why);
        }
    }

    /** Counts bytes against the rate, and returns how many nanoseconds the caller must wait. */
    private synchronized long reserve(int count) {
        if (options.bytesPerSecond() == 0 || count == 0) {
            return 0;
        }
        long now = System.nanoTime();
        long wait = Math.max(0, rateFreeNanos - now) + count * 1_000_000_000L / options.bytesPerSecond();
        rateFreeNanos = now + wait;
        return wait;
    }

    private List<String> problems() {
        List<String> problems = new ArrayList<>();
        stopped.forEach((what, why) -> problems.add(what + " has STOPPED: " + why));
        failing.forEach((what, why) -> problems.add(what + " is failing: " + why));
        return problems;
    }

    static String summary(List<String> problems) {
        int listed = Math.min(MAX_LISTED, problems.size());
        return String.join("; ", problems.subList(0, listed))
                + (listed < problems.size() ? "; and " + (problems.size() - listed) + " more" : "");
    }

    private void report() {
        Map<String, Long> lags = new TreeMap<>();
        topics.forEach((topic, queues) -> lags.put(
                topic,
                queues.values().stream().distinct().mapToLong(Copier::lag).sum()));
        long lag = lags.values().stream().mapToLong(Long::longValue).sum();
        int queues = topics.values().stream().mapToInt(Map::size).sum();
        List<String> problems = problems();
        String text = String.format(
                Locale.ROOT,
                "copied %d messages (%.1f MiB) from %d queues; lag %d messages%s",
                messages.sum(),
                bytes.sum() / (double) (1 << 20),
                queues,
                lag,
                problems.isEmpty() ? "" : "; " + summary(problems));
        job.out()
                .accept(Shown.of(
                        text,
                        Json.map(
                                "messages", messages.sum(),
                                "bytes", bytes.sum(),
                                "queues", queues,
                                "lag", lag,
                                "lagByTopic", lags,
                                "problems", problems)));
    }
}
