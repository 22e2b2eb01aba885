package io.raftmq.broker.request.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForwarderTest {
    @ParameterizedTest
    @CsvSource({"1, 1", "3, 1", "4, 2", "16, 8", "64, 8"})
    void partitionsAreSpreadOverOneLinkForEveryTwoLoops(int loops, int links) {
        assertThat(IntStream.range(0, 64).map(partition -> Forwarder.shortLink(new Target(7, partition, 0), loops)))
                .hasSameElementsAs(IntStream.rangeClosed(1, links).boxed().toList());
    }
}
