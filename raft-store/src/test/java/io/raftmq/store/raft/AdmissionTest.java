package io.raftmq.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import io.raftmq.store.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AdmissionTest {
    private final List<CompletableFuture<Long>> readIndexes = new ArrayList<>();
    private final List<JoinPoint> persisted = new ArrayList<>();
    private final CompletableFuture<Void> onDisk = new CompletableFuture<>();

    @Test
    void everythingIsRefusedUntilAConfirmedJoinPointIsOnDisk() {
        Admission admission = admission(null);
        assertThat(admission.refusal(vote(9, 999))).isNotNull();
        assertThat(admission.refusal(append(1, 10))).isNotNull();
        assertThat(admission.refusal(append(1, 10))).isNotNull();
        assertThat(readIndexes).as("one at a time").hasSize(1);

        readIndexes.get(0).completeExceptionally(new IllegalStateException("deposed"));
        assertThat(admission.refusal(append(3, 240))).isNotNull();
        readIndexes.get(1).complete(240L);
        assertThat(admission.refusal(append(1, 10))).isNotNull();
        assertThat(persisted).as("a deposed leader does not know the index").isEmpty();

        assertThat(admission.refusal(append(3, 241))).isNotNull();
        assertThat(persisted).containsExactly(new JoinPoint(3, 240));
        assertThat(admission.refusal(append(3, 241))).isNotNull();
        onDisk.complete(null);
        assertThat(admission.refusal(append(3, 241))).isNull();
    }

    @Test
    void deposedLeadersAndStaleCandidatesStayRefused() {
        Admission admission = admission(new JoinPoint(3, 240));
        assertThat(admission.refusal(append(2, 500))).isNotNull();
        assertThat(admission.refusal(append(4, 0))).isNull();
        assertThat(admission.refusal(vote(3, 239))).isNotNull();
        assertThat(admission.refusal(vote(2, 900))).isNotNull();
        assertThat(admission.refusal(vote(3, 240))).isNull();
    }

    @Test
    void aReplicaIsAMemberOnceItsLogReachesTheJoinPoint() {
        assertThat(admission(null).logEndsAt(9, 999)).isFalse();
        Admission admission = admission(new JoinPoint(3, 240));
        assertThat(admission.logEndsAt(3, 239)).isFalse();
        assertThat(admission.logEndsAt(3, 240)).isTrue();
        assertThat(admission(JoinPoint.FOUNDER).isMember()).isTrue();
    }

    private Admission admission(@Nullable JoinPoint known) {
        return new Admission(
                new GroupId(1, 0),
                known,
                leader -> {
                    readIndexes.add(new CompletableFuture<>());
                    return readIndexes.get(readIndexes.size() - 1);
                },
                point -> {
                    persisted.add(point);
                    return onDisk;
                });
    }

    private static AppendEntriesRequest append(long term, long committed) {
        return AppendEntriesRequest.newBuilder()
                .setTerm(term)
                .setCommittedIndex(committed)
                .buildPartial();
    }

    private static RequestVoteRequest vote(long lastTerm, long lastIndex) {
        return RequestVoteRequest.newBuilder()
                .setLastLogTerm(lastTerm)
                .setLastLogIndex(lastIndex)
                .buildPartial();
    }
}
