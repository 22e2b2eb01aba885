package io.raftmq.chaos.workload;

import io.raftmq.chaos.checker.LifecycleChecker;
import io.raftmq.chaos.cluster.Pace;
import io.raftmq.chaos.history.History;
import io.raftmq.chaos.history.LifecycleEvent.Called;
import io.raftmq.chaos.history.LifecycleEvent.Closed;
import io.raftmq.chaos.history.LifecycleEvent.DeadLettered;
import io.raftmq.chaos.history.LifecycleEvent.Killed;
import io.raftmq.chaos.history.LifecycleEvent.Retired;
import io.raftmq.chaos.history.LifecycleEvent.Started;
import io.raftmq.chaos.history.LifecycleEvent.Subscribed;
import io.raftmq.chaos.history.Stamp;
import io.raftmq.chaos.workload.ChangingTopics.Topic;
import io.raftmq.client.DeadLetter;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.DeadLetterPage;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.MessageView;
import io.raftmq.client.PushMode;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.RetryPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The life of one consumer group. It reads a topic that all groups share, and one of its own, which is created, grown and
 * deleted meanwhile. Its two members are replaced in turn; the last two consume what is left.
 */
final class GroupLife {
    /** The kinds of groups. In the last three, push and stream consumers are mixed. */
    enum Kind {
        /** One attempt, so that any attempt charged without a listener call makes a dead letter. */
        PUSH(PushMode.SHARED, 1),
        /** Here a lease whose response was lost does cost an attempt. */
        SIMPLE(PushMode.SHARED, 4),
        QUEUE_BOUND(PushMode.QUEUE_BOUND, 0),
        EXCLUSIVE(PushMode.EXCLUSIVE, 0),
        BROADCAST(PushMode.BROADCAST, 0);

        private final PushMode mode;
        private final int attempts;

        Kind(PushMode mode, int attempts) {
            this.mode = mode;
            this.attempts = attempts;
        }
    }

    private enum Ending {
        CLOSE,
        INTERRUPT,
        KILL
    }

    private static final int SLOTS = 2;
    private static final int BURST = 8;

    private final String bootstrap;
    private final RaftMqClient client;
    private final History history;
    private final ChangingTopics topics;
    private final Topic shared;
    private final String group;
    private final Kind kind;
    private final Random random;
    private final Queue<Runnable> toAbandon = new ConcurrentLinkedQueue<>();
    private volatile boolean abandoned;
    private @Nullable Topic own;
    private int members;

    GroupLife(OneTopicWorkload workload, ChangingTopics topics, Topic shared, String group, Kind kind) {
        this.bootstrap = workload.site.bootstrap();
        this.client = workload.client;
        this.history = workload.history;
        this.topics = topics;
        this.shared = shared;
        this.group = workload.group + "-" + group;
        this.kind = kind;
        this.random = workload.site.random(group);
    }

    void run() {
        history.add(nanos -> new Subscribed(nanos, group, shared.number()));
        if (kind.mode == PushMode.SHARED) {
            GroupSettings settings = GroupSettings.unchanged()
                    .withRetry(RetryPolicy.fixed(Duration.ofMillis(200)))
                    .withMaxAttempts(kind.attempts);
            Rest.askAll(history, List.of(group), name -> client.admin().alterGroup(name, settings));
        }
        if (random.nextBoolean()) {
            changeTopic();
        }
        List<Ending> endings = new ArrayList<>(List.of(Ending.CLOSE, Ending.CLOSE, Ending.INTERRUPT, Ending.INTERRUPT));
        Collections.shuffle(endings, random);
        // Early, because a killed owner keeps its partitions until its session ends.
        endings.add(random.nextInt(SLOTS + 1), Ending.KILL);
        endings.addAll(Collections.nCopies(SLOTS, Ending.CLOSE));

        List<Runnable> ends = new ArrayList<>();
        for (int i = 0; i < endings.size(); i++) {
            if (i >= SLOTS) {
                changeTopic();
                send();
                Pace.pause(random.nextInt(100) * 1_000_000L, BURST);
                ends.remove(0).run();
            }
            ends.add(start(i % SLOTS, endings.get(i)));
            send();
        }
        while (own == null || own.partitions() == 1) {
            changeTopic();
        }
        send();
        history.add(nanos -> new Retired(nanos, group));
        Rest.await(
                history,
                () -> abandoned ? 0 : LifecycleChecker.missing(history.events(), group),
                () -> "group " + group + " gets every message");
        ends.forEach(Runnable::run);
        finish();
    }

    /** Stops the members without waiting. Any thread may call it. */
    void abandon() {
        abandoned = true;
        toAbandon.forEach(Runnable::run);
    }

    /** Creates the group's topic if it is missing, else grows or deletes it. */
    private void changeTopic() {
        if (own == null) {
            Topic created = topics.create(group, 1);
            history.add(nanos -> new Subscribed(nanos, group, created.number()));
            own = created;
        } else if (own.partitions() == 1) {
            own = topics.grow(own);
        } else if (random.nextInt(3) > 0) {
            topics.delete(own);
            own = null;
        }
    }

    private void send() {
        if (own != null) {
            topics.send(own, BURST);
        }
        topics.send(shared, 1);
    }

    /** Starts a member, with further attempts if a fault prevents it, and returns what ends it. */
    private Runnable start(int slot, Ending ending) {
        boolean polls = kind.mode == PushMode.SHARED ? kind == Kind.SIMPLE : random.nextBoolean();
        for (int attempt = 0; attempt < 10 && !abandoned; attempt++) {
            MemberSpec spec = new MemberSpec(
                    bootstrap, group + "-m" + members++, group, kind.mode, polls, slot, List.of(shared.name(), group));
            Consumer<Stamp> called =
                    stamp -> history.add(nanos -> new Called(nanos, group, spec.reader(), spec.name(), stamp));
            Runnable end = ending == Ending.KILL
                    ? startProcess(spec, called)
                    : startLocal(spec, called, ending == Ending.INTERRUPT);
            if (end != null) {
                history.add(nanos -> new Started(nanos, group, spec.reader(), spec.name()));
                return end;
            }
            LockSupport.parkNanos(1_000_000_000L);
        }
        throw new IllegalStateException("no member of group " + group + " could start");
    }

    private @Nullable Runnable startProcess(MemberSpec spec, Consumer<Stamp> called) {
        MemberProcess member = new MemberProcess(spec, called);
        toAbandon.add(member::abandon);
        if (!member.awaitStart()) {
            member.kill();
            return null;
        }
        return () -> {
            member.kill();
            history.add(nanos -> new Killed(nanos, spec.name()));
        };
    }

    private @Nullable Runnable startLocal(MemberSpec spec, Consumer<Stamp> called, boolean interrupted) {
        LeaseProbe probe = kind.mode == PushMode.SHARED ? new LeaseProbe(client, history, spec) : null;
        LocalMember member = new LocalMember(spec, called);
        toAbandon.add(member::abandon);
        if (!member.start()) {
            return null;
        }
        return () -> {
            if (interrupted) {
                member.interrupt();
            }
            member.close();
            history.add(nanos -> new Closed(nanos, spec.name(), interrupted));
            if (probe != null) {
                probe.look();
            }
        };
    }

    private void finish() {
        if (kind != Kind.BROADCAST) {
            Rest.askAll(history, List.of(group), name -> readDeadLetters());
        }
        if (own != null) {
            topics.cleanUp(own);
        }
        try {
            client.admin().deleteGroup(group);
        } catch (RaftMqException stillHasAMember) {
            // The killed member's session may not have ended. An idle group disturbs nothing.
        }
    }

    private void readDeadLetters() {
        DeadLetterPage.Position after = null;
        do {
            DeadLetterPage page = client.admin().deadLetters(group, DeadLetterFilter.all(), after, 1_000);
            for (DeadLetter letter : page.letters()) {
                MessageView message = letter.message();
                Stamp stamp = message == null ? new Stamp(Stamp.MAX_SENDERS - 1, 0) : TailReader.stampOf(message);
                history.add(nanos -> new DeadLettered(nanos, group, stamp));
            }
            after = page.next();
        } while (after != null);
    }
}
