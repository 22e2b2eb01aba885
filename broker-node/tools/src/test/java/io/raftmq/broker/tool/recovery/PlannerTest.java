package io.raftmq.broker.tool.recovery;

import static io.raftmq.client.wire.proto.RecoveryOutcome.RECOVERY_COMPLETE;
import static io.raftmq.client.wire.proto.RecoveryOutcome.RECOVERY_EMPTY;
import static io.raftmq.client.wire.proto.RecoveryOutcome.RECOVERY_FORGOTTEN;
import static io.raftmq.client.wire.proto.RecoveryOutcome.RECOVERY_OFFLINE;
import static io.raftmq.client.wire.proto.RecoveryOutcome.RECOVERY_UNCERTAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.cluster.identity.ClusterLineage;
import io.raftmq.broker.partition.PartitionJumps;
import io.raftmq.client.wire.proto.RecoveryCopy;
import io.raftmq.client.wire.proto.RecoveryGroup;
import io.raftmq.client.wire.proto.RecoveryNode;
import io.raftmq.client.wire.proto.RecoveryPlacement;
import io.raftmq.client.wire.proto.RecoveryPlan;
import io.raftmq.client.wire.proto.RecoverySurvey;
import io.raftmq.client.wire.proto.RecoveryTerm;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Nodes 1 and 2 of five survive. Topic 7 has one partition. */
final class PlannerTest {
    private static final long TOPIC = 7;

    private final RecoverySurvey.Builder one = survey(1);
    private final RecoverySurvey.Builder two = survey(2);

    @Test
    void aMajorityIsCompleteAndKeepsItsVoters() {
        place(1, 2, 3);
        one.addCopies(copy(10, 12, 1, 2, 3));
        two.addCopies(copy(11, 11, 1, 2, 3));

        RecoveryGroup group = partition();

        assertThat(group.getOutcome()).isEqualTo(RECOVERY_COMPLETE);
        assertThat(group.getVotersList()).containsExactly(1, 2);
        assertThat(group.getTargetsList()).containsExactly(1, 2, -1);
        assertThat(group.getAfterIndex()).isEqualTo(12);
        assertThat(group.getAfterTerm()).isEqualTo(2);
        assertThat(group.getCertainEndOffset()).as("what node 2 has applied").isEqualTo(110);
        assertThat(plan().getGroups(0).getOutcome()).as("the metadata").isEqualTo(RECOVERY_UNCERTAIN);
    }

    @Test
    void bothHalvesOfAJointConfigurationNeedAMajority() {
        place(1, 2, 3);
        one.addCopies(copy(10, 12, 1, 2, 3).addAllOldVoters(peers(1, 4, 5)));
        two.addCopies(copy(10, 12, 1, 2, 3).addAllOldVoters(peers(1, 4, 5)));

        assertThat(partition().getOutcome()).isEqualTo(RECOVERY_UNCERTAIN);
    }

    @Test
    void aReplicaThatWasStillCopyingIsNoVoter() {
        place(1, 2, 3);
        one.addCopies(copy(10, 12, 1, 2, 3));
        two.addCopies(copy(4, 4, 1, 2, 3).setMember(false));

        assertThat(partition().getOutcome()).isEqualTo(RECOVERY_UNCERTAIN);
        assertThat(partition().getVotersList()).containsExactly(1);
    }

    @Test
    void aHigherTermDoesNotOverwriteAnAppliedEntry() {
        place(1, 2, 3, 4, 5);
        one.addCopies(copy(11, 11, 1, 2, 3, 4, 5));
        two.addCopies(copy(10, 11, 1, 2, 3, 4, 5)
                .setLastTerm(3)
                .setHighestTerm(9)
                .addTerms(RecoveryTerm.newBuilder().setFirstIndex(11).setTerm(3)));

        assertThat(partition().getSource()).isEqualTo(1);
        assertThat(partition().getTerm()).isEqualTo(9 + PartitionJumps.TERMS);
    }

    @Test
    void aCopyThatTheMetadataNoLongerListsTakesALostReplicasPlace() {
        place(3, 4, 5);
        two.addCopies(copy(10, 10, 2, 3, 4));

        assertThat(partition().getTargetsList()).containsExactly(2, -1, -1);
    }

    @Test
    void unusableCopiesAreSetAside() {
        place(1, 3, 4);
        one.addCopies(copy(10, 10, 1, 3, 4).setUnusable("the log is damaged").setCorrupt(true));

        assertThat(partition().getOutcome()).isEqualTo(RECOVERY_EMPTY);
        assertThat(partition().getSetAsideList()).containsExactly(1);
        assertThat(partition().getTargetsList()).containsExactly(2, -1, -1);

        two.addCopies(copy(10, 10, 1, 3, 4).setUnusable("it has only a snapshot"));
        assertThat(partition().getOutcome()).isEqualTo(RECOVERY_OFFLINE);
        assertThat(partition().getSource()).isZero();
    }

    @Test
    void anUnfinishedRestoreIsLeftAlone() {
        place(1, 2, 3);
        one.addCopies(copy(10, 10, 1, 2, 3)).getPartitionsBuilder(0).setRestoring(true);

        assertThat(partition().getOutcome()).isEqualTo(RECOVERY_OFFLINE);
        assertThat(partition().getSource()).isZero();
        assertThat(partition().getSetAsideList()).isEmpty();
    }

    @Test
    void whatTheMetadataHasForgottenIsSetAsideButNotWhatItDeleted() {
        place(1);
        one.addCopies(copy(1, 1, 1).setTopicUid(TOPIC - 1))
                .addCopies(copy(1, 1, 1))
                .addCopies(copy(1, 1, 1).setPartition(1))
                .addCopies(copy(1, 1, 1).setTopicUid(TOPIC + 1));

        assertThat(plan().getGroupsList())
                .filteredOn(group -> group.getOutcome() == RECOVERY_FORGOTTEN)
                .map(group -> group.getTopicUid() + "-" + group.getPartition() + group.getSetAsideList())
                .containsExactly("7-1[1]", "8-0[1]");
    }

    @Test
    void theSameSurveysGiveTheSameNewClusterId() {
        String id = plan().getClusterId();

        assertThat(plan().getClusterId()).isEqualTo(id);
        assertThat(ClusterLineage.replaces(id, "old")).isTrue();
        assertThat(ClusterLineage.replaces("old", id)).isFalse();
        one.getCopiesBuilder(0).setLastIndex(21);
        assertThat(ClusterLineage.areSeparated(id, plan().getClusterId())).isTrue();
        assertThat(ClusterLineage.areSeparated(id, "")).isFalse();
    }

    @Test
    void refusesAnOldFeatureLevel() {
        one.setFeatureLevel(2);
        two.setFeatureLevel(2);
        assertThatThrownBy(this::plan).hasMessageContaining("needs feature level 3");
    }

    @Test
    void refusesAnotherDirectoryOrCorruptMetadata() {
        two.setDirectory("a former one");
        assertThatThrownBy(this::plan).hasMessageContaining("the data directory of node 2 is not the one");
        two.getCopiesBuilder(0).setUnusable("the vote is damaged").setCorrupt(true);
        assertThatThrownBy(this::plan).hasMessageContaining("the metadata on node 2 is corrupt");
    }

    @Test
    void aPromotionMakesCompleteLearnersVoters() {
        sites("bbaaa", "a", false);
        place(3, 4, 5);
        one.addCopies(copy(9, 9, 3, 4, 5));
        two.addCopies(copy(10, 12, 3, 4, 5).setLogEndOffset(120));

        assertThat(plan().getPromotedSite()).isEqualTo("b");
        assertThat(partition().getOutcome()).isEqualTo(RECOVERY_UNCERTAIN);
        assertThat(partition().getVotersList()).containsExactly(2, 1);
        assertThat(partition().getTargetsList()).containsExactly(2, 1, -1);
        assertThat(partition().getCertainEndOffset()).isEqualTo(100);
        assertThat(partition().getLogEndOffset()).isEqualTo(120);
        assertThat(partition().getReusesOffsets()).isTrue();

        one.getCopiesBuilder(1).setMember(false);
        assertThat(partition().getVotersList()).containsExactly(2);
    }

    @Test
    void aPromotionKeepsTheReplicationFactor() {
        sites("bbaaa", "a", false);
        place(3);
        assertThat(partition().getOutcome()).isEqualTo(RECOVERY_EMPTY);

        one.addCopies(copy(10, 10, 3));
        two.addCopies(copy(9, 9, 3));
        assertThat(partition().getVotersList()).containsExactly(1);
        assertThat(partition().getTargetsList()).containsExactly(1);
    }

    @Test
    void anIncompleteCopyIsErasedOnlyIfTheSourceHasAllItsEntries() {
        sites("bbaaa", "a", false);
        place(3, 4, 5);
        one.addCopies(copy(10, 10, 3, 4, 5));
        two.addCopies(incomplete(20, 10));
        assertThat(partition().getSource()).isEqualTo(1);
        assertThat(partition().getCopiedAgainList()).containsExactly(2);
        assertThat(partition().getSetAsideList()).isEmpty();

        two.setCopies(1, incomplete(20, 11));
        assertThat(partition().getCopiedAgainList()).isEmpty();
        assertThat(partition().getSetAsideList()).containsExactly(2);
    }

    @Test
    void theLongestIncompleteCopyContinuesAndIsCertainOnlyAsFarAsItsLog() {
        sites("bbaaa", "a", false);
        place(3, 4, 5);
        one.addCopies(incomplete(30, 5));
        two.addCopies(incomplete(20, 8));
        assertThat(partition().getVotersList()).containsExactly(2);
        assertThat(partition().getIncomplete()).isTrue();
        assertThat(partition().getCertainEndOffset()).isEqualTo(80);
        assertThat(partition().getCertainTimeMs()).isZero();

        one.getCopiesBuilder(1).setSalvageable(false);
        two.getCopiesBuilder(1).setSalvageable(false);
        assertThat(partition().getOutcome()).isEqualTo(RECOVERY_OFFLINE);
    }

    @Test
    void aSwitchThatLosesItsDestinationEndsWhereItBegan() {
        sites("aabbb", "b", true);
        place(3, 4, 5);
        one.addCopies(copy(10, 10, 1, 2));
        two.addCopies(copy(9, 9, 1, 2));

        assertThat(plan().getPromotedSite()).isEqualTo("a");
        assertThat(partition().getOutcome()).isEqualTo(RECOVERY_COMPLETE);
        assertThat(partition().getTargetsList()).containsExactly(1, 2, -1);
    }

    @Test
    void aSwitchThatLosesItsOriginEndsInItsDestination() {
        sites("bbaaa", "b", true);
        place(1, 2);
        one.addCopies(copy(10, 10, 3, 4));
        two.addCopies(incomplete(10, 4));

        assertThat(plan().getPromotedSite()).isEqualTo("b");
        assertThat(partition().getVotersList()).containsExactly(1);
        assertThat(partition().getTargetsList()).containsExactly(1, 2);
    }

    @Test
    void whileAnActiveNodeSurvivesTheStandbyIsOnlyASource() {
        sites("baaaa", "a", false);
        place(3, 4, 5);
        assertThat(plan().getPromotedSite()).isEmpty();
        assertThat(partition().getSource()).as("of an empty partition").isEqualTo(2);

        one.addCopies(copy(10, 10, 3, 4, 5));
        assertThat(partition().getVotersList()).containsExactly(1);
        assertThat(partition().getTargetsList()).containsExactly(2, -1, -1);

        two.addCopies(copy(10, 10, 3, 4, 5));
        assertThat(partition().getVotersList()).as("with equal logs").containsExactly(2);
    }

    /** @param names one letter for each node */
    private void sites(String names, String active, boolean switching) {
        for (RecoverySurvey.Builder survey : List.of(one, two)) {
            survey.setActiveSite(active).setSwitching(switching).setFeatureLevel(4);
            survey.getNodesBuilderList().forEach(node -> node.setSite(names.substring(node.getId() - 1, node.getId())));
        }
    }

    private static RecoveryCopy.Builder incomplete(long snapshot, long received) {
        RecoveryCopy.Builder copy = copy(snapshot, snapshot, 3, 4, 5)
                .setUnusable("entries have not arrived")
                .setMissingEntries(snapshot - received)
                .setSalvageable(true)
                .setTimeMs(1);
        copy.getLossBuilder().addOffsetsBuilder().setFirst(10 * received).setLast(10 * snapshot - 1);
        return copy;
    }

    private RecoveryPlan plan() {
        return Planner.plan(new TreeMap<>(Map.of(1, one.build(), 2, two.build())), new TreeSet<>(Set.of(3, 4, 5)));
    }

    private RecoveryGroup partition() {
        return plan().getGroups(1);
    }

    private void place(Integer... nodes) {
        RecoveryPlacement.Builder placement = RecoveryPlacement.newBuilder()
                .setTopicUid(TOPIC)
                .setTopic("orders")
                .addAllNodes(List.of(nodes));
        one.addPartitions(placement);
        two.addPartitions(placement);
    }

    private static RecoverySurvey.Builder survey(int node) {
        RecoverySurvey.Builder survey = RecoverySurvey.newBuilder()
                .setNodeId(node)
                .setDirectory("directory " + node)
                .setClusterId("old")
                .setFeatureLevel(3)
                .setNextTopicUid(TOPIC + 1)
                .addCopies(copy(20, 20, 1, 2, 3, 4, 5).setTopicUid(0));
        for (int id = 1; id <= 5; id++) {
            survey.addNodes(RecoveryNode.newBuilder()
                    .setId(id)
                    .setDirectory("directory " + id)
                    .setPeer(peers(id).get(0)));
        }
        return survey;
    }

    /** All entries are of term 2, and hold ten messages. */
    private static RecoveryCopy.Builder copy(long applied, long last, int... voters) {
        return RecoveryCopy.newBuilder()
                .setTopicUid(TOPIC)
                .setMember(true)
                .setAppliedIndex(applied)
                .setAppliedTerm(2)
                .setLastIndex(last)
                .setLastTerm(2)
                .setHighestTerm(2)
                .addTerms(RecoveryTerm.newBuilder().setFirstIndex(applied).setTerm(2))
                .setEndOffset(10 * applied)
                .addAllVoters(peers(voters));
    }

    private static List<String> peers(int... nodes) {
        return IntStream.of(nodes).mapToObj(node -> "127.0.0.1:" + node + ":0").toList();
    }
}
