package io.raftmq.store.transport.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.PeerId;
import io.raftmq.store.transport.liveness.QuorumRound.Verdict;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The leader is A. */
class QuorumRoundTest {
    private final List<Verdict> outcomes = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({
        // voters, old voters, who responds, whether that is a quorum
        "A, '', '', true",
        "ABC, '', B, true",
        "ABC, '', D, false",
        "ABCDE, '', B, false",
        "ABCDE, '', BE, true",
        "ABD, ABC, D, false",
        "ABD, ABC, C, false",
        "ABD, ABC, B, true",
        "ABD, ABC, CD, true",
        "A, ABC, '', false",
        "AB, A, '', false",
        "B, A, B, true",
        "B, '', '', false",
        "BCD, '', B, false",
        "BCD, ABC, BD, true",
        "ABCDE, ABC, DE, false",
        "ABC, ABCDE, B, false"
    })
    void needsWhatACommitNeeds(String voters, String oldVoters, String responding, boolean confirmed) {
        List<PeerId> accepting = peers(responding);
        new QuorumRound(
                        peer('A'),
                        (voter, then) ->
                                then.accept(accepting.contains(voter) ? Verdict.ACCEPTED : Verdict.NO_RESPONSE),
                        outcomes::add)
                .ask(new Quorum(peers(voters), peers(oldVoters)));

        assertThat(outcomes).containsOnly(confirmed ? Verdict.ACCEPTED : Verdict.NO_RESPONSE);
    }

    @Test
    void asksAgainOnlyThoseWhoFailed() {
        List<PeerId> asked = new ArrayList<>();
        QuorumRound round = new QuorumRound(
                peer('A'),
                (voter, then) -> {
                    asked.add(voter);
                    if (voter.equals(peer('B'))) {
                        then.accept(asked.size() == 1 ? Verdict.NO_RESPONSE : Verdict.ACCEPTED);
                    }
                },
                outcomes::add);

        round.ask(Quorum.of(peers("ABC")));
        assertThat(outcomes).as("C may still respond").isEmpty();
        round.ask(Quorum.of(peers("ABC")));

        assertThat(asked).isEqualTo(peers("BCB"));
        assertThat(outcomes).containsOnly(Verdict.ACCEPTED);
    }

    private static PeerId peer(char name) {
        return new PeerId("127.0.0.1", name);
    }

    private static List<PeerId> peers(String names) {
        return names.chars().mapToObj(name -> peer((char) name)).toList();
    }
}
