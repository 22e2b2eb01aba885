package io.raftmq.chaos.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** Sources of {@code deploy/bench}, which no module builds, compiled against the tests' class path. */
record BenchBuild(Path classes) {
    static final String CLASS_PATH = System.getProperty("java.class.path");

    /** @param rooms directories below {@code deploy/bench/src}, or absolute ones */
    static BenchBuild of(Path classes, String... rooms) throws IOException {
        List<String> words = new ArrayList<>(List.of("-proc:none", "-d", classes.toString(), "-cp", CLASS_PATH));
        for (String room : rooms) {
            try (Stream<Path> sources =
                    Files.list(Script.DEPLOY.resolve("bench/src").resolve(room))) {
                sources.map(Path::toString).forEach(words::add);
            }
        }
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        int exitCode = ToolProvider.getSystemJavaCompiler().run(null, said, said, words.toArray(String[]::new));
        assertThat(exitCode).as("%s", said).isZero();
        return new BenchBuild(classes);
    }

    /** In a JVM of its own, which these programs end. */
    Script run(String... mainClassAndWords) throws IOException, InterruptedException {
        return Script.run(
                Map.of("CLASSPATH", classes + File.pathSeparator + CLASS_PATH),
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                Stream.concat(Stream.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"), Stream.of(mainClassAndWords))
                        .toArray(String[]::new));
    }
}
