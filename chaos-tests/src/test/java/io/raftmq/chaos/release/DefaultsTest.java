package io.raftmq.chaos.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class DefaultsTest {
    @Test
    void noPinnedDefaultHasChanged() throws Exception {
        Map<String, String> pinned = Defaults.pinned();
        Map<String, String> current = Defaults.current();
        assertThat(pinned).isNotEmpty();
        assertThat(pinned.keySet().stream()
                        .filter(name -> !pinned.get(name).equals(current.get(name)))
                        .map(name -> name + ": " + pinned.get(name) + " -> " + current.get(name)))
                .as("defaults that running programs rely on; see 'Changing a default' in CONTRIBUTING.md")
                .isEmpty();
    }
}
