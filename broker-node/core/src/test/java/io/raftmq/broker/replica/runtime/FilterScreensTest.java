package io.raftmq.broker.replica.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.filter.FilterCache;
import io.raftmq.broker.filter.Selection;
import java.util.BitSet;
import org.junit.jupiter.api.Test;

class FilterScreensTest {
    @Test
    void anotherMembersReceiveKeepsWhatWasReadForUnmatchedMessages() {
        FilterScreens screens = new FilterScreens();
        screens.prepare(Selection.ALL, 1, 0, 0);
        screens.sifting(false).screen().append(3, new BitSet());

        screens.prepare(Selection.of(FilterCache.get("a")), 1, 0, 0);
        screens.prepare(Selection.ALL, 1, 0, 0);

        assertThat(screens.sifting(false).screen().end()).isEqualTo(3);
    }
}
