package io.raftmq.store.commitlog.read;

import static io.raftmq.store.commitlog.read.ReadMemory.UNIT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.commitlog.disk.HugePages;
import io.raftmq.store.commitlog.read.ReadMemory.Loan;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ReadMemoryTest {
    private final ReadMemory memory = new ReadMemory(8 * UNIT, HugePages::allocate);

    @Test
    void noMoreIsLentThanThereIsInOnePiece() {
        assertThat(memory.lend(8 * UNIT + 1)).isNull();
        Loan first = lend(3 * UNIT);
        Loan second = lend(1);
        assertThat(memory.lend(4 * UNIT + 1)).isNull();

        first.close();
        assertThat(memory.lend(4 * UNIT + 1)).isNull();
        second.close();
        assertThat(memory.lend(8 * UNIT)).isNotNull();
    }

    @Test
    void whoClosesTwiceDoesNotGiveBackAnothersPiece() {
        Loan first = lend(8 * UNIT);
        first.close();
        lend(8 * UNIT);
        first.close();

        assertThat(memory.lend(1)).isNull();
    }

    @Test
    void aSystemThatHasNoMemoryIsNotAskedAgain() {
        List<Integer> asked = new ArrayList<>();
        ReadMemory none = new ReadMemory(8 * UNIT, bytes -> {
            asked.add(bytes);
            throw new OutOfMemoryError("planted");
        });

        assertThat(none.lend(1)).isNull();
        assertThat(none.lend(1)).isNull();
        assertThat(asked).hasSize(1);
    }

    @Test
    void noTwoLoansShareAByte() {
        record Marked(Loan loan, ByteBuffer content) {}
        Random random = new Random(1);
        List<Marked> out = new ArrayList<>();
        for (int step = 0; step < 500; step++) {
            byte[] content = new byte[1 + random.nextInt(3 * UNIT)];
            Loan loan = memory.lend(content.length);
            if (loan != null) {
                random.nextBytes(content);
                assertThat(loan.bytes().put(content).alignmentOffset(0, UNIT)).isZero();
                out.add(new Marked(loan, ByteBuffer.wrap(content)));
            } else {
                Marked any = out.remove(random.nextInt(out.size()));
                assertThat(any.loan().bytes()).isEqualTo(any.content());
                any.loan().close();
            }
        }
    }

    private Loan lend(int bytes) {
        return requireNonNull(memory.lend(bytes));
    }
}
