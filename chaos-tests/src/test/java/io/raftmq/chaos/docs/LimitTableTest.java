package io.raftmq.chaos.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.meta.limit.Limit;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Ties the list of limits to the manual's table and to the code that measures them. */
class LimitTableTest {
    private static final Set<String> WITHOUT_GAUGE = Set.of("input", "evicts", "waits", "disk");

    @Test
    void eachRowNamesItsGaugesOrWhyItHasNone() {
        List<String> named = Repository.find(
                        "(?m)^\\| (?!Limit |---|\\*\\*).*\\| ([^|]+) \\|$", Repository.read(LimitReference.TEMPLATE))
                .filter(cell -> !WITHOUT_GAUGE.contains(cell))
                .flatMap(cell -> Arrays.stream(cell.split(", ")))
                .toList();
        assertThat(named)
                .containsExactlyInAnyOrderElementsOf(Arrays.stream(Limit.values())
                        .map(limit -> "`" + limit.id() + "`")
                        .toList());
    }

    @Test
    void eachLimitIsMeasured() {
        assertThat(Repository.FILES.stream()
                        .filter(file -> file.matches("(broker-node.*|meta)/src/main/.*\\.java"))
                        .flatMap(file -> Repository.find("usage\\.add\\(\\s*Limit\\.(\\w+)", Repository.read(file)))
                        .map(Limit::valueOf))
                .contains(Limit.values());
    }
}
