package io.raftmq.client.wire;

import io.raftmq.client.wire.proto.NodeReport;
import io.raftmq.client.wire.proto.RefusalInfo;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Joins the hidden refusals that several nodes report. */
public final class RefusalRows {
    private RefusalRows() {}

    /** One row for each kind, protocol, group and topic: lasting ones first, then the newest. */
    public static List<RefusalInfo> merged(Stream<RefusalInfo> rows) {
        Map<List<String>, RefusalInfo> sums = new LinkedHashMap<>();
        rows.forEach(row -> sums.merge(
                List.of(row.getKind(), row.getProtocol(), row.getGroup(), row.getTopic()), row, RefusalRows::sum));
        return sums.values().stream()
                .sorted(Comparator.comparing(RefusalInfo::getTemporary).thenComparingLong(RefusalInfo::getLastAgoMs))
                .toList();
    }

    public static List<RefusalInfo> of(Stream<NodeReport> reports) {
        return merged(reports.flatMap(report -> report.getRefusalsList().stream()));
    }

    /** The first rows, up to that size. */
    public static List<RefusalInfo> fitting(List<RefusalInfo> rows, int maxBytes) {
        int bytes = 0;
        for (int i = 0; i < rows.size(); i++) {
            bytes += rows.get(i).getSerializedSize();
            if (bytes > maxBytes) {
                return rows.subList(0, i);
            }
        }
        return rows;
    }

    private static RefusalInfo sum(RefusalInfo a, RefusalInfo b) {
        RefusalInfo latest = a.getLastAgoMs() <= b.getLastAgoMs() ? a : b;
        return latest.toBuilder()
                .setCount(a.getCount() + b.getCount())
                .setFirstAgoMs(Math.max(a.getFirstAgoMs(), b.getFirstAgoMs()))
                .build();
    }
}
