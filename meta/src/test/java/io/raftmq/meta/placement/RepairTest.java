package io.raftmq.meta.placement;

import static io.raftmq.meta.state.World.directory;
import static io.raftmq.meta.state.World.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.MovePartitionRequest;
import io.raftmq.client.wire.proto.RemoveNodeRequest;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Replica;
import io.raftmq.meta.state.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RepairTest {
    @Test
    void aHealthyClusterIsLeftAlone() {
        World world = World.of(3);
        world.create("t", 10, 3);
        assertThat(moves(world, 100, 100)).isEmpty();
    }

    @Test
    void aDeadNodesReplicasStay() {
        World world = World.of(4);
        world.create("t", 10, 3);
        world.kill(2);
        assertThat(moves(world, 100, 100)).isEmpty();
    }

    @Test
    void lostDirectoriesAreReplacedAFewARound() {
        World world = World.of(3);
        world.create("t", 10, 3);
        world.kill(2);
        world.register(2, directory(2, 1), "");
        List<Repair.Move> moves = moves(world, 4, 100);
        assertThat(moves)
                .hasSize(4)
                .allSatisfy(move -> assertThat(move.targets())
                        .extracting(Replica::peer)
                        .containsExactlyInAnyOrder(peer(1, 0), peer(2, 1), peer(3, 0)));
    }

    @Test
    void lostDirectoriesAreFilledAFewAtATime() {
        World world = World.of(3);
        world.create("t", 50, 3);
        for (Partition partition : List.copyOf(world.image.partitions().values())) {
            world.report(1, partition.id(), 1, 1, List.of(peer(1, 0), peer(2, 0), peer(3, 0)), List.of());
        }
        world.kill(2);
        world.register(2, directory(2, 1), "");
        for (int round = 0; round < 5; round++) {
            world.tick();
        }
        assertThat(moving(world)).isEqualTo(32);
        world.kill(2);
        for (int round = 0; round < 5; round++) {
            world.tick();
        }
        assertThat(moving(world)).as("while it is away").isEqualTo(32);
    }

    private static long moving(World world) {
        return world.image.partitions().values().stream()
                .filter(Partition::moving)
                .count();
    }

    @Test
    void aNodeThatBeganAnewIsNotFilledBeforeItHasItsReplicasAgain() {
        World world = World.of(3);
        world.create("t", 2, 3);
        world.create("once", 3, 1);
        assertThat(Repair.unfilled(world.image, 2, Set.of())).isZero();
        world.kill(2);
        world.register(2, directory(2, 1), "");
        world.tick();
        assertThat(Repair.unfilled(world.image, 2, Set.of()))
                .as("the lone ones are gone for good")
                .isEqualTo(2);
        assertThat(Repair.unfilled(world.image, 1, Set.of())).isZero();
        Partition first = world.partition("t", 0);
        world.report(
                1, first.id(), 1, 2, first.targets().stream().map(Replica::peer).toList(), List.of());
        assertThat(Repair.unfilled(world.image, 2, Set.of())).isEqualTo(1);
    }

    @Test
    void aTargetWhoseDirectoryIsLostIsReplacedToo() {
        World world = World.of(3);
        world.create("t", 1, 3);
        for (int number = 1; number <= 2; number++) {
            world.kill(2);
            world.register(2, directory(2, number), "");
            world.tick();
            assertThat(world.partition("t", 0).goalVoters())
                    .containsExactlyInAnyOrder(peer(1, 0), peer(2, number), peer(3, 0));
        }
    }

    @Test
    void drainingKeepsRacksApartAndTheLoadEven() {
        World world = World.of(6, "a", "b", "c");
        world.create("t", 60, 3);
        world.drain(1);
        List<Repair.Move> moves = moves(world, 100, 100);
        assertThat(moves).hasSize(30).allSatisfy(move -> {
            assertThat(move.targets())
                    .extracting(Replica::node)
                    .doesNotContain(1)
                    .doesNotHaveDuplicates();
            Set<String> racks = move.targets().stream()
                    .map(replica ->
                            world.image.node(replica.node()).orElseThrow().rack())
                    .collect(Collectors.toSet());
            assertThat(racks).hasSize(3);
        });
    }

    @Test
    void aPartitionThatHasNowhereToGoStays() {
        World world = World.of(3);
        world.create("t", 5, 3);
        world.drain(1);
        assertThat(moves(world, 100, 100)).isEmpty();
        world.register(4, directory(4, 0), "");
        assertThat(moves(world, 100, 100)).hasSize(5);
    }

    @Test
    void partitionsThatHaveNowhereToGoDoNotHoldUpTheOthers() {
        World world = World.of(3);
        world.create("everywhere", 20, 3);
        world.create("once", 3, 1);
        world.drain(1);
        assertThat(moves(world, 100, 16))
                .singleElement()
                .satisfies(move -> assertThat(move.targets())
                        .extracting(Replica::node)
                        .singleElement()
                        .isNotEqualTo(1));
    }

    @Test
    void aMoveToANodeThatWillNotComeBackEndsOnceThatNodeDrains() {
        World world = World.of(4);
        world.create("t", 1, 3);
        Partition partition = world.partition("t", 0);
        int newcomer = absentFrom(partition);
        List<Integer> to =
                new ArrayList<>(partition.replicas().stream().map(Replica::node).toList());
        to.set(0, newcomer);
        move(world, 0, to);
        world.kill(newcomer);
        world.tick();
        assertThat(world.partition("t", 0).moving()).as("it may come back").isTrue();

        world.drain(newcomer);
        world.tick();
        assertThat(world.partition("t", 0).goal()).isEqualTo(partition.replicas());
        world.ask(
                ApiKey.REMOVE_NODE,
                RemoveNodeRequest.newBuilder().setNodeId(newcomer).build());
        assertThat(world.image.node(newcomer)).isEmpty();
    }

    @Test
    void aDrainDoesNotWaitForMovesToANodeThatIsDown() {
        World world = World.of(3);
        world.create("t", 6, 1);
        List<Partition> onOne = world.image.partitions().values().stream()
                .filter(partition -> partition.replicas().get(0).node() == 1)
                .toList();
        assertThat(onOne).hasSize(2);
        onOne.forEach(partition -> world.report(1, partition.id(), 1, 1, List.of(peer(1, 0)), List.of()));
        move(world, onOne.get(0).id().partition(), List.of(2));
        world.kill(2);
        world.drain(1);
        assertThat(moves(world, 100, 1)).singleElement().satisfies(move -> {
            assertThat(move.group()).isEqualTo(onOne.get(1).id());
            assertThat(move.targets()).extracting(Replica::node).containsExactly(3);
        });
    }

    /** Two replicas, of which one lost its directory: nobody can decide on a new one any more. */
    @Test
    void aDrainDoesNotWaitForPartitionsWithoutAMajority() {
        World world = World.of(3);
        world.create("once", 3, 1);
        world.create("pair", 1, 2);
        Partition pair = world.partition("pair", 0);
        int leader = pair.replicas().get(0).node();
        int lost = pair.replicas().get(1).node();
        world.report(leader, pair.id(), 1, 1, List.of(peer(leader, 0), peer(lost, 0)), List.of());
        world.kill(lost);
        world.register(lost, directory(lost, 1), "");
        world.tick();
        assertThat(world.partition("pair", 0).moving()).isTrue();

        world.drain(leader);
        assertThat(moves(world, 100, 1)).hasSize(1);
    }

    private static List<Repair.Move> moves(World world, int perRound, int draining) {
        return Repair.moves(world.image, NodeReports.NONE, perRound, draining);
    }

    private static void move(World world, int partition, List<Integer> to) {
        world.ask(
                ApiKey.MOVE_PARTITION,
                MovePartitionRequest.newBuilder()
                        .setTopic("t")
                        .setPartition(partition)
                        .addAllReplicas(to)
                        .build());
    }

    private static int absentFrom(Partition partition) {
        return IntStream.rangeClosed(1, 4)
                .filter(node -> !partition.touches(node))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void leadersGoBackToTheirPreferredNodes() {
        World world = World.of(3);
        world.create("t", 30, 3);
        for (Partition partition : List.copyOf(world.image.partitions().values())) {
            world.report(
                    1,
                    partition.id(),
                    2,
                    1,
                    partition.replicas().stream().map(Replica::peer).toList(),
                    List.of());
        }
        assertThat(LeaderBalance.transfers(world.image, 2)).as("it leads none").isEmpty();
        List<LeaderBalance.Transfer> transfers = LeaderBalance.transfers(world.image, 1);
        assertThat(transfers)
                .hasSize(20)
                .allSatisfy(transfer -> assertThat(transfer.to())
                        .isEqualTo(world.image
                                .partition(transfer.group())
                                .orElseThrow()
                                .replicas()
                                .get(0)
                                .peer()));
        world.kill(2);
        assertThat(LeaderBalance.transfers(world.image, 1))
                .hasSize(10)
                .noneMatch(transfer -> transfer.to().equals(peer(2, 0)));
    }
}
