package io.raftmq.client.cli.backup;

import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.BackupTopic;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The topics into which the broker copies a classic group's failed messages, before the group commits past the originals. */
final class GroupTopics {
    private static final List<SystemTopic> KINDS = List.of(SystemTopic.RETRY, SystemTopic.DEAD);

    private GroupTopics() {}

    /** 0 for an ordinary topic, 1 for a retry topic, 2 for a dead letter topic: the order in which a message passes them. */
    static int rank(BackupTopic topic) {
        return IntStream.range(0, KINDS.size())
                        .filter(i -> KINDS.get(i).matches(topic.getName()))
                        .findFirst()
                        .orElse(-1)
                + 1;
    }

    static boolean includes(BackupTopic topic) {
        return rank(topic) > 0;
    }

    static Stream<String> of(String group) {
        return KINDS.stream().map(kind -> kind.of(group));
    }
}
