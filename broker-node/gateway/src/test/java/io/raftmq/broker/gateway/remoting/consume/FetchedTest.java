package io.raftmq.broker.gateway.remoting.consume;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class FetchedTest {
    private final Fetched fetched = new Fetched(
            List.of(
                    new Fetched.Encoded(10, "aaa".getBytes(UTF_8), 0),
                    new Fetched.Encoded(12, "bb".getBytes(UTF_8), 3),
                    new Fetched.Encoded(13, "cccc".getBytes(UTF_8), 5),
                    new Fetched.Encoded(17, "d".getBytes(UTF_8), 9)),
            20,
            0,
            30);

    @Test
    void aResponseKeepsBothLimitsButHasAtLeastOneMessage() {
        Fetched rest = fetched.after(1);
        assertThat(rest.fitting(32, 7)).isEqualTo(3);
        assertThat(rest.fitting(32, 6)).isEqualTo(2);
        assertThat(rest.fitting(2, 100)).isEqualTo(2);
        assertThat(rest.fitting(32, 1)).isEqualTo(1);
        assertThat(fetched.after(4).fitting(32, 100)).isZero();
    }

    @Test
    void eachPartContinuesWhereTheLastEnded() {
        assertThat(fetched.first(1).body()).asString(UTF_8).isEqualTo("aaa");
        assertThat(fetched.first(1).nextOffset()).isEqualTo(12);
        assertThat(fetched.after(1).first(2).body()).asString(UTF_8).isEqualTo("bbcccc");
        assertThat(fetched.after(1).first(2).nextOffset()).isEqualTo(17);
        assertThat(fetched.after(1).after(2).first(1).nextOffset()).isEqualTo(20);
        assertThat(fetched.after(4).body()).isEmpty();
    }

    @Test
    void theRestOfAFetchCountsAllTheMemoryThatItKeeps() {
        assertThat(fetched.after(3).retainedBytes()).isEqualTo(10);
    }
}
