package io.raftmq.chaos.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The class archive of {@code deploy/class-cache}, for the processes that this JVM starts.
 *
 * @param classPath with which that of a process must begin
 */
public record ClassArchive(String file, String classPath) {
    private static volatile @Nullable ClassArchive current;

    static Optional<ClassArchive> current() {
        return Optional.ofNullable(current);
    }

    /**
     * Uses the archive from now on, and builds it if necessary. If that fails, the script says why and processes start without it.
     *
     * @param environment for the script, to name other jars than its own
     */
    public static void use(Map<String, String> environment) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                        BrokerCommand.deploy().resolve("class-cache").toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("RAFTMQ_NO_BUILD", "yes");
        builder.environment().putAll(environment);
        Process script = builder.start();
        List<String> lines = new String(script.getInputStream().readAllBytes(), UTF_8)
                .lines()
                .toList();
        if (script.onExit().join().exitValue() == 0) {
            current = new ClassArchive(lines.get(0), lines.get(1));
        }
    }
}
