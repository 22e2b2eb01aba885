package io.raftmq.store.transport;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A replica that was a learner when it started, and votes now. */
@Tag("cluster")
class PromotedLearnerTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    @Test
    void isElectedWhenItAloneHasAllEntries() throws Exception {
        try (TestCluster cluster = new TestCluster(3, 0, options -> options)) {
            List<PeerId> all = cluster.nodes.stream().map(node -> node.peer).toList();
            cluster.addGroup(new Configuration(all.subList(0, 2), all.subList(2, 3)));
            String group = cluster.groups.get(0);
            TestNode learner = cluster.nodes.get(2);
            TestNode leader = cluster.awaitLeader(group, SOON);
            TestNode behind = cluster.nodes.get(leader == cluster.nodes.get(0) ? 1 : 0);
            Node leading = leader.replica(group).node();
            // JRaft wants nobody in both roles, not even on the way.
            untilDone("the learner is out", done -> leading.removeLearners(List.of(learner.peer), done));
            untilDone("it votes", done -> {
                leading.changePeers(new Configuration(all), done);
                // As MembershipChanges does: JRaft sees that a newcomer has caught up only by a later answer.
                TestCluster.propose(leader, group, new byte[0], status -> {});
            });
            cluster.nodes.forEach(node -> node.replica(group).options().votersChanged(all));

            CountDownLatch thaw = new CountDownLatch(1);
            behind.transport.freeze(thaw);
            try {
                // More than may be on the way to it, and come in after all once it reads on.
                for (int i = 0; i < 40; i++) {
                    untilDone(
                            "an entry is on two",
                            done -> TestCluster.propose(leader, group, new byte[512 << 10], done));
                }
                leader.cutOff();
            } finally {
                thaw.countDown();
            }
            Eventually.within(
                    SOON,
                    "the promoted one leads",
                    () -> learner.replica(group).node().isLeader());
        }
    }

    /** Asks again what a leader refuses, as one does that was only just elected. */
    private static void untilDone(String what, Consumer<Closure> request) {
        Eventually.within(SOON, what, () -> {
            CompletableFuture<Status> answer = new CompletableFuture<>();
            request.accept(answer::complete);
            return answer.orTimeout(30, TimeUnit.SECONDS).join().isOk();
        });
    }
}
