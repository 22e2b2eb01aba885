package io.raftmq.client.wire.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ValuesTest {
    private static final Clock SHANGHAI =
            Clock.fixed(Instant.parse("2026-12-30T12:00:00Z"), ZoneId.of("Asia/Shanghai"));

    @ParameterizedTest
    @CsvSource({
        "250ms,250,250ms", "36h,129600000,36h", "7D,604800000,7d", "1w,604800000,7d", "1h30m,5400000,90m",
        "1.5h,5400000,90m", "PT30S,30000,30s", "5 sec,5000,5s", "10M,600000,10m", "2d 5s,172805000,2d5s",
        "0,0,0s", "none,-1,none", "-1,-1,none", "14400s,14400000,4h"
    })
    void durations(String text, long millis, String written) {
        assertThat(Durations.parse(text).toMillis()).isEqualTo(millis);
        assertThat(Durations.format(Durations.parse(text))).isEqualTo(written);
        assertThat(Durations.parse(written).toMillis()).isEqualTo(millis);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "90", "-5s", "1h30", "1m1h", "1,5h", "0.5ms", "1 month", "P1M", "PT-1S", "9999999999999999d"
            })
    void invalidDurations(String text) {
        assertThatThrownBy(() -> Durations.parse(text)).isInstanceOf(ValueException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "100,100,100B",
        "1GiB,1073741824,1GiB",
        "1G,1073741824,1GiB",
        "10GB,10737418240,10GiB",
        "10 MB,10485760,10MiB",
        "10 MiB,10485760,10MiB",
        "10mib,10485760,10MiB",
        "32Mi,33554432,32MiB",
        "1.5TiB,1649267441664,1.5TiB",
        "1025 bytes,1025,1025B",
        "NONE,-1,none",
        "-1,-1,none"
    })
    void sizes(String text, long bytes, String written) {
        assertThat(Sizes.parse(text)).isEqualTo(bytes);
        assertThat(Sizes.format(bytes)).isEqualTo(written);
        assertThat(Sizes.parse(written)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1.000", "1,000", "-5", "MiB", "10 Mbit", "999999999999999TiB"})
    void invalidSizes(String text) {
        assertThatThrownBy(() -> Sizes.parse(text)).isInstanceOf(ValueException.class);
    }

    @Test
    void booleans() {
        assertThat(new String[] {"TRUE", "yes", "On", "1"}).allMatch(Booleans::parse);
        assertThat(new String[] {"False", "no", "OFF", "0"}).noneMatch(Booleans::parse);
        assertThatThrownBy(() -> Booleans.parse("maybe")).hasMessage("'maybe' is not true or false");
    }

    @ParameterizedTest
    @CsvSource({
        "2026-12-30T10:00:00Z,2026-12-30T10:00:00Z,false",
        "2026-12-30T10:00:00.5+08:00,2026-12-30T02:00:00.500Z,false",
        "2026-12-30 10:00 -0500,2026-12-30T15:00:00Z,false",
        "2026-12-30T10:00Z,2026-12-30T10:00:00Z,false",
        "2026-12-30T24:00:00Z,2026-12-31T00:00:00Z,false",
        "2026-12-30 10:00,2026-12-30T02:00:00Z,true",
        "2026-12-30,2026-12-29T16:00:00Z,true",
        "2026-12-30T01:00:00,2026-12-29T17:00:00Z,true",
        "2026-12-30#10:00:00:007,2026-12-30T02:00:00.007Z,true",
        "-1h,2026-12-30T11:00:00Z,false",
        "2 hours ago,2026-12-30T10:00:00Z,false",
        "+10m,2026-12-30T12:10:00Z,false",
        "now,2026-12-30T12:00:00Z,false",
        "1798600000000,2026-12-30T03:06:40Z,false",
        "@1798600000,2026-12-30T03:06:40Z,false"
    })
    void times(String text, Instant time, boolean local) {
        assertThat(Times.parse(text, SHANGHAI)).isEqualTo(time);
        assertThat(Times.isLocal(text)).isEqualTo(local);
        assertThat(Times.parse(Times.format(time, SHANGHAI.getZone()))).isEqualTo(time);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "47", "-3", "20261230", "1798600000", "01/02/2026", "2026-02-30", "2026-12-30-10", "--1"})
    void invalidTimes(String text) {
        assertThatThrownBy(() -> Times.parse(text, SHANGHAI)).hasMessageContaining("is not a time such as");
    }

    @Test
    void aLocalTimeAtADaylightSavingChangeNeedsAnOffset() {
        Clock berlin = SHANGHAI.withZone(ZoneId.of("Europe/Berlin"));
        assertThatThrownBy(() -> Times.parse("2026-10-25 02:30", berlin)).hasMessageContaining("occurs twice");
        assertThatThrownBy(() -> Times.parse("2026-03-29 02:30", berlin)).hasMessageContaining("does not occur");
    }
}
