package io.raftmq.meta.state;

import io.raftmq.client.wire.SystemTopic;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import io.raftmq.meta.record.FeatureLevel;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Maintains {@link Topic#formerOrigins()}. Copies can outlive their group and their original topic, whose grants must still protect them. */
final class FormerOrigins {
    /** The newest are kept. Part of the stored format. */
    private static final int MAX_NAMES = 2_000;

    private FormerOrigins() {}

    /** Replays a change of a group: the topics that it stops listing pass to its retry and dead-letter topics. */
    static void retain(ImageDraft draft, @Nullable ConsumerGroup before, List<String> stillListed) {
        if (before == null || draft.cluster().featureLevel() < FeatureLevel.FORMER_ORIGINS) {
            return;
        }
        Set<String> dropped = new LinkedHashSet<>(before.deadLetterTopics());
        stillListed.forEach(dropped::remove);
        dropped.removeIf(topic -> before.name().equals(SystemTopic.groupOf(topic)));
        for (SystemTopic kind : List.of(SystemTopic.RETRY, SystemTopic.DEAD)) {
            Topic copies = draft.topic(kind.of(before.name()));
            if (copies != null && !dropped.isEmpty()) {
                List<String> all = Stream.concat(copies.formerOrigins().stream(), dropped.stream())
                        .distinct()
                        .toList();
                draft.putTopic(copies.withFormerOrigins(all.subList(Math.max(0, all.size() - MAX_NAMES), all.size())));
            }
        }
    }

    /** A new dead-letter topic will get the copies that are still being retried. */
    static Topic inherited(ImageDraft draft, Topic created) {
        Topic retries = SystemTopic.DEAD.matches(created.name())
                ? draft.topic(SystemTopic.RETRY.of(SystemTopic.DEAD.group(created.name())))
                : null;
        return retries == null || !created.formerOrigins().isEmpty()
                ? created
                : created.withFormerOrigins(retries.formerOrigins());
    }

    /** Checks the names from a backup, and returns those that the cluster can store. */
    static List<String> restored(List<String> names, MetadataImage image) {
        Bounds.atMost("former origins", names.size(), MAX_NAMES);
        names.forEach(name -> Bounds.name("topic", name, image));
        return image.featureLevel() < FeatureLevel.FORMER_ORIGINS ? List.of() : names;
    }
}
