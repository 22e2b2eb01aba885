package io.raftmq.store.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.store.EventLoops;
import io.raftmq.store.FaultHandler;
import io.raftmq.store.FreePorts;
import io.raftmq.store.GroupId;
import io.raftmq.store.GroupListener;
import io.raftmq.store.GroupOptions;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.commitlog.CommitLog;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StoppedStoreTest {
    private static final GroupId GROUP = new GroupId(7, 0);
    private static final long TERM = 100;
    private static final FaultHandler FAULTS = (what, cause) -> {
        throw new AssertionError(what, cause);
    };

    private RaftStoreOptions options;

    @BeforeEach
    void continueAnEmptyLog(@TempDir Path dir) throws Exception {
        options = RaftStoreOptions.of(dir, "test", new PeerAddress("127.0.0.1", FreePorts.next(), 0));
        options = options.withCommitLog(options.commitLog().withSegments(16 << 20, 1 << 20));
        try (StoppedStore store = StoppedStore.open(options, FAULTS)) {
            continueLog(store, TERM);
        }
    }

    @Test
    void anAppendThatWasCutShortIsCompleted() {
        try (CommitLog log = CommitLog.open(options.commitLog(), FAULTS)) {
            log.group(GROUP).truncateSuffix(2);
        }
        try (StoppedStore store = StoppedStore.open(options, FAULTS)) {
            assertThat(store.replica(GROUP).member()).isFalse();
            assertThatThrownBy(() -> store.continueLog(GROUP, 0, 2 * TERM, List.of(), Set.of(options.self())))
                    .hasMessageContaining("the plan was made for");

            continueLog(store, TERM);

            StoredReplica replica = store.replica(GROUP);
            assertThat(replica.member()).isTrue();
            assertThat(replica.lastTerm()).isEqualTo(TERM);
            assertThat(replica.voters()).containsExactly(options.self());
            List<String> entries = new ArrayList<>();
            store.unapplied(
                    GROUP,
                    replica.lastIndex(),
                    entry -> entries.add(entry.index() + "=" + entry.payload().get()));
            assertThat(entries).containsExactly("2=10", "3=20");
        }
    }

    @Test
    void aReplicaThatWasSetAsideIsNeitherStartedNorErased() {
        try (StoppedStore store = StoppedStore.open(options, FAULTS)) {
            store.setAside(GROUP);
        }
        List<String> told = new ArrayList<>();
        GroupListener listener = (GroupListener) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {GroupListener.class}, (proxy, method, arguments) -> {
                    told.add(method.getName());
                    return null;
                });
        try (EventLoops loops = new EventLoops("test", 1);
                RaftStore store = RaftStore.open(options, loops, FAULTS)) {
            assertThat(store.localGroups()).isEmpty();
            store.start(new GroupOptions(GROUP, Set.of(), true), listener);
            assertThat(told).containsExactly("onFailed");
            store.erase(GROUP);
        }
        try (CommitLog log = CommitLog.open(options.commitLog(), FAULTS)) {
            assertThat(log.group(GROUP).lastIndex()).isEqualTo(4);
        }
    }

    private void continueLog(StoppedStore store, long term) {
        store.requireTerm(GROUP, term);
        store.continueLog(
                GROUP,
                0,
                term,
                List.of(ByteBuffer.wrap(new byte[] {10}), ByteBuffer.wrap(new byte[] {20})),
                Set.of(options.self()));
        store.finish();
    }
}
