package io.raftmq.client.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ChunkedListTest {
    @Test
    void replacingAnElementChangesOnlyThatOneAndOnlyInTheCopy() {
        List<Integer> numbers = IntStream.range(0, 300).boxed().toList();
        ChunkedList<Integer> original = ChunkedList.copyOf(numbers);
        for (int index : List.of(0, 127, 128, 299)) {
            List<Integer> expected = new ArrayList<>(numbers);
            expected.set(index, -1);
            assertThat(original.with(index, -1)).isEqualTo(expected);
        }
        assertThat(original).isEqualTo(numbers);
    }
}
