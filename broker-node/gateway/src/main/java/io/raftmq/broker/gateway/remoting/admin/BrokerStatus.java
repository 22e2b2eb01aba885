package io.raftmq.broker.gateway.remoting.admin;

import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.client.wire.proto.TrafficFigures;
import io.raftmq.client.wire.proto.TrafficReport;
import io.raftmq.store.Durations;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A node's figures under the names of RocketMQ's broker status. The exporter discards a status that lacks any of them. */
final class BrokerStatus {
    /** RaftMQ has no such figures. */
    private static final List<String> ALWAYS_ZERO = List.of(
            "commitLogMinOffset",
            "commitLogMaxOffset",
            "dispatchBehindBytes",
            "dispatchMaxBuffer",
            "getMessageEntireTimeMax",
            "getMissTps",
            "pageCacheLockTimeMills",
            "remainTransientStoreBufferNumbs",
            "startAcceptSendRequestTimeStamp",
            "timerReadBehind",
            "timerOffsetBehind",
            "timerEnqueueTps",
            "timerDequeueTps");

    /** RocketMQ's latency classes, by their first millisecond. */
    private static final NavigableMap<Integer, String> CLASSES = new TreeMap<>(Map.ofEntries(
            Map.entry(0, "<=0ms"),
            Map.entry(1, "0~10ms"),
            Map.entry(10, "10~50ms"),
            Map.entry(50, "50~100ms"),
            Map.entry(100, "100~200ms"),
            Map.entry(200, "200~500ms"),
            Map.entry(500, "500ms~1s"),
            Map.entry(1_000, "1~2s"),
            Map.entry(2_000, "2~3s"),
            Map.entry(3_000, "3~4s"),
            Map.entry(4_000, "4~5s"),
            Map.entry(5_000, "5~10s"),
            Map.entry(10_000, "10s~")));

    private BrokerStatus() {}

    /** @param traffic the node's report, or an empty one */
    static Map<String, Object> of(TrafficReport node, TrafficReport traffic) {
        Map<String, Object> status = new TreeMap<>();
        long now = System.currentTimeMillis();
        Duration up = Duration.ofMillis(Math.max(0, now - node.getStartedMs()));
        status.put("brokerActive", true);
        status.put("brokerVersion", Command.VERSION);
        status.put("brokerVersionDesc", "V5_5_0");
        status.put("bootTimestamp", node.getStartedMs());
        status.put(
                "runtime",
                String.format(
                        Locale.ROOT,
                        "[ %d days, %d hours, %d minutes, %d seconds ]",
                        up.toDays(),
                        up.toHoursPart(),
                        up.toMinutesPart(),
                        up.toSecondsPart()));
        status.put("commitLogDiskRatio", node.getDiskUsedPercent() / 100.0);
        status.put("consumeQueueDiskRatio", node.getDiskUsedPercent() / 100.0);
        status.put(
                "commitLogDirCapacity",
                "Total : " + size(node.getDiskTotalBytes()) + ", Free : " + size(node.getDiskFreeBytes()) + ".");
        status.put("earliestMessageTimeStamp", node.getOldestStoreTimeMs() > 0 ? node.getOldestStoreTimeMs() : now);
        addTraffic(status, traffic);
        addLatencies(status, traffic);
        ALWAYS_ZERO.forEach(name -> status.put(name, 0));
        status.put("remainHowManyDataToFlush", "0 B");
        for (String pool : List.of("send", "pull", "query")) {
            for (String figure : List.of("Size", "Capacity", "HeadWaitTimeMills")) {
                status.put(pool + "ThreadPoolQueue" + figure, 0);
            }
        }
        return status;
    }

    private static void addTraffic(Map<String, Object> status, TrafficReport traffic) {
        long messages = traffic.getStored().getTotal();
        long bytes = traffic.getStoredBytes().getTotal();
        status.put("timerCongestNum", traffic.getPendingTimers());
        status.put("raftmqPartitionsLed", traffic.getPartitions());
        status.put("putMessageTimesTotal", messages);
        status.put("putMessageSizeTotal", bytes);
        status.put("putMessageAverageSize", messages == 0 ? 0 : bytes / messages);
        status.put("putTps", rates(traffic.getStored()));
        // RocketMQ 4 and 5 spell the first differently; the dashboard reads the last.
        for (String name : List.of("getTransferedTps", "getTransferredTps", "getFoundTps", "getTotalTps")) {
            status.put(name, rates(traffic.getConsumed()));
        }
        addTotals(status, "msgPutTotal", traffic.getStored());
        addTotals(status, "msgGetTotal", traffic.getConsumed());
    }

    /** RocketMQ lists rates over three periods. Tools take one or the mean, so the last minute's stands for all. */
    private static String rates(TrafficFigures figures) {
        return String.format(
                Locale.ROOT, "%1$.2f %1$.2f %1$.2f", figures.getMinute().getPerSecond());
    }

    private static void addTotals(Map<String, Object> status, String prefix, TrafficFigures figures) {
        status.put(prefix + "TodayNow", figures.getTotal());
        status.put(prefix + "TodayMorning", figures.getTotalAtMidnight());
        status.put(prefix + "YesterdayMorning", figures.getTotalAtPreviousMidnight());
    }

    /** The node's histogram has other bounds, so each of its buckets counts with its middle. */
    private static void addLatencies(Map<String, Object> status, TrafficReport traffic) {
        double[] bounds = Durations.bounds();
        Map<String, Long> counts = new LinkedHashMap<>();
        CLASSES.values().forEach(name -> counts.put(name, 0L));
        int longestMs = 0;
        for (int i = 0; i < traffic.getRecentSendsCount(); i++) {
            int middleMs = i == 0 ? 0 : (int) (bounds[i - 1] * 1_500);
            if (traffic.getRecentSends(i) > 0) {
                counts.merge(
                        Objects.requireNonNull(CLASSES.floorEntry(middleMs)).getValue(),
                        traffic.getRecentSends(i),
                        Long::sum);
                longestMs = middleMs;
            }
        }
        status.put("putMessageEntireTimeMax", longestMs);
        status.put(
                "putMessageDistributeTime",
                counts.entrySet().stream()
                        .map(each -> "[" + each.getKey() + "]:" + each.getValue())
                        .collect(Collectors.joining(" ")));
    }

    private static String size(long bytes) {
        return String.format(Locale.ROOT, "%.2f GiB", bytes / (double) (1 << 30));
    }
}
