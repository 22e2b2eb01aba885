package io.raftmq.client.wire;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SystemTopicTest {

    @ParameterizedTest
    @EnumSource(SystemTopic.class)
    void theLongestGroupHasAValidName(SystemTopic kind) {
        String group = "g".repeat(SystemTopic.MAX_NAME_CHARS);
        String name = kind.of(group);

        assertThat(SystemTopic.kindOf(name)).isEqualTo(kind);
        assertThat(SystemTopic.groupOf(name)).isEqualTo(group);
        assertThat(name).hasSize(SystemTopic.maxChars(name));
    }

    @Test
    void onlyDeadLettersAreNarrowedToATopic() {
        assertThat(SystemTopic.groupOf("%DLQ%billing/%RETRY%other")).isEqualTo("billing");
        assertThat(SystemTopic.topicOf("%DLQ%billing/%RETRY%other")).isEqualTo("%RETRY%other");
        assertThat(SystemTopic.groupOf("%RETRY%billing/orders")).isEqualTo("billing/orders");
        assertThat(SystemTopic.topicOf("orders/1")).isEqualTo("orders/1");
        assertThat(SystemTopic.groupOf("orders")).isNull();
    }
}
