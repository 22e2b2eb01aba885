package io.raftmq.meta.runtime;

import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The hunt finds nothing. Its seed is in each failure. */
class RegisterHuntTest {
    @ParameterizedTest
    @MethodSource("seeds")
    void noAnswerIsStale(long seed) {
        new RegisterHunt().accept(seed);
    }

    static LongStream seeds() {
        return LongStream.of(Long.getLong("chaos.seed", 1), 2, 1_633_322, 2_722_200);
    }
}
