package io.raftmq.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.client.wire.Printable;
import java.time.Instant;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** What a later call could not use is refused where it is given, by name. */
class BuilderInputTest {

    private static void refused(String name, ThrowingCallable call) {
        assertThatThrownBy(call).hasMessageContaining(name + " must not be null");
    }

    @Test
    void aNullIsNamed() {
        refused("coupon", () -> Message.builder("t").property("coupon", null));
        refused("name", () -> Message.builder("t").property(null, "v"));
        refused("key", () -> Message.builder("t").key(null));
        refused("body", () -> Message.builder("t").body((byte[]) null));
        refused("body", () -> Message.builder("t").body((String) null));
        refused("topic", () -> Message.builder(null).build());
        refused("condition", () -> Filter.sql(null));
        refused(
                "startFrom",
                () -> PushConsumerOptions.builder("g")
                        .subscribe("t")
                        .startFrom(null)
                        .build());
        refused(
                "offsetReset",
                () -> PullConsumerOptions.builder().offsetReset(null).build());
        refused("compression", () -> ProducerOptions.builder().compression(null).build());
    }

    @Test
    void aNullDoesNotWidenASelectionToEverything() {
        refused("key", () -> DeadLetterFilter.all().withKey(null));
        refused("messageId", () -> DeadLetterFilter.all().withMessageId(null));
        refused("until", () -> DeadLetterFilter.all().withUntil(null));
        refused("key", () -> MessageQuery.byKey("t", null));
    }

    @Test
    void valuesThatBrokersCannotUseAreRefused() {
        StartFrom wrongUnit = StartFrom.time(Instant.ofEpochSecond(1_798_606_296_638L));
        assertThatThrownBy(() -> SimpleConsumerOptions.builder("g")
                        .subscribe("t")
                        .startFrom(wrongUnit)
                        .build())
                .hasMessageContaining("ofEpochMilli");
        assertThatThrownBy(() -> StreamConsumerOptions.builder("g")
                        .subscribe("t")
                        .broadcast("Zürich")
                        .build())
                .hasMessageContaining("ASCII");
    }

    @Test
    void messagesEscapeControlCharactersAsTheCommandLineDoes() {
        StringBuilder all = new StringBuilder();
        for (char c = 0; c < 0x2100; c++) {
            all.append(c);
        }
        assertThat(Escapes.line(all)).isEqualTo(Printable.line(all)).doesNotContainPattern("\\p{Cc}");
        assertThat(new RaftMqException(FailureCode.BAD_FILTER, false, false, "a\nb"))
                .hasMessage("BAD_FILTER: a\\nb");
        assertThatThrownBy(() -> Message.builder("a\nb").build()).hasMessageContaining("a\\nb");
    }
}
