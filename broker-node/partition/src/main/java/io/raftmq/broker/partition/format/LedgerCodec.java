package io.raftmq.broker.partition.format;

import io.raftmq.broker.partition.model.ledger.Disposition;
import io.raftmq.broker.partition.model.ledger.Tally;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The bodies of {@link LedgerRecord}s. A tally is its disposition, its distance from the previous one, its length and its count. */
public final class LedgerCodec {
    private LedgerCodec() {}

    /** Writes the body, and returns the record's type. */
    static int write(LedgerRecord record, ByteSink to) {
        if (record instanceof LedgerRecord.Mark r) {
            write(r.tallies(), to.varint(r.group()));
            return RecordType.MARK;
        } else if (record instanceof LedgerRecord.Dismiss r) {
            RecordCodec.ranges(
                    r.ranges(), to.varint(r.group()).u8(r.disposition().code()));
            return RecordType.DISMISS;
        } else if (record instanceof LedgerRecord.TrimForSpace r) {
            RecordCodec.write(r.trim(), to);
            return RecordType.TRIM_FOR_SPACE;
        }
        return RecordType.START_LEDGERS;
    }

    public static void write(List<Tally> tallies, ByteSink to) {
        to.varint(tallies.size());
        long end = 0;
        for (Tally tally : tallies) {
            to.u8(tally.disposition().code())
                    .zigzag(tally.first() - end)
                    .zigzag(tally.end() - tally.first())
                    .varint(tally.count());
            end = tally.end();
        }
    }

    public static List<Tally> tallies(ByteSource from) {
        List<Tally> tallies = new ArrayList<>();
        long end = 0;
        for (int left = RecordCodec.number(from); left > 0; left--) {
            Disposition disposition = disposition(from);
            long first = end + from.zigzag();
            end = first + from.zigzag();
            tallies.add(new Tally(disposition, first, end, from.varint()));
        }
        return tallies;
    }

    static Disposition disposition(ByteSource from) {
        int code = from.u8();
        return Stream.of(Disposition.values())
                .filter(each -> each.code() == code)
                .findFirst()
                .orElseThrow(() -> new UnreadableEntryException("unknown disposition " + code));
    }
}
