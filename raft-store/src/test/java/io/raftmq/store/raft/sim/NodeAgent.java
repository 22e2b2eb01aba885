package io.raftmq.store.raft.sim;

import io.raftmq.store.GroupId;
import io.raftmq.store.raft.sim.Coverage.Event;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What a broker does with its store: it starts, trims, moves and erases replicas as the {@link Placement}s say. Virtual time only. */
final class NodeAgent {
    final char name;
    /** On the clock of the cluster's {@link Trace}. */
    long downUntilMillis;

    private final Cluster cluster;
    private final List<Placement> placements;
    private final Random random;
    private final Queue<Consumer<Boot>> tasks = new ArrayDeque<>();
    private final Set<GroupId> erased = new HashSet<>();
    private @Nullable Thread thread;
    private boolean stopping;

    NodeAgent(Cluster cluster, char name, List<Placement> placements, Random random) {
        this.cluster = cluster;
        this.name = name;
        this.placements = placements;
        this.random = random;
    }

    /** Starts the node if it is down and its time has come. */
    void startIfDue() {
        if (cluster.node(name).boot() == null && cluster.trace.millis() >= downUntilMillis) {
            Boot boot = cluster.node(name).powerOn();
            tasks.clear();
            stopping = false;
            thread = boot.call(() -> {
                Thread started = new Thread(() -> run(boot), "agent-" + name);
                started.start();
                return started;
            });
        }
    }

    /** Runs the task on the node's own thread, so after any freeze. It may block. */
    void submit(Consumer<Boot> task) {
        tasks.add(task);
    }

    /** Begins a clean shutdown. */
    void stop() {
        stopping = true;
    }

    /** Returns whether the node has stopped. */
    boolean join(long millis) throws InterruptedException {
        if (thread != null) {
            thread.join(millis);
        }
        return thread == null || !thread.isAlive();
    }

    private void run(Boot boot) {
        try {
            cluster.open(boot);
            if (!boot.crashed && !boot.log().damaged().isEmpty()) {
                cluster.fail(
                        name + " has taken a torn write for corruption: "
                                + boot.log().damaged(),
                        null);
            }
            Set<GroupId> stored = new HashSet<>(boot.store().localGroups());
            while (!boot.crashed && !stopping) {
                while (!tasks.isEmpty() && !boot.crashed) {
                    tasks.remove().accept(boot);
                }
                for (Placement placement : List.copyOf(placements)) {
                    if (!boot.crashed) {
                        reconcile(boot, placement, stored);
                    }
                }
                boot.appendWithoutFsync(random.nextInt(3) == 0 ? 3 : 0);
                Thread.sleep(20 + random.nextInt(80));
            }
        } catch (InterruptedException | RuntimeException e) {
            if (!boot.crashed) {
                cluster.fail(String.valueOf(name), e);
            }
        }
        cluster.close(name);
    }

    private void reconcile(Boot boot, Placement placement, Set<GroupId> stored) {
        Group group = placement.group;
        Replica replica = boot.replicas.get(group.id);
        if (!placement.hasPlaceOn(name)) {
            if ((replica != null || stored.contains(group.id)) && random.nextInt(4) == 0) {
                erase(boot, placement, stored);
            }
        } else if (replica == null) {
            stored.add(group.id);
            start(boot, placement);
        } else {
            if (placement.firstKept > replica.raft().firstIndex() && placement.firstKept <= replica.applied() + 1) {
                replica.raft().trim(placement.firstKept);
            }
            placement.move(replica);
        }
    }

    private void start(Boot boot, Placement placement) {
        Group group = placement.group;
        if (erased.remove(group.id)) {
            group.note(name + " returns empty");
            cluster.coverage.count(Event.RETURN);
        }
        Replica[] replica = new Replica[1];
        replica[0] = new Replica(group, boot, new Replica.Events() {
            @Override
            public void installedSnapshot() {
                replica[0].reads.lastEntries(40);
            }

            @Override
            public void quarantined(String why) {
                group.report(Invariant.HEALTHY_STAYS, name + ": " + why);
            }
        });
        replica[0].start(placement.optionsOn(boot));
        if (replica[0].runs()) {
            replica[0].reads.lastEntries(10);
            for (int i = random.nextInt(6); i > 0; i--) {
                group.strays.replay(random, name);
            }
            cluster.at(Moment.REPLICA_STARTS, name);
        }
    }

    private void erase(Boot boot, Placement placement, Set<GroupId> stored) {
        Group group = placement.group;
        Replica replica = boot.replicas.get(group.id);
        if (replica != null) {
            replica.stop();
        }
        if (!boot.crashed && !placement.hasPlaceOn(name)) {
            group.note("erase " + name);
            cluster.coverage.count(Event.ERASE);
            cluster.at(Moment.ERASURE, name);
            boot.store().erase(group.id);
            stored.remove(group.id);
            erased.add(group.id);
        }
    }
}
