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

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '~', textBlock = """
            a = FALSE                    ; no    ; true
            a = FALSE                    ; tRuE  ; false
            a = FALSE                    ;       ; false
            (a <> TRUE)AND c IS NULL     ; no    ; true
            NOT(a = TRUE)                ; no    ; true
            NOT (a = FALSE)              ; no    ; false
            NOT (a CONTAINS 'b')         ;       ; true
            NOT (a CONTAINS 'b')         ; abc   ; false
            NOT (a NOT ENDSWITH 'b')     ;       ; true
            a NOT CONTAINS 'b'           ;       ; false
            'x' <> a                     ;       ; true
            a <> 'x'                     ;       ; false
            a <> c                       ; x     ; true
            a = c                        ;       ; true
            NOT a                        ; x     ; true
            NOT a                        ;       ; false
            c OR a = 1                   ; 1     ; true
            a /* it's */ = '--' -- why   ; --    ; true
            a > 4.0                      ; 5f    ; true
            a > 4.0                      ; ~ 5 ~ ; true
            a > 4.0                      ; 3f    ; false
            a > 4                        ; \uFF15; true
            a > 4                        ; 5.5   ; true
            a = 5f                       ; 5     ; true
            a = 05                       ; 0     ; true
            a = 05                       ; 5     ; true
            a <> five                    ; 05    ; true
            a <> five                    ; 5     ; false
            NOT a IS NULL                ;       ; true
            NOT a = TRUE                 ; true  ; true
            (a > 1) = FALSE              ; 0     ; true
            a = 'x') OR b                ; x     ; true
            a = 'x' b = 'y'              ; y     ; false
            a > -(-4)                    ; 5     ; true
            a = 0x1F AND c = 1           ; 0     ; true
            a = 0x1F                     ; 1     ; false
            """)
    void conditionsOfRocketMqClientsPassWhatRocketMqPasses(String condition, String a, boolean passes) {
        Filter filter = FilterCache.get(RocketMqFilters.ofSql(condition));
        assertThat(filter.matches(new MapProperties(a == null ? Map.of() : Map.of("a", a, "five", "5"))))
                .isEqualTo(passes);
    }

    @Test
    void otherConditionsOfRocketMqClientsKeepTheirText() {
        for (String condition : List.of(
                "a=TRUE and not b > 1",
                "a >",
                "a LIKE 'x%'",
                "a = NULL",
                "'x' = a AND b CONTAINS 'y' OR c IS NULL",
                "TAGS IN ('a', 'b')",
                "(".repeat(60_000),
                "a" + "=1".repeat(30_000))) {
            assertThat(RocketMqFilters.ofSql(condition)).isEqualTo("sql: " + condition);
        }
    }

    @Test
    void aLongConditionOfARocketMqClientCompiles() {
        for (String condition : List.of(
                "b = FALSE OR ".repeat(4_000) + "a = 1",
                "a IN ('" + "''".repeat(30_000) + "', '1')",
                "a" + " ".repeat(60_000) + "= 1",
                "NOT ".repeat(196) + "(a = 1)")) {
            assertThat(rocketMq(condition).matches(new MapProperties(Map.of("a", "1"))))
                    .isTrue();
        }
    }

    @Test
    void conditionsOfRocketMqClientsAreComparedByMeaning() {
        Filter both = rocketMq("a > 1 AND b = 'x'");
        assertThat(both).isEqualTo(rocketMq("('x'=b) and 1<a"));
        for (Filter wider : List.of(rocketMq("a > 1"), rocketMq("b = 'x'"))) {
            assertThat(wider.covers(both)).isTrue();
            assertThat(both.covers(wider)).isFalse();
        }
    }

    @Test
    void olderNodesGetOnlyNativeConditions() {
        String filter = RocketMqFilters.ofSql("a > 1");
        assertThat(RocketMqFilters.atLevel(filter, 3)).isEqualTo("sql: a > 1");
        assertThat(RocketMqFilters.atLevel(filter, 4)).isEqualTo("sql:rocketmq: a > 1");
        assertThat(RocketMqFilters.fitsFetch(filter, rocketMq("a > 1"))).isTrue();
        assertThat(RocketMqFilters.fitsFetch(filter + "f", rocketMq("a > 1f"))).isFalse();
    }

    private static Filter rocketMq(String condition) {
        return FilterCache.get(RocketMqFilters.ofSql(condition));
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
