package io.raftmq.broker.partition.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.format.layout.HeldKeys;
import io.raftmq.broker.partition.model.held.BodyId;
import io.raftmq.broker.partition.model.held.HeldRun;
import io.raftmq.broker.partition.model.time.TimerTerms;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.BatchKind;
import io.raftmq.client.wire.BatchTraits;
import io.raftmq.store.StateReader;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class HeldTablesTest {
    /** Nothing, and how often it was searched. */
    private static final class Searched implements StateReader {
        int searches;

        @Override
        public byte @Nullable [] get(byte[] key) {
            return null;
        }

        @Override
        public void scan(byte[] from, byte[] to, Visitor visitor) {}

        @Override
        public boolean floor(byte[] from, byte[] key, Visitor visitor) {
            searches++;
            return false;
        }
    }

    private final Searched state = new Searched();
    private final StateOverlay overlay = new StateOverlay(state);
    private final HeldTables tables = new HeldTables(overlay);

    @Test
    void aSearchForWhatIsGoneDoesNotGoOverAllThatWasEverHeld() {
        for (long id = 0; id < 20_000; id++) {
            overlay.delete(HeldKeys.run(id));
        }
        assertThat(tables.runOf(19_999)).isNull();
        assertThat(state.searches).isLessThanOrEqualTo(BatchHeader.MAX_HELD_COUNT + 1);
    }

    @Test
    void theLastMessageOfTheLongestRunIsFound() {
        int most = BatchHeader.MAX_HELD_COUNT;
        HeldRun run = new HeldRun(
                7,
                most,
                BatchKind.HALF,
                0,
                new BodyId(1, 0),
                100,
                most,
                0,
                0,
                0,
                BatchTraits.NONE,
                List.of(),
                "shop",
                TimerTerms.implied(0, 0));
        tables.put(run);
        assertThat(tables.runOf(run.end() - 1)).isEqualTo(run);
        assertThat(tables.runOf(run.end())).isNull();
    }
}
