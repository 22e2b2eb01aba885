package io.raftmq.broker.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.client.wire.FilterSlips;
import io.raftmq.client.wire.TagSummary;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Names that need quotes, and filters that do not say what their author meant. */
class FilterMistakesTest {

    private static final Properties MESSAGE =
            new MapProperties(Map.of("tenant-id", "x", "app/zone", "x", "地区", "x", "in", "x", "a\"b", "x", "3d", "5"));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"tenant-id\" = 'x'",
                "`app/zone` IN ('x')",
                "地区 = 'x'",
                "\"in\" IS NOT NULL",
                "\"a\"\"b\" = 'x'",
                "`tenant-id` = `app/zone`",
                "\"3d\" = 5L",
                "\"3d\" BETWEEN -1l AND 9223372036854775807L"
            })
    void everyPropertyCanBeNamed(String condition) {
        assertThat(FilterCompiler.compile("sql: " + condition).matches(MESSAGE)).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '~', textBlock = """
            sql: tenant-id = 'x' ; double quotes
            sql: app/zone = 'x' ; double quotes
            sql: 3d = 'x' ; double quotes
            sql: in = 'x' ; double quotes
            sql: a like '%x%' ; CONTAINS
            sql: a NOT LIKE '%x%' ; instead of LIKE
            sql: region = "eu" ; single quotes
            sql: "eu" <> region ; single quotes
            sql: a = NULL ; IS NULL
            sql: a = 1 && b = 2 ; AND and OR
            sql: a = 1.5L ; not a number
            sql: "a = 1 ; closing quote
            region = 'eu' ; put sql:
            region == "eu" ; put sql:
            price>100 ; put sql:
            vip = TRUE ; put sql:
            a in ('x') ; put sql:
            a IS NOT NULL ; put sql:
            a between 1 and 2 ; put sql:
            sql a CONTAINS 'x' ; put sql:
            """)
    void aRefusalGivesTheRightSpelling(String filter, String advice) {
        assertThatThrownBy(() -> FilterCompiler.compile(filter))
                .isInstanceOf(BadFilterException.class)
                .hasMessageContaining(advice);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a,b", "a|b", "a OR b", "order.*", "order.#", "v=1", "'paid'", "!paid", "Europe > Spain"})
    void aPossibleTagIsMatchedLiterallyWithAWarning(String filter) {
        assertThat(FilterCompiler.compile(filter).matches(new MapProperties(Map.of("TAGS", filter))))
                .isTrue();
        assertThat(FilterSlips.warning(filter)).contains("literal tag [" + filter + "]");
    }

    @Test
    void aSuspiciousConditionGetsAWarning() {
        assertThat(FilterSlips.warning("sql: region = eu")).contains("single quotes");
        assertThat(FilterSlips.warning("sql: tag = 'paid'")).contains("TAGS");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "*", "a || b", "order.paid", "sqlite", "sign in (web)", "sql: a = 'b = c, tag' AND d = TRUE"
            })
    void anOrdinaryFilterGetsNone(String filter) {
        assertThat(FilterCompiler.compile(filter)).isNotNull();
        assertThat(FilterSlips.warning(filter)).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"paid ", " paid", "paid||open"})
    void aTagPassesTheFilterOfTheSameText(String tag) {
        Filter filter = FilterCompiler.compile(tag);
        assertThat(filter.matches(new MapProperties(Map.of("TAGS", tag)))).isTrue();
        assertThat(filter.mayMatch(TagSummary.of(tag))).isTrue();
    }
}
