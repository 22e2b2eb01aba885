package io.raftmq.store.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CommitBatchesTest {
    private static final long UNCOMMITTED = 100;
    private static final long REFUSED = 101;
    private static final long URGENT = 102;

    private static final CommitProgress PROGRESS = new CommitProgress() {
        @Override
        public boolean hasCommitted(long term, long index) {
            return index != UNCOMMITTED;
        }

        @Override
        public boolean mayBeLate(long index) {
            return index != URGENT;
        }

        @Override
        public boolean hasStored(long term, long index) {
            return true;
        }
    };

    private final Queue<Runnable> timers = new ArrayDeque<>();
    private final List<List<CommitNotice>> requests = new ArrayList<>();
    private final List<CommitNotice> fallbacks = new ArrayList<>();
    private final CommitBatches batches = new CommitBatches(this::follower, (task, millis) -> timers.add(task));
    private IOException failure;

    @Test
    void quietGroupsShareOneRequestAndThenNeedNoTimer() {
        add(1, 5);
        add(2, 7);
        runTimers(2);

        assertThat(requests).hasSize(1);
        assertThat(requests.get(0)).containsExactlyInAnyOrder(notice(1, 5), notice(2, 7));
        assertThat(fallbacks).isEmpty();
        assertThat(timers).isEmpty();
    }

    @Test
    void theNextAppendReplacesANotice() {
        for (int index = 1; index <= 10; index++) {
            add(1, index);
            runTimers(1);
        }
        runTimers(1);

        assertThat(requests).containsExactly(List.of(notice(1, 10)));
    }

    @Test
    void aBusyNodeDelaysOnlyWhatMayBeLateAndOnlyUpToALimit() {
        add(0, URGENT);
        for (int group = 1; group <= CommitNotice.MAX_PER_REQUEST + 3; group++) {
            add(group, 1);
        }
        runTimers(2);
        assertThat(requests).containsExactly(List.of(notice(0, URGENT)));

        runTimers(CommitBatches.MAX_EXTRA_SWEEPS);
        assertThat(requests).extracting(List::size).containsExactly(1, CommitNotice.MAX_PER_REQUEST, 3);
        assertThat(timers).isEmpty();
    }

    @Test
    void uncommittedAndRefusedNoticesFallBackToHeartbeats() {
        add(1, UNCOMMITTED);
        add(2, REFUSED);
        add(3, 1);
        runTimers(2);

        assertThat(requests.get(0)).containsExactlyInAnyOrder(notice(2, REFUSED), notice(3, 1));
        assertThat(fallbacks).containsExactly(notice(1, UNCOMMITTED), notice(2, REFUSED));
    }

    @Test
    void aLostRequestFallsBackToHeartbeats() {
        failure = new IOException("timed out");
        add(1, 1);
        runTimers(2);

        assertThat(fallbacks).containsExactly(notice(1, 1));
        assertThat(add(1, 2)).isTrue();
    }

    @Test
    void anOlderReleaseGetsHeartbeatsAndIsAskedAgainLater() {
        failure = new PeerRequests.UnsupportedException("0.3.0");
        add(1, 1);
        runTimers(2);

        assertThat(fallbacks).containsExactly(notice(1, 1));
        assertThat(add(1, 2)).isFalse();
        runTimers(1);
        assertThat(add(1, 3)).isTrue();
    }

    @Test
    void onlySmallDataEntriesOfTheLeadersTermGetANotice() {
        assertThat(after(EntryType.ENTRY_TYPE_DATA, 3, CommitNotice.MAX_APPEND_BYTES))
                .isEqualTo(notice(1, 10));
        assertThat(after(EntryType.ENTRY_TYPE_DATA, 3, CommitNotice.MAX_APPEND_BYTES + 1))
                .isNull();
        assertThat(after(EntryType.ENTRY_TYPE_DATA, 3, 0)).isNull();
        assertThat(after(EntryType.ENTRY_TYPE_DATA, 2, 1)).isNull();
        assertThat(after(EntryType.ENTRY_TYPE_CONFIGURATION, 3, 1)).isNull();
        assertThat(CommitNotice.after(notice(1, 9).toHeartbeat())).isNull();
    }

    @Test
    void theFormatIsFixedAndChecked() {
        byte[] one = CommitNotice.encode(List.of(notice(1, 300)));
        assertThat(HexFormat.of().formatHex(one)).isEqualTo("02673103613a3103623a3203ac02");

        for (int length = 1; length < one.length; length++) {
            ByteBuffer truncated = ByteBuffer.wrap(one, 0, length);
            assertThatIllegalArgumentException().isThrownBy(() -> CommitNotice.decode(truncated));
        }
        byte[] many = CommitNotice.encode(Collections.nCopies(CommitNotice.MAX_PER_REQUEST + 1, notice(1, 1)));
        assertThatIllegalArgumentException().isThrownBy(() -> CommitNotice.decode(ByteBuffer.wrap(many)));
    }

    private static CommitNotice after(EntryType type, long term, int bytes) {
        AppendEntriesRequest append = notice(1, 9).toHeartbeat().toBuilder()
                .addEntries(EntryMeta.newBuilder().setType(type).setTerm(term).setDataLen(bytes))
                .setData(ByteString.copyFrom(new byte[bytes]))
                .build();
        return CommitNotice.after(append);
    }

    private CompletableFuture<ByteBuffer> follower(byte[] request) {
        requests.add(CommitNotice.decode(ByteBuffer.wrap(request)));
        return failure != null
                ? CompletableFuture.failedFuture(failure)
                : CompletableFuture.completedFuture(
                        CommitBatches.respond(ByteBuffer.wrap(request), notice -> notice.index() != REFUSED));
    }

    private boolean add(int group, long index) {
        return batches.add(notice(group, index), PROGRESS, fallbacks::add);
    }

    private static CommitNotice notice(int group, long index) {
        return new CommitNotice("g" + group, "a:1", "b:2", 3, index);
    }

    private void runTimers(int count) {
        for (int i = 0; i < count; i++) {
            timers.remove().run();
        }
    }
}
