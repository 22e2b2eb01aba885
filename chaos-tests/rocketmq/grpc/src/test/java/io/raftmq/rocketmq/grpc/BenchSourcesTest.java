package io.raftmq.rocketmq.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No module builds {@code deploy/bench/src}. This one has most of the libraries for it, and its POM copies the others. */
@Tag("realtime")
class BenchSourcesTest {
    private static final Path DEPLOY = Path.of(System.getProperty("raftmq.deploy"));

    @Test
    void allBenchmarksCompile(@TempDir Path classes) throws IOException {
        List<String> classPath = new ArrayList<>(files(DEPLOY.resolve("target/lib"), ".jar"));
        classPath.addAll(files(DEPLOY.resolve("target/suite"), ".jar"));
        classPath.addAll(files(Path.of("target/bench-libraries"), ".jar"));
        classPath.add(System.getProperty("java.class.path"));
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-encoding", "UTF-8", "-d", classes.toString()));
        arguments.addAll(List.of("-cp", String.join(File.pathSeparator, classPath)));
        arguments.addAll(files(DEPLOY.resolve("bench/src"), ".java"));

        ByteArrayOutputStream output = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, output, output, arguments.toArray(String[]::new));

        assertThat(status).as("%s", output).isZero();
    }

    private static List<String> files(Path directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.map(Path::toString)
                    .filter(name -> name.endsWith(suffix))
                    .toList();
        }
    }
}
