package io.raftmq.broker.filter;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.meta.model.ConsumerGroup;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CanariesTest {
    private static final Filter GRAY = sql("env = 'gray'");
    private static final Filter BLUE = sql("env = 'blue' AND TAGS = 'paid'");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "env = 'gray'",
                "'gray' = env",
                "env IN ('a', 'b')",
                "env = 'a' OR env = 'b'",
                "env = 2",
                "env IN (2, 3)",
                "env = TRUE",
                "TAGS IN ('paid') AND (env IS NOT NULL AND env = 'gray') AND amount > 5"
            })
    void aFilterThatRequiresAValueMakesACanary(String condition) {
        assertThat(List.of(sql(condition), FilterCache.get("sql: " + condition)))
                .allMatch(filter -> Canaries.isCanary(filter, "env"))
                .noneMatch(filter -> Canaries.isCanary(filter, "zone") || Canaries.isCanary(filter, ""));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "*",
                "env <> 'gray'",
                "env NOT IN ('a')",
                "NOT (env = 'a')",
                "env IS NULL OR env = 'prod'",
                "env = zone",
                "env IS NOT NULL",
                "env > 1"
            })
    void anyOtherIsStable(String condition) {
        assertThat(Canaries.among(List.of(sql(condition)), "env")).isEqualTo(Canaries.NONE);
    }

    @Test
    void eachMessageIsForOneVersionEvenWithoutTheProperty() {
        List<Filter> declared = List.of(Filter.ALL, GRAY, BLUE);
        Canaries canaries = Canaries.among(declared, "env");
        Map.of(
                        Map.<String, String>of(),
                        Filter.ALL,
                        Map.of("env", "gray"),
                        GRAY,
                        Map.of("env", "blue", "TAGS", "paid"),
                        BLUE,
                        Map.of("env", "blue"),
                        Filter.ALL,
                        Map.of("env", "red"),
                        Filter.ALL)
                .forEach((message, receiver) -> assertThat(declared)
                        .filteredOn(filter -> canaries.effective(filter).matches(new MapProperties(message)))
                        .containsExactly(receiver));
    }

    @Test
    void canariesAloneAwaitAStableMemberThatWantsEverything() {
        assertThat(Canaries.among(List.of(GRAY), "env")).isEqualTo(Canaries.among(List.of(GRAY, Filter.ALL), "env"));
    }

    /** A receive discards the results of the filters that it lacks, so two parked ones would evaluate them in turn forever. */
    @Test
    void bothVersionsEvaluateTheSameFilters() {
        Filter stable = FilterCache.get("paid");
        Canaries canaries = Canaries.among(List.of(stable, GRAY), "env");
        ConsumerGroup group =
                new ConsumerGroup("g", GroupMode.SHARED, 1, 1, 0, new TreeMap<>(Map.of("t", "paid")), new TreeMap<>());

        assertThat(SubscribedFilters.selection(group, "t", stable, canaries).awaited())
                .containsExactly(GRAY);
        assertThat(SubscribedFilters.selection(group, "t", GRAY, canaries).awaited())
                .containsExactly(canaries.effective(stable), Filter.ALL);
    }

    private static Filter sql(String condition) {
        return FilterCache.get(RocketMqFilters.ofSql(condition));
    }
}
