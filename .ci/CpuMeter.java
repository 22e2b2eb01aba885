import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Samples the CPU time and the node JVMs of each CI step, and attributes them to the test classes that its log shows as running.
 * Once LOGS/all.done exists it prints both tables, and exits with 1 if a step started more nodes than LOGS/STEP.nodes allows.
 * Usage: {@code java .ci/CpuMeter.java LOGS CONTROL_GROUP}, where each step has a child of that control group.
 */
public final class CpuMeter {
    private static final long SAMPLE_MILLIS = 500;
    private static final int CLASSES_SHOWN = 40;
    private static final Pattern CLASS_EVENT = Pattern.compile("(?m)^\\[\\w+] (Running|Tests run: .* in) io\\.raftmq\\.(\\S+)$");
    private static final Pattern NODE = Pattern.compile("io\\.raftmq\\.broker\\.Main (server|standalone) (?!.*--check-config)");

    private static final class Cost {
        double seconds;
        double nodes;
    }

    private final Path logs;
    private final Map<String, Step> steps = new TreeMap<>();
    private final Map<String, Cost> classes = new HashMap<>();

    private CpuMeter(Path logs) {
        this.logs = logs;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        CpuMeter meter = new CpuMeter(Path.of(arguments[0]));
        for (boolean last = false; !last; Thread.sleep(SAMPLE_MILLIS)) {
            last = Files.exists(meter.logs.resolve("all.done"));
            File[] groups = new File(arguments[1]).listFiles(File::isDirectory);
            for (File group : groups == null ? new File[0] : groups) {
                meter.steps.computeIfAbsent(group.getName(), name -> meter.new Step(name, group.toPath())).sample();
            }
        }
        System.exit(meter.print() ? 0 : 1);
    }

    private boolean print() throws IOException {
        if (steps.isEmpty()) {
            System.out.println("CPU time and node starts were not measured: that needs a writable control group of version 2.");
            return true;
        }
        List<String> byClass = classes.entrySet().stream()
                .sorted(Comparator.comparingDouble(entry -> -entry.getValue().seconds))
                .map(entry -> "%6.0f %5.0f  %s".formatted(entry.getValue().seconds, entry.getValue().nodes, entry.getKey()))
                .toList();
        System.out.println("=== CPU seconds and node JVMs by class; all are in " + Files.write(logs.resolve("classes"), byClass));
        byClass.stream().limit(CLASSES_SHOWN).forEach(System.out::println);

        System.out.println("=== CPU minutes and node JVMs by step");
        boolean passed = true;
        for (Step step : steps.values()) {
            Path limit = logs.resolve(step.name + ".nodes");
            boolean allowed = !Files.exists(limit) || step.nodes.size() <= Integer.parseInt(Files.readString(limit).strip());
            String verdict = allowed ? "" : "  FAILED: more node JVMs than .ci/jobs allows";
            System.out.printf("%6.1f %5d  %s%s%n", step.seconds / 60, step.nodes.size(), step.name, verdict);
            passed &= allowed;
        }
        System.out.printf(
                "%6.1f %5d  total%n",
                steps.values().stream().mapToDouble(step -> step.seconds / 60).sum(),
                steps.values().stream().mapToInt(step -> step.nodes.size()).sum());
        return passed;
    }

    private final class Step {
        private final String name;
        private final Path group;
        private final Set<String> nodes = new HashSet<>();
        private final Set<String> running = new HashSet<>();
        private double seconds;
        private long logPosition;

        Step(String name, Path group) {
            this.name = name;
            this.group = group;
        }

        void sample() throws IOException {
            String usage = Files.readAllLines(group.resolve("cpu.stat")).get(0);
            double total = Long.parseLong(usage.substring("usage_usec ".length())) / 1e6;
            if (total == seconds) {
                return;
            }
            int known = nodes.size();
            for (String pid : Files.readAllLines(group.resolve("cgroup.procs"))) {
                if (!nodes.contains(pid) && isNode(pid)) {
                    nodes.add(pid);
                }
            }
            Set<String> active = activeClasses();
            for (String type : active) {
                Cost cost = classes.computeIfAbsent(name + " " + type, key -> new Cost());
                cost.seconds += (total - seconds) / active.size();
                cost.nodes += (double) (nodes.size() - known) / active.size();
            }
            seconds = total;
        }

        /** The classes that ran at any time since the last sample. */
        private Set<String> activeClasses() throws IOException {
            Set<String> active = new HashSet<>(running);
            for (Matcher event = CLASS_EVENT.matcher(newLogLines()); event.find(); ) {
                if (event.group(1).equals("Running")) {
                    running.add(event.group(2));
                    active.add(event.group(2));
                } else {
                    running.remove(event.group(2));
                }
            }
            return active.isEmpty() ? Set.of("(outside test classes)") : active;
        }

        private String newLogLines() throws IOException {
            try (RandomAccessFile log = new RandomAccessFile(logs.resolve(name + ".log").toFile(), "r")) {
                byte[] bytes = new byte[(int) (log.length() - logPosition)];
                log.seek(logPosition);
                log.readFully(bytes);
                String text = new String(bytes, StandardCharsets.ISO_8859_1);
                int complete = text.lastIndexOf('\n') + 1;
                logPosition += complete;
                return text.substring(0, complete);
            }
        }
    }

    private static boolean isNode(String pid) {
        try {
            Path process = Path.of("/proc", pid);
            return Files.readSymbolicLink(process.resolve("exe")).endsWith("java")
                    && NODE.matcher(Files.readString(process.resolve("cmdline")).replace('\0', ' ')).find();
        } catch (IOException exited) {
            return false;
        }
    }
}
