package io.raftmq.rocketmq.ageing;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftmq.rocketmq.Broker;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Observes one node's process from outside. */
record NodeProbe(Broker broker, int id) {
    private static final double MIB = 1 << 20;

    static List<NodeProbe> all(Broker broker) {
        return IntStream.rangeClosed(1, broker.values("http").size())
                .mapToObj(id -> new NodeProbe(broker, id))
                .toList();
    }

    /** A line for each metric series. */
    List<String> series() throws IOException {
        var request = URI.create("http://" + broker.values("http").get(id - 1) + "/metrics")
                .toURL()
                .openConnection();
        request.setReadTimeout(120_000);
        try (var response = request.getInputStream()) {
            return new String(response.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .toList();
        }
    }

    /** Everything but the heap. */
    Map<Resource, Double> usage() throws IOException {
        List<String> series = series();
        return new EnumMap<>(Map.of(
                Resource.DIRECT,
                (value(series, "raftmq_net_direct_memory_bytes")
                                + value(series, "jvm_buffer_memory_used_bytes{id=\"direct\"}"))
                        / MIB,
                Resource.THREADS,
                value(series, "jvm_threads_live_threads"),
                Resource.DESCRIPTORS,
                value(series, "process_files_open_files"),
                Resource.DISK,
                bytes(broker.directory().resolve("n" + id).toFile()) / MIB,
                Resource.STATE,
                value(series, "raftmq_state_bytes") / MIB,
                Resource.SERIES,
                (double) series.size()));
    }

    /** Forces a full collection, and leaves a class histogram in the file. */
    double heapMib(Path histogram) throws IOException, InterruptedException {
        String pid =
                Files.readString(broker.directory().resolve("n" + id + ".pid")).strip();
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        new ProcessBuilder(jcmd, pid, "GC.class_histogram")
                .redirectErrorStream(true)
                .redirectOutput(histogram.toFile())
                .start()
                .waitFor();
        return value(Files.readAllLines(histogram), "Total") / MIB;
    }

    private double value(List<String> lines, String name) {
        String line = lines.stream()
                .filter(each -> each.startsWith(name + " "))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("node " + id + " reported no " + name));
        return Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1));
    }

    /** A file that is deleted meanwhile counts as empty. */
    private static long bytes(File file) {
        File[] children = file.listFiles();
        return file.length()
                + (children == null
                        ? 0
                        : Arrays.stream(children).mapToLong(NodeProbe::bytes).sum());
    }
}
