package io.raftmq.store.raft.sim;

import static io.raftmq.store.raft.sim.Topology.nodes;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.simulation.Simulation;
import java.util.concurrent.TimeUnit;

/**
 * Directed histories, judged by the same invariants as the random ones. Each begins with a group on A, B
 * and C, and ends with all nodes well.
 */
enum Schedule {
    /** C is part way through its copy, in the configuration that B last saw. Together they must elect nobody. */
    ERASED_REPLICA_RETURNS {
        @Override
        void play(Cluster cluster, History history) {
            long early = history.ledger.lastIndex();
            cluster.kill(nodes("B"));
            moveAndErase(history, 'C', 'D');
            history.send(10);
            history.stall('C', early);
            history.addLearner('C');
            history.awaitApplied('C', early);
            cluster.kill(nodes("ACD"));
            cluster.start(nodes("BC"));
            history.resume();
            history.awaitFailedPreVotes(6);
        }
    },
    /** C is a learner, and after the kill it does not know that its removal as a voter was committed. It must not be a candidate. */
    FORMER_VOTER_RESTARTS_AS_LEARNER {
        @Override
        void play(Cluster cluster, History history) {
            cluster.kill(nodes("B"));
            moveAndErase(history, 'C', 'D');
            while (history.learners().isEmpty()) {
                history.addLearner('C');
            }
            history.awaitApplied('C', history.send(1));
            cluster.kill(nodes("ACD"));
            cluster.start(nodes("BC"));
            history.resume();
            assertThat(history.awaitFailedPreVotes(6)).as("candidates").containsOnly('B');
            cluster.start(nodes("D"));
        }
    },
    /** The restarted leader can commit nothing before C has taken several times its log cache. */
    SECOND_MEMBER_FAR_BEHIND {
        @Override
        void play(Cluster cluster, History history) {
            cluster.kill(nodes("C"));
            history.sendBulk(6 * Node.LOG_CACHE_MIB);
            cluster.kill(nodes("AB"));
            cluster.start(nodes("AC"));
        }
    },
    /** Only A can win. Storing its own vote takes it longer than a candidate usually waits. */
    ONLY_CANDIDATE_HAS_A_SLOW_DISK {
        @Override
        void play(Cluster cluster, History history) {
            cluster.kill(nodes("C"));
            long last = history.send(5);
            history.awaitApplied('A', last);
            cluster.kill(nodes("AB"));
            cluster.start(nodes("AC"));
            NodeDisk disk = cluster.node('A').running().disk;
            disk.extraFsyncNanos = TimeUnit.MILLISECONDS.toNanos(700);
            history.resume();
            assertThat(history.send(1)).isGreaterThan(last);
            disk.extraFsyncNanos = 0;
        }
    },
    /** Only D can win, and it needs the vote of B, which has never heard of it. */
    VOTER_MISSED_A_CHANGE {
        @Override
        void play(Cluster cluster, History history) {
            cluster.kill(nodes("B"));
            moveAndErase(history, 'C', 'D');
            history.send(5);
            cluster.kill(nodes("A"));
            cluster.start(nodes("B"));
        }
    },
    /** B still follows A, whose node is well but whose replica has moved away. D needs B's vote. */
    FOLLOWER_MISSED_ITS_LEADERS_REMOVAL {
        @Override
        void play(Cluster cluster, History history) {
            history.lead('A');
            history.awaitApplied('B', history.send(1));
            history.deafen('B');
            moveAndErase(history, 'A', 'D');
            history.lead('C');
            history.send(1);
            cluster.kill(nodes("C"));
        }
    },
    /** C still follows A, whose node is well but whose replica has stopped. B needs C's vote, and has the same log. */
    FOLLOWER_MISSED_ITS_LEADERS_STOP {
        @Override
        void play(Cluster cluster, History history) {
            history.lead('A');
            long last = history.send(1);
            nodes("BC").forEach(node -> history.awaitApplied(node, last));
            history.idle(5_000); // until B's log is fsynced
            history.loseHandovers();
            history.deafen('B');
            history.stop('B');
            history.startReplicas();
            history.stop('A');
            history.unstall('B');
            history.within(Simulation.isActive() ? 5_000 : 2 * GENEROUS_MILLIS, () -> history.send(1));
            assertThat(history.ledger.lastIndex()).isGreaterThan(last);
        }
    },
    /** A misses its own replacement. Of the voters that it knows, B is then dead and C erased. D, which it does not know, needs its vote. */
    LEADER_MISSED_ITS_REPLACEMENT {
        @Override
        void play(Cluster cluster, History history) {
            history.lead('A');
            long last = history.send(1);
            nodes("BC").forEach(node -> history.awaitApplied(node, last));
            history.group.tap.apart = nodes("A");
            history.group.strays.startElection('B');
            history.send(1);
            moveAndErase(history, 'C', 'D');
            history.awaitApplied('D', history.send(1));
            cluster.kill(nodes("B"));
        }
    },
    /** A removes itself and steps down, and no successor hears of it. */
    HANDOVER_IS_LOST {
        @Override
        void play(Cluster cluster, History history) {
            history.lead('A');
            history.loseHandovers();
            history.beginVoterChange(nodes("BC"));
        }
    },
    /** A, the only voter, steps down while the entry that makes B a voter has not reached B. */
    ONLY_VOTER_STEPS_DOWN_WHILE_GROWING {
        @Override
        void play(Cluster cluster, History history) {
            history.lead('A');
            while (history.voters().size() > 1 || history.learners().isEmpty()) {
                history.changeVoters(nodes("A"));
                history.addLearner('B');
            }
            long last = history.send(1);
            history.awaitApplied('B', last);
            history.beginVoterChange(nodes("AB"));
            history.stall('B', last);
            history.awaitJointConfiguration('A');
            cluster.kill(nodes("B"));
            history.awaitNoLeader();
            cluster.start(nodes("B"));
        }
    },
    /** The snapshot's state refers to indexes at which A's log still has what A could not commit. */
    SNAPSHOT_MEETS_UNCOMMITTED_ENTRIES {
        @Override
        void play(Cluster cluster, History history) {
            history.lead('A');
            history.send(1);
            cluster.partition(nodes("A"), true);
            history.appendUncommitted('A', 30, 'D');
            cluster.kill(nodes("A"));
            cluster.reconnect();
            history.resume();
            history.trim(history.send(10) - 5);
            history.readAtInstall();
            cluster.start(nodes("A"));
            history.resume();
            history.awaitApplied('A', history.ledger.lastIndex());
            history.awaitApplied('A', history.send(40));
            history.awaitApplied('A', history.send(1));
            assertThat(history.learnersKnownTo('A')).isEmpty();
        }
    },
    /** A is cut off with D just as it makes D a voter. C is erased and returns to A's side, where it must not complete A's quorum. */
    DEPOSED_LEADER_MEETS_A_RETURNED_REPLICA {
        @Override
        void play(Cluster cluster, History history) {
            history.lead('A');
            while (history.learners().isEmpty()) {
                history.addLearner('D');
            }
            history.changeVotersUntil(nodes("ABD"), entry -> entry.getOldPeersCount() > 0);
            cluster.partition(nodes("AD"), true);
            history.abandonChange();
            history.resume();
            moveAndErase(history, 'C', 'E');
            cluster.partition(nodes("ACD"), false);
            history.addLearner('C');
            history.sendAndForget(1);
            history.awaitNoLeaderOn('A');
        }
    },

    /** B's slow disk still has an uncommitted configuration of term 2, when B learns that an entry of term 1 is committed there. */
    EARLIER_TERM_OVERWRITES_ON_A_SLOW_DISK {
        @Override
        void play(Cluster cluster, History history) {
            history.lead('A');
            history.stall('C', history.send(1)); // so that C cannot win
            long last = history.send(1);
            history.awaitApplied('B', last);
            cluster.partition(nodes("A"), false);
            history.sendAndForget(3);
            history.idle(2_000);
            cluster.partition(nodes("B"), false);
            history.resume();
            cluster.node('B').running().disk.extraFsyncNanos = TimeUnit.MILLISECONDS.toNanos(700);
            cluster.reconnect();
            for (int i = 0; i < 20; i++) {
                history.probe('B');
                history.idle(100);
            }
            cluster.node('B').running().disk.extraFsyncNanos = 0;
        }
    },

    /** C's power fails before its first flush, and the voters change while it is down. D and E then need its vote. */
    INITIAL_VOTER_CRASHES_EARLY {
        @Override
        void play(Cluster cluster, History history) {
            cluster.kill(nodes("C"));
            while (history.voters().size() < 5) {
                history.addLearner('D');
                history.addLearner('E');
                history.changeVoters(nodes("ABCDE"));
            }
            long last = history.send(1);
            nodes("DE").forEach(node -> history.awaitApplied(node, last));
            cluster.kill(nodes("AB"));
            history.reportVoters();
            cluster.start(nodes("C"));
        }
    },

    /** The leader trims past D's next index before D has heard of it, and so sends it only snapshots. */
    LEADER_TRIMS_PAST_AN_UNCONFIRMED_LEARNER {
        @Override
        void play(Cluster cluster, History history) {
            history.deafen('D');
            while (history.learners().isEmpty()) {
                history.addLearner('D');
            }
            long last = history.send(10);
            history.trim(last);
            history.idle(5_000); // until the heartbeats that follow a commit have ended
            history.unstall('D');
            history.within(Simulation.isActive() ? 5_000 : GENEROUS_MILLIS, () -> history.awaitApplied('D', last));
        }
    },

    /** C needs a snapshot, and refuses it because it has a later term than the leader. */
    LAGGING_REPLICA_HAS_A_LATER_TERM {
        @Override
        void play(Cluster cluster, History history) {
            history.lead('A');
            cluster.kill(nodes("C"));
            long last = history.send(10);
            history.trim(last);
            history.deafen('C');
            cluster.start(nodes("C"));
            history.startReplicas();
            history.idle(5_000); // until C is connected, and the heartbeats that follow a commit have ended
            history.group.strays.timeoutNow('C', history.ledger.lastTerm() + 1);
            history.idle(100);
            history.unstall('C');
            history.within(Simulation.isActive() ? 5_000 : GENEROUS_MILLIS, () -> history.awaitApplied('C', last));
        }
    },

    /** Each request to install a snapshot arrives a second time while the first one runs. */
    INSTALL_ARRIVES_TWICE {
        @Override
        void play(Cluster cluster, History history) {
            history.trim(history.send(10));
            history.group.tap.repeatsInstalls = true;
            while (history.learners().isEmpty()) {
                history.addLearner('D');
            }
            history.within(
                    Simulation.isActive() ? 5_000 : GENEROUS_MILLIS,
                    () -> history.awaitApplied('D', history.ledger.lastIndex()));
        }
    },

    MAJORITY_FORGETS {
        @Override
        void play(Cluster cluster, History history) {
            while (cluster.coverage.of(Coverage.Event.MAJORITY_FORGETS) == 0) {
                history.majorityForgets(20);
            }
        }
    },
    /** A and C are the last majority, and whichever leads meets a corrupt entry while it fills D. */
    LEADER_MEETS_CORRUPTION {
        @Override
        void play(Cluster cluster, History history) {
            history.corrupt('A');
            history.corrupt('C');
            history.sendBulk(Node.SEGMENT_MIB + 1);
            long last = history.ledger.lastIndex();
            for (char node : nodes("AC")) {
                history.awaitApplied(node, last);
                cluster.restart(node);
                history.resume();
            }
            assertThat(cluster.coverage.of(Coverage.Event.CORRUPT_ENTRY))
                    .as("corrupt entries")
                    .isEqualTo(2);
            cluster.kill(nodes("B"));
            history.resume();
            while (history.learners().isEmpty()) {
                history.addLearner('D');
            }
            history.awaitApplied('D', last);
        }
    };

    private static final long GENEROUS_MILLIS = 60_000;

    abstract void play(Cluster cluster, History history);

    /**
     * Throws an {@link AssertionError} that names the invariant and the steps, if one is violated.
     *
     * @param boundMillis how long a live majority may take to commit after the schedule's last fault
     */
    void run(long boundMillis) {
        try (Cluster cluster = Cluster.started(new Coverage())) {
            History history = new History(cluster, GENEROUS_MILLIS);
            try {
                history.create(nodes("ABC"), 'A', true);
                long created = history.ledger.lastIndex();
                history.voters().forEach(node -> history.awaitApplied(node, created));
                play(cluster, history);
                history.within(boundMillis, history::resume);
                cluster.heal();
                history.finish();
            } catch (AssertionError e) {
                throw new AssertionError(e.getMessage() + "\nschedule " + this + ", " + history.describe(), e);
            }
        }
    }

    /** A change of leader can make a step fail, as it can in the broker, which then takes it again. */
    private static void moveAndErase(History history, char from, char to) {
        while (history.holders().contains(from)) {
            history.move(from, to);
            history.erase(from);
        }
    }
}
