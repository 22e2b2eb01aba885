package io.raftmq.broker.admin;

import io.raftmq.meta.model.MetadataImage;
import io.raftmq.store.CorruptEntry;
import io.raftmq.store.raft.Scrubber;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** What {@code /health/ready} says of corruption that is not repaired. Each line begins with "corrupt". */
public final class CorruptionLines {
    private static final int MAX_ENTRIES = 20;

    private CorruptionLines() {}

    public static List<String> of(Scrubber scrubber, MetadataImage image) {
        List<String> lines = new ArrayList<>();
        Map<CorruptEntry, String> entries = scrubber.unrepairedEntries();
        entries.entrySet().stream()
                .limit(MAX_ENTRIES)
                .forEach(each -> lines.add(line(each.getKey(), each.getValue(), image)));
        if (entries.size() > MAX_ENTRIES) {
            lines.add("corrupt: " + (entries.size() - MAX_ENTRIES) + " more entries");
        }
        scrubber.corruptFiles().forEach(file -> lines.add("corrupt: " + file));
        return lines;
    }

    private static String line(CorruptEntry entry, String why, MetadataImage image) {
        String topic = image.topic(entry.group().topicUid())
                .map(known -> " of topic " + known.name())
                .orElse("");
        return "corrupt " + entry.group() + ": entry " + entry.index() + topic + " cannot be repaired: " + why;
    }
}
