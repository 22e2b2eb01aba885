package io.raftmq.broker.tool.migrate;

import io.raftmq.client.wire.MessageRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** The {@link Position} of a partition of lite topics, which takes its share of every source queue. */
record LitePosition(Map<SourceQueue, Mark> marks, int epoch, long sequence, long offset, boolean uncertain) {
    private static final String FORMAT = "lite-1 ";

    /**
     * @param next the source offset below which the partition has its whole share of the queue
     * @param checksum the {@link Digest} of the message before it; 0 if unknown
     */
    record Mark(long next, int checksum) {
        /** The mark after each queue's last copy. */
        static Map<SourceQueue, Mark> after(List<MessageRecord> copies) {
            Map<SourceQueue, Mark> marks = new HashMap<>();
            for (int i = copies.size() - 1; i >= 0; i--) {
                MessageRecord copy = copies.get(i);
                marks.computeIfAbsent(
                        SourceMessage.queueOf(copy),
                        queue -> new Mark(SourceMessage.offsetOf(copy) + 1, Digest.of(copy)));
            }
            return marks;
        }

        Mark max(Mark other) {
            return other.next > next ? other : this;
        }
    }

    static boolean isCheckpoint(String text) {
        return text.startsWith(FORMAT);
    }

    static LitePosition parse(String text) {
        if (!isCheckpoint(text)) {
            return new LitePosition(Map.of(), 0, 0, 0, false);
        }
        List<String> lines = text.lines().toList();
        Map<SourceQueue, Mark> marks = new HashMap<>();
        for (String line : lines.subList(1, lines.size())) {
            String[] words = line.split(" ", 3);
            marks.put(
                    SourceQueue.parse(words[2]),
                    new Mark(Long.parseLong(words[0]), Integer.parseUnsignedInt(words[1], 16)));
        }
        String[] words = lines.get(0).split(" ", -1);
        return new LitePosition(
                marks,
                Integer.parseInt(words[1]),
                Long.parseLong(words[2]),
                Long.parseLong(words[3]),
                Boolean.parseBoolean(words[4]));
    }

    String text() {
        StringJoiner lines =
                new StringJoiner("\n").add(FORMAT + epoch + " " + sequence + " " + offset + " " + uncertain);
        marks.forEach(
                (queue, mark) -> lines.add(mark.next() + " " + Integer.toHexString(mark.checksum()) + " " + queue));
        return lines.toString();
    }

    /** -1 if no mirror has seen the queue. */
    long next(SourceQueue queue) {
        Mark mark = marks.get(queue);
        return mark == null ? -1 : mark.next();
    }

    LitePosition reaching(Map<SourceQueue, Mark> reached) {
        Map<SourceQueue, Mark> all = new HashMap<>(marks);
        reached.forEach((queue, mark) -> all.merge(queue, mark, Mark::max));
        return new LitePosition(all, epoch, sequence, offset, uncertain);
    }

    /** A copy says nothing about the other queues, so an uncertainty stays. */
    LitePosition afterCopies(List<MessageRecord> copies, int batchEpoch, long firstSequence, long end) {
        return new LitePosition(marks, batchEpoch, firstSequence + copies.size(), end, uncertain)
                .reaching(Mark.after(copies));
    }

    LitePosition afterDirect(long end) {
        return new LitePosition(marks, epoch, sequence, end, uncertain);
    }

    LitePosition afterTrim(long logStart) {
        return new LitePosition(marks, epoch, sequence, logStart, true);
    }

    /** Gives up on removed messages, if there were any. */
    LitePosition inEpoch(int higher) {
        return new LitePosition(marks, higher, 0, offset, false);
    }
}
