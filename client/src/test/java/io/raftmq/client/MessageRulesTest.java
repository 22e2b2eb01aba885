package io.raftmq.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.LiteTopics;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.TimerKeys;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The builder refuses what the brokers refuse. */
class MessageRulesTest {
    @Test
    void liteTopicNames() {
        Stream.concat(
                        IntStream.range(0, 256).mapToObj(Character::toString),
                        Stream.of(0, LiteTopics.MAX_NAME_CHARS, LiteTopics.MAX_NAME_CHARS + 1)
                                .map("a"::repeat))
                .forEach(name -> assertThat(refuses(() -> builder().liteTopic(name)))
                        .as(name)
                        .isEqualTo(LiteTopics.problem(name) != null));
        assertThat(builder().liteTopic("a").build().properties()).containsOnlyKeys(LiteTopics.PROPERTY);
    }

    @Test
    void timerKeys() {
        String longest = "é".repeat(TimerKeys.MAX_BYTES / 2);
        for (String key : List.of("", longest, longest + "x")) {
            for (String other : List.of("user", TimerKeys.STORED, MessageRecord.DEDUPE_KEY)) {
                for (String group : Arrays.asList(null, "group")) {
                    Map<String, String> properties = Map.of(TimerKeys.PROPERTY, key, other, "true");
                    Message.Builder message = builder().messageGroup(group);
                    properties.forEach(message::property);
                    assertThat(refuses(message::build)).isEqualTo(TimerKeys.problem(properties, false, group) != null);
                    message.delay(Duration.ofMinutes(1));
                    assertThat(refuses(message::build)).isEqualTo(TimerKeys.problem(properties, true, group) != null);
                }
            }
        }
        assertThat(refuses(builder().property(TimerKeys.CANCEL, "key")::build)).isTrue();
    }

    private static Message.Builder builder() {
        return Message.builder("topic").body("body");
    }

    private static boolean refuses(Runnable action) {
        try {
            action.run();
            return false;
        } catch (IllegalArgumentException refused) {
            return true;
        }
    }
}
