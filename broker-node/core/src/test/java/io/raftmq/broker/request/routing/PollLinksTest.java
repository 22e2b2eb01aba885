package io.raftmq.broker.request.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PollLinksTest {
    @Test
    void furtherLinksAreUsedOnlyWhenTheFirstAreFull() {
        PollLinks links = new PollLinks();
        assertThat(IntStream.generate(links::take).limit(8_000).max()).hasValue(7);
        assertThat(IntStream.generate(links::take).limit(56_000).min()).hasValue(8);
        assertThat(links.take()).isEqualTo(-1);
        links.release(40);
        links.release(3);
        assertThat(links.take()).isEqualTo(3);
        assertThat(links.take()).isEqualTo(40);
    }
}
