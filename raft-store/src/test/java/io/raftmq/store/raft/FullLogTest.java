package io.raftmq.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.FreePorts;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Appends wait where the log has no room left. */
@Tag("cluster")
class FullLogTest {
    private static final GroupId GROUP = new GroupId(1, 0);
    private static final int MIB = 1 << 20;

    @TempDir
    Path directory;

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aNodeWhoseEntriesWaitForRoomEndsAllTheSame() {
        StoreNode node = new StoreNode(directory, new PeerAddress("127.0.0.1", FreePorts.next(), 0));
        node.maxLogBytes = 64 * MIB;
        node.open().start(GROUP, Set.of(node.self));
        Await.until("a leader", () -> node.applier(GROUP).leaderTerm != 0);
        Ack ack = fill(node);
        node.close();
        assertThat(ack.index).isCompletedExceptionally();
        node.maxLogBytes = 1L << 30;
        node.open().start(GROUP, Set.of(node.self));
        Await.until("a leader, with room", () -> node.applier(GROUP).leaderTerm != 0);
        propose(node).index.orTimeout(30, TimeUnit.SECONDS).join();
        node.close();
    }

    /** Proposes one entry after the other, and answers the one that found no room. */
    private static Ack fill(StoreNode node) {
        RunningGroup group = (RunningGroup) node.group(GROUP);
        while (true) {
            Ack ack = propose(node);
            Await.until("stored, or waiting for room", () -> ack.index.isDone() || group.waitsForRoom());
            if (!ack.index.isDone()) {
                return ack;
            }
            assertThat(ack.index).isCompleted();
        }
    }

    private static Ack propose(StoreNode node) {
        Ack ack = new Ack();
        node.group(GROUP).propose(ByteBuffer.allocate(MIB), node.applier(GROUP).leaderTerm, ack);
        return ack;
    }
}
