package io.raftmq.broker.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FilterSpellingTest {

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '~', textBlock = """
            a || b                          ; b||a||a                                ; true
            a || b                          ; SQL: TAGS = 'b' or TAGS in ('a')       ; true
            sql: a > 1 AND (b = 'x' AND c<2); sql:(`c` < 2L) and 'x'=b and 1 < a     ; true
            sql: NOT a IN (1, 2)            ; sql: not (a in (2,1))                  ; true
            a || b                          ; a || B                                 ; false
            a                               ; sql: TAGS <> 'a'                       ; false
            a                               ; sql: TAGS = 'a' OR b = 'a'             ; false
            sql: a = 1                      ; sql: a = '1'                           ; false
            sql: a = 'x y'                  ; sql: a = 'x  y'                        ; false
            sql: a=1 AND (b=1 OR c=1)       ; sql: a=1 AND b=1 OR c=1                ; false
            """)
    void filtersAreComparedByMeaning(String one, String other, boolean equal) {
        assertThat(new HashSet<>(List.of(FilterCache.get(one), FilterCache.get(other))))
                .hasSize(equal ? 1 : 2);
    }

    @ParameterizedTest
    @CsvSource({"*, a", "a || b, b", "sql: a=1 OR b=1, sql: b=1", "sql: a=1, sql: b=1 AND a=1"})
    void aWiderFilterCoversANarrowerOne(String wider, String narrower) {
        assertThat(FilterCache.get(wider).covers(FilterCache.get(narrower))).isTrue();
        assertThat(FilterCache.get(narrower).covers(FilterCache.get(wider))).isFalse();
    }

    @Test
    void emptyTagsOfRocketMqClientsAreDropped() {
        assertThat(RocketMqFilters.ofTags("||shipped|| ||paid||")).isEqualTo("paid || shipped");
        assertThat(RocketMqFilters.ofTags(" || ")).isEqualTo("*");
    }

    @ParameterizedTest
    @ValueSource(strings = {"tag", "sql:", "a > ", "'''", "*"})
    void theLongestTagListsCompile(String prefix) {
        String expression = IntStream.range(0, 6_000).mapToObj(i -> prefix + i).collect(Collectors.joining("||"));
        Filter filter = FilterCache.get(RocketMqFilters.ofTags(expression));
        assertThat(filter.matches(new MapProperties(Map.of("TAGS", prefix + 5_999))))
                .isTrue();
        assertThat(filter.matches(new MapProperties(Map.of("TAGS", prefix + 6_000))))
                .isFalse();
        assertThatThrownBy(() -> RocketMqFilters.ofTags(expression.repeat(2))).hasMessageContaining("at most 65536");
    }
}
