package io.raftmq.broker.takeover;

import io.raftmq.broker.partition.PartitionMachine;
import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.partition.model.deadletter.DeadLetter;
import io.raftmq.broker.replica.runtime.Subscribers;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the readers of a group's dead letters that would miss one if it were resent now. Runs on the partition's loop. */
record LetterReaders(TakeoverService service, MetadataImage image, ConsumerGroup group, Topic topic) {
    /** Whether a resend to this group ever waits. */
    boolean matter() {
        return hasRocketMqRules() || service.mirrors(group, image);
    }

    /** Why these letters must stay for now, or null. */
    @Nullable
    String objection(PartitionMachine machine, List<DeadLetter> letters) {
        String name = group.name();
        long mirrored = machine.deadLetters().transferred(name);
        if (service.mirrors(group, image)
                && group.deadLetterTopics().contains(topic.name())
                && !topic.name().equals(SystemTopic.DEAD.of(name))
                && letters.stream()
                        .anyMatch(letter ->
                                letter.number() >= mirrored && !letter.note().equals(DeadLetter.NOTE_ADOPTED))) {
            return "the dead letters are still being copied to topic " + SystemTopic.DEAD.of(name)
                    + " for its readers; retry later";
        }
        if (!hasRocketMqRules()) {
            return null;
        }
        return Stream.concat(
                        service.readersOf(name).stream().map(reader -> DeadLetterNames.of(name, reader)),
                        machine.groups().names(DeadLetterNames.readersPrefix(name)).stream())
                .filter(Subscribers.of(image, topic.uid()))
                .filter(reader -> !machine.deadLetters().hasConsumed(reader, letters))
                .map(DeadLetterNames::readerOf)
                .filter(reader -> image.group(reader)
                        .filter(known -> known.mode() == GroupMode.SHARED)
                        .isPresent())
                .findFirst()
                .map(
                        reader -> "group " + reader + " consumes " + SystemTopic.DLQ.of(name)
                                + " and has not finished these dead letters, which a resend would take from it; let it catch up, or delete it")
                .orElse(null);
    }

    /** RocketMQ's dead letter queue is a topic, from which a resend removes nothing. */
    private boolean hasRocketMqRules() {
        return group.classic() || group.takenOver() || service.mayPop(group, image);
    }
}
