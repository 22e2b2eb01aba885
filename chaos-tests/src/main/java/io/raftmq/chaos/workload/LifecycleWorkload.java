package io.raftmq.chaos.workload;

import io.raftmq.chaos.checker.Findings;
import io.raftmq.chaos.checker.LifecycleChecker;
import io.raftmq.chaos.checker.RestChecker;
import io.raftmq.chaos.cluster.Pace;
import io.raftmq.chaos.workload.ChangingTopics.Topic;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Consumers of every mode are started, closed, interrupted and killed while topics change: one {@link GroupLife} of each kind at a time. */
public final class LifecycleWorkload extends OneTopicWorkload {
    private final Crew sender = new Crew();
    private final Crew groups = new Crew();
    private final Map<GroupLife.Kind, GroupLife> running = new ConcurrentHashMap<>();

    public LifecycleWorkload(Site site) {
        super(site, "lifecycle");
    }

    @Override
    public void start() {
        ChangingTopics topics = new ChangingTopics(client, history, this::countAcked);
        Topic shared = topics.create(topic, Site.PARTITIONS);
        topics.send(shared, 1);
        sender.add("chaos-lifecycle-sender", () -> {
            topics.send(shared, 1);
            Pace.pause(site.nanosPerStep(Site.PARTITIONS));
        });
        for (GroupLife.Kind kind : GroupLife.Kind.values()) {
            String name = kind.name().toLowerCase(Locale.ROOT);
            AtomicInteger lives = new AtomicInteger();
            groups.add("chaos-lifecycle-" + name, () -> {
                GroupLife life = new GroupLife(this, topics, shared, name + lives.incrementAndGet(), kind);
                running.put(kind, life);
                life.run();
            });
        }
    }

    @Override
    public void settle() {
        sender.dismiss();
        groups.dismiss();
    }

    @Override
    public Findings judge() {
        Findings all = LifecycleChecker.check(history.events());
        all.addAll(RestChecker.check(history.events()));
        return all;
    }

    @Override
    void letGo() {
        sender.abandon();
        groups.abandon();
        running.values().forEach(GroupLife::abandon);
    }
}
