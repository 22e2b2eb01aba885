package io.raftmq.broker.replica.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.replica.runtime.FakeGroup;
import io.raftmq.store.GroupId;
import io.raftmq.store.Membership;
import io.raftmq.store.RaftGroup;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FirstCatchUpTest {
    private final FakeGroup replica = new FakeGroup();
    private final Set<RaftGroup> running = Set.of(replica);
    private long nanos = 7;
    private final FirstCatchUp catchUp = new FirstCatchUp(() -> nanos);

    @BeforeEach
    void follow() {
        replica.leads = false;
    }

    @Test
    void aReplicaIsBehindUntilItHasWhatItsLeaderHad() {
        catchUp.look(running);
        assertThat(catchUp.behind(id -> false))
                .as("its leader is not known yet")
                .isEqualTo(1);
        assertThat(catchUp.behind(replica.id()::equals))
                .as("it has nobody to catch up with")
                .isZero();
        replica.caughtUp = new CompletableFuture<>();
        catchUp.look(running);
        catchUp.look(running);
        assertThat(catchUp.behind(id -> false)).isEqualTo(1);
        assertThat(catchUp.isOver()).isFalse();
        replica.caughtUp.complete(null);
        assertThat(catchUp.behind(id -> false)).isZero();
        assertThat(catchUp.isOver()).isTrue();
    }

    @Test
    void eachSuccessAsksTheNextReplicaAndAFailureWaitsForTheNextLook() {
        List<FakeGroup> many = Stream.generate(FakeGroup::new).limit(250).toList();
        for (int i = 0; i < many.size(); i++) {
            many.get(i).id = new GroupId(1, i);
            many.get(i).leads = false;
            many.get(i).caughtUp = new CompletableFuture<>();
        }
        catchUp.look(Set.copyOf(many));
        assertThat(many)
                .filteredOn(each -> each.caughtUp.getNumberOfDependents() > 0)
                .hasSize(100);

        many.get(0).caughtUp.completeExceptionally(new IllegalStateException("no leader"));
        many.forEach(each -> each.caughtUp.complete(null));
        assertThat(catchUp.behind(id -> false)).isEqualTo(1);

        many.get(0).caughtUp = CompletableFuture.completedFuture(null);
        catchUp.look(Set.copyOf(many));
        assertThat(catchUp.isOver()).isTrue();
    }

    @Test
    void whoLeadsOrIsStoppedLacksNothing() {
        catchUp.look(running);
        replica.leads = true;
        assertThat(catchUp.behind(id -> false)).isZero();
        replica.leads = false;
        assertThat(catchUp.behind(id -> false)).isEqualTo(1);
        catchUp.look(Set.of());
        assertThat(catchUp.isOver()).isTrue();
    }

    @Test
    void whoDoesNotVoteIsNotWaitedForNorWhoComesLater() {
        replica.membership = new Membership(Set.of(), Set.of(FakeGroup.SELF));
        catchUp.look(running);
        assertThat(catchUp.isOver()).isTrue();
        replica.membership = new Membership(Set.of(FakeGroup.SELF), Set.of());
        catchUp.look(running);
        assertThat(catchUp.isOver()).isTrue();
    }

    @Test
    void aReplicaThatCannotKeepPaceHoldsNobodyUpForEver() {
        catchUp.look(running);
        nanos += Duration.ofMinutes(5).toNanos();
        catchUp.look(running);
        assertThat(catchUp.isOver()).isFalse();
        nanos++;
        catchUp.look(running);
        assertThat(catchUp.isOver()).isTrue();
    }
}
