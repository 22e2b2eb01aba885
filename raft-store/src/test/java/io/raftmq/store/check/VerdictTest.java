package io.raftmq.store.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.check.CheckRequest.Step;
import io.raftmq.store.state.StateHash;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VerdictTest {
    @ParameterizedTest(name = "{0} of {1} voters: {2} {3}")
    @CsvSource({
        "a, 3, ABORT,",
        "aa, 3, MATCH,",
        "aaa, 3, MATCH,",
        "ab, 2, MISMATCH,",
        "ab, 3, MISMATCH,",
        "abc, 3, MISMATCH,",
        "abb, 3, MISMATCH, b",
        "aabb, 4, MISMATCH,",
        "aab, 4, MISMATCH,",
        "aab, 5, MISMATCH,",
        "aaab, 5, MISMATCH, a",
        "baaca, 5, MISMATCH, a"
    })
    void onlyAMajorityOfAllVotersConvicts(String hashes, int voters, Step outcome, @Nullable Character majority) {
        List<StateHash> delivered =
                hashes.chars().mapToObj(c -> new StateHash(0, c)).toList();
        assertThat(Verdict.of(delivered, voters))
                .isEqualTo(new Verdict(outcome, majority == null ? null : new StateHash(0, majority)));
    }
}
