package io.raftmq.chaos.nemesis;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Membership changes of large partitions that meet dead nodes and killed leaders. */
final class MoveFaults {
    private final Nodes nodes;
    private final FaultLog log;

    MoveFaults(Nodes nodes, FaultLog log) {
        this.nodes = nodes;
        this.log = log;
    }

    /**
     * Replicas of all partitions move away, are erased and move back. The first partition's leader is killed during either copy.
     * With nodes enough, half the time both of its followers leave, so that the returning replicas are a majority.
     */
    void awayAndBack(List<BulkPartition> partitions, Random random) {
        int leaving = 1 + random.nextInt(2);
        List<Trip> trips = new ArrayList<>();
        for (BulkPartition partition : partitions) {
            trips.add(new Trip(
                    FaultKind.MOVE_BACK, partition, partition.voters(), trips.isEmpty() ? leaving : 1, random));
        }
        Trip first = trips.get(0);
        Collections.reverse(trips); // its copies begin last, just before the kills
        Runnable restoreRate = first.partition.slowCopies();
        trips.forEach(Trip::leave);
        FaultLog.Entry kill = first.partition.killLeaderDuringCopy(first.newcomers.get(0), 0);
        nodes.awaitServed();
        revive(kill);
        restoreRate.run();
        trips.forEach(Trip::awaitErased);
        trips.forEach(Trip::comeBack);
        kill = first.partition.killLeaderDuringCopy(first.leavers.get(0), 0);
        nodes.awaitServed();
        revive(kill);
        trips.forEach(Trip::awaitHome);
    }

    /** A replica of each partition moves away while another fault takes nodes down, and back while those restart. */
    void awayAndBackAround(List<BulkPartition> partitions, Random random, Runnable fault) {
        List<Trip> trips = new ArrayList<>();
        for (BulkPartition partition : partitions) {
            trips.add(new Trip(FaultKind.MOVE_BACK, partition, partition.voters(), 1, random));
        }
        trips.forEach(Trip::leave);
        fault.run();
        for (Trip trip : trips) {
            trip.awaitErased();
            trip.comeBack();
        }
        trips.forEach(Trip::awaitHome);
    }

    /**
     * A replica moves away and back while a follower is down and misses both changes. It returns when the leader is killed during the copy back: it and
     * the half-filled replica are then a majority of the old configuration, and both lack acknowledged messages.
     */
    void awayAndBackDegraded(BulkPartition partition, Random random) {
        List<Integer> home = partition.voters();
        FaultLog.Entry absence = takeDown(FaultKind.NODE_DOWN, home, random);
        Trip trip = new Trip(FaultKind.MOVE_BACK_DEGRADED, partition, home, 1, random);
        trip.leave();
        trip.awaitErased();
        nodes.awaitServed();
        trip.comeBack();
        FaultLog.Entry kill = partition.killLeaderDuringCopy(trip.leavers.get(0), 0);
        revive(absence.prove(true, "it missed a membership change of " + partition.group()));
        nodes.awaitServed();
        revive(kill);
        trip.awaitHome();
    }

    /**
     * A follower is down while the other one is replaced. Then the old leader is killed and the follower returns: it must vote for
     * a node that is not in the configuration it knows.
     */
    void staleVoter(BulkPartition partition, Random random) {
        List<Integer> home = partition.voters();
        FaultLog.Entry absence = takeDown(FaultKind.STALE_VOTER, home, random);
        List<Integer> away = replaced(home, leavers(home, 1, random), random);
        partition.move(away);
        partition.awaitPlaced(away);
        partition.transferTo(home.get(0));
        FaultLog.Entry kill = partition.killLeader("after a membership change that node " + absence.node() + " missed");
        nodes.launch(absence.node());
        nodes.awaitServed();
        absence.prove(true, partition.group() + " moved from " + home + " to " + away + " meanwhile")
                .end();
        revive(kill);
    }

    private FaultLog.Entry takeDown(FaultKind kind, List<Integer> voters, Random random) {
        int follower = leavers(voters, 1, random).get(0);
        return log.begin(kind, List.of(follower)).prove(nodes.kill(follower));
    }

    private void revive(FaultLog.Entry fault) {
        nodes.launch(fault.node());
        fault.end();
    }

    /** Followers that are up; no more than there are nodes to take their places. */
    private List<Integer> leavers(List<Integer> voters, int most, Random random) {
        List<Integer> followers = new ArrayList<>(voters.subList(1, voters.size()));
        followers.retainAll(nodes.up());
        Collections.shuffle(followers, random);
        return followers.subList(0, Math.min(most, spare(voters).size()));
    }

    private List<Integer> replaced(List<Integer> voters, List<Integer> leavers, Random random) {
        List<Integer> spare = spare(voters);
        Collections.shuffle(spare, random);
        List<Integer> replaced = new ArrayList<>(voters);
        for (int i = 0; i < leavers.size(); i++) {
            replaced.set(voters.indexOf(leavers.get(i)), spare.get(i));
        }
        return replaced;
    }

    private List<Integer> spare(List<Integer> voters) {
        List<Integer> spare = new ArrayList<>(nodes.up());
        spare.removeAll(voters);
        return spare;
    }

    /** One partition's way there and back, which is one fault. */
    private final class Trip {
        final BulkPartition partition;
        final List<Integer> leavers;
        final List<Integer> newcomers;

        private final List<Integer> home;
        private final List<Integer> away;
        private final List<Long> erasures;
        private final FaultLog.Entry fault;

        Trip(FaultKind kind, BulkPartition partition, List<Integer> home, int leaving, Random random) {
            this.partition = partition;
            this.home = home;
            leavers = leavers(home, leaving, random);
            away = replaced(home, leavers, random);
            newcomers = away.stream().filter(node -> !home.contains(node)).toList();
            erasures = leavers.stream().map(this::erasures).toList();
            fault = log.begin(kind, leavers);
        }

        void leave() {
            partition.move(away);
        }

        void awaitErased() {
            partition.awaitPlaced(away);
            for (int i = 0; i < leavers.size(); i++) {
                int node = leavers.get(i);
                long before = erasures.get(i);
                nodes.await("node " + node + " has erased " + partition.group(), () -> erasures(node) > before);
            }
            fault.prove(
                    true,
                    partition.group() + " moved from " + home + " to " + away + ", and " + leavers + " erased it");
        }

        void comeBack() {
            partition.move(home);
        }

        void awaitHome() {
            partition.awaitPlaced(home);
            fault.prove(true, "it moved back").end();
        }

        private long erasures(int node) {
            return nodes.erasures(node, partition.group());
        }
    }
}
