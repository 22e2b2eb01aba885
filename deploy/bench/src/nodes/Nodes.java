package nodes;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Node processes, controlled through {@code deploy/cluster} and observed through /proc and their metrics. */
public final class Nodes {
    private final List<Integer> ids;
    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String script;
    private final Path directory;
    private final int basePort;

    /** One node's use of resources. The heap is what survives a full collection. */
    public record Footprint(double heapKib, double rssKib, double threads, double files) {}

    public Nodes(String script, Path directory, int basePort, int count) {
        this.ids = IntStream.rangeClosed(1, count).boxed().toList();
        this.script = script;
        this.directory = directory;
        this.basePort = basePort;
    }

    public List<Integer> ids() {
        return ids;
    }

    public String bootstrap() {
        return ids.stream().map(id -> "127.0.0.1:" + (basePort + id)).collect(Collectors.joining(","));
    }

    public void cluster(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(script, "--dir", directory.toString(), "--base-port", "" + basePort));
        command.addAll(List.of("--nodes", "" + ids.size()));
        command.addAll(List.of(arguments));
        run(command);
    }

    /** CPU seconds of all nodes since they started. */
    public double cpuSeconds() throws IOException {
        double seconds = 0;
        for (int id : ids) {
            seconds += ProcessHandle.of(pid(id)).orElseThrow().info().totalCpuDuration().orElseThrow().toMillis() / 1e3;
        }
        return seconds;
    }

    /** The value of a metric that has no labels. */
    public double metric(int id, String name) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (basePort + 20 + id) + "/metrics")).build();
        return Double.parseDouble(field(http.send(request, HttpResponse.BodyHandlers.ofString()).body(), name + " ", 1));
    }

    /** Pauses the node for a full collection, which may cause elections. */
    public Footprint footprint(int id) throws Exception {
        Path process = Path.of("/proc/" + pid(id));
        String status = Files.readString(process.resolve("status"));
        long files;
        try (Stream<Path> open = Files.list(process.resolve("fd"))) {
            files = open.count();
        }
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        String histogram = run(List.of(jcmd, "" + pid(id), "GC.class_histogram"));
        Files.writeString(directory.resolve("n" + id + ".histogram"), histogram);
        return new Footprint(
                Long.parseLong(field(histogram, "Total", 2)) / 1024.0,
                Long.parseLong(field(status, "VmRSS:", 1)),
                Long.parseLong(field(status, "Threads:", 1)),
                files);
    }

    private long pid(int id) throws IOException {
        return Long.parseLong(Files.readString(directory.resolve("n" + id + ".pid")).trim());
    }

    private static String field(String text, String linePrefix, int column) {
        return text.lines()
                .filter(line -> line.startsWith(linePrefix))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no line begins with " + linePrefix))
                .split("\\s+")[column];
    }

    private static String run(List<String> command) throws Exception {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IllegalStateException(String.join(" ", command) + " failed:\n" + output);
        }
        return output;
    }
}
