package io.raftmq.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftmq.chaos.cluster.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The release archive, unpacked into a path with spaces inside somebody's Maven project. */
class ArchiveIT {
    private static final String VERSION = System.getProperty("raftmq.version");
    private static final Path ARCHIVE =
            Path.of("target", "raftmq-" + VERSION + ".tar.gz").toAbsolutePath();

    @TempDir
    static Path work;

    private static Path home;

    @BeforeAll
    static void unpack() throws Exception {
        home = Files.createDirectories(work.resolve("my apps/raft mq"));
        run("tar", "-xzf", ARCHIVE.toString(), "--strip-components=1", "-C", home.toString());
        Files.writeString(home.resolve("pom.xml"), "<project/>");
    }

    @Test
    void theChecksumMatches() throws Exception {
        byte[] digest = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(ARCHIVE));
        assertThat(Files.readString(Path.of(ARCHIVE + ".sha256")).strip())
                .isEqualTo(HexFormat.of().formatHex(digest) + "  " + ARCHIVE.getFileName());
    }

    @Test
    void nativeCodeIsOnlyForSupportedPlatforms() throws IOException {
        for (String library : List.of("rocksdbjni-", "lz4-java-")) {
            assertThat(nativeCode(library)).as(library).hasSize(4);
        }
        assertThat(nativeCode("netty-transport-native-epoll-")).hasSize(2);
        assertThat(nativeCode("zstd-jni-"))
                .as("also for the client commands on Windows")
                .hasSize(6);
        assertThat(home.resolve("bin/raftmq.cmd")).isRegularFile();
        assertThat(nativeCode(""))
                .noneMatch(Pattern.compile("musl|riscv|s390|ppc|bsd|quic|^(?!.*zstd).*\\.dll")
                        .asPredicate());
    }

    @Test
    void theSbomDescribesExactlyTheJarsOfTheArchive() throws Exception {
        JsonNode components = new ObjectMapper()
                .readTree(home.resolve("sbom.cdx.json").toFile())
                .path("components");
        List<String> shipped = new ArrayList<>();
        try (Stream<Path> files = Files.walk(home.resolve("lib"))) {
            for (Path jar : files.filter(Files::isRegularFile).toList()) {
                shipped.add(jar.getFileName() + " "
                        + HexFormat.of()
                                .formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(jar))));
            }
        }
        assertThat(components
                        .valueStream()
                        .map(jar -> jar.path("bom-ref").asText() + " "
                                + jar.at("/hashes/0/content").asText()))
                .containsExactlyInAnyOrderElementsOf(shipped);
        assertThat(components.findValuesAsText("purl"))
                .doesNotHaveDuplicates()
                .anyMatch(purl -> purl.startsWith("pkg:maven/io.netty/netty-all@"))
                .noneMatch(purl -> purl.contains("mqtt"));
    }

    /** .ci/check-distribution builds an application against it. */
    @Test
    void theMavenRepositoryHasTheLibrariesForApplications() {
        assertThat(List.of("client", "raftmq-client", "raftmq-spring-boot-starter", "raftmq-embedded"))
                .allSatisfy(artifact -> assertThat(List.of(".jar", ".jar.sha1", ".pom", ".pom.sha1"))
                        .map(suffix -> inRepository(artifact, suffix))
                        .allMatch(Files::isRegularFile));
        assertThat(inRepository("raftmq", ".pom")).isRegularFile();
        assertThat(inRepository("raftmq-client", ".pom"))
                .as("without the libraries that are inside the jar")
                .content()
                .doesNotContain("<artifactId>netty-handler");
    }

    @Test
    void everyLibraryHasALicense() throws IOException {
        String list = Files.readString(home.resolve("licenses/THIRD-PARTY.txt"));
        assertThat(jars())
                .map(jar -> jar.getFileName().toString())
                .filteredOn(name -> !name.endsWith(VERSION + ".jar"))
                .isNotEmpty()
                .allMatch(name -> list.contains(name + "\n    "));
        assertThat(home.resolve("licenses/bundled"))
                .isDirectoryRecursivelyContaining("glob:**/commons-io-*/NOTICE.txt");
        assertThat(list).contains("; see grpc-NOTICE.txt");
        assertThat(home.resolve("licenses/grpc-NOTICE.txt")).content().contains("The gRPC Authors");
    }

    @Test
    void theContainerFilesAndTheUnitNameFilesOfTheArchive() throws IOException {
        for (String line : Files.readAllLines(home.resolve("container/Dockerfile"))) {
            if (line.startsWith("COPY ")) {
                List<String> words = List.of(line.split(" "));
                assertThat(words.subList(1, words.size() - 1)).allMatch(source -> Files.exists(home.resolve(source)));
            }
        }
        assertThat(home.resolve("container/compose.yaml"))
                .content()
                .contains("context: ..\n", "dockerfile: container/Dockerfile\n");
        assertThat(home.resolve("container/entrypoint")).isExecutable();
        assertThat(home.resolve("systemd/raftmq.service")).content().contains("ExecStart=/opt/raftmq/bin/raftmq ");
        assertThat(List.of("conf/node.properties", "monitoring/alerts.yml", "docs/operations/deploy.md", "LICENSE"))
                .allMatch(file -> Files.exists(home.resolve(file)));
    }

    @Test
    void everyLinkInTheDocumentsLeadsToAFileOfTheArchive() throws IOException {
        Pattern link = Pattern.compile("]\\(([^)#:\\s]+)[#)]");
        List<Path> targets = new ArrayList<>();
        try (Stream<Path> files = Files.walk(home)) {
            for (Path page : files.filter(
                            file -> file.toString().endsWith(".md") && !file.startsWith(home.resolve("licenses")))
                    .toList()) {
                link.matcher(Files.readString(page))
                        .results()
                        .forEach(found ->
                                targets.add(page.resolveSibling(found.group(1)).normalize()));
            }
        }
        assertThat(targets)
                .isNotEmpty()
                .filteredOn(target -> !target.startsWith(home) || !Files.exists(target))
                .isEmpty();
    }

    /** Alerts and messages name pages by their paths in the checkout, where ManualTest checks them and their anchors. */
    @Test
    void everyPageHasTheSamePathAsInTheCheckout() throws IOException {
        Path manual = Path.of("../docs");
        try (Stream<Path> files = Files.walk(manual)) {
            assertThat(files.filter(file -> file.toString().endsWith(".md")).map(manual::relativize))
                    .isNotEmpty()
                    .allMatch(page -> Files.isRegularFile(home.resolve("docs").resolve(page)));
        }
    }

    @Test
    void theChartHasThisVersionAndItsOwnCopyOfTheAlerts() {
        Path chart = home.resolve("helm/raftmq");
        assertThat(chart.resolve("Chart.yaml"))
                .content()
                .contains("\nversion: " + VERSION + "\n", "\nappVersion: \"" + VERSION + "\"\n");
        Path alerts = chart.resolve("files/alerts.yml");
        assertThat(Files.isSymbolicLink(alerts)).isFalse();
        assertThat(alerts)
                .as("copy deploy/monitoring/alerts.yml into the chart")
                .hasSameTextualContentAs(home.resolve("monitoring/alerts.yml"));
    }

    @Test
    void aNodeRunsAndShowsItsVersionEverywhere() throws Exception {
        String printed = run(script("raftmq"), "standalone", "--version");
        assertThat(printed).matches("raftmq " + Pattern.quote(VERSION) + "(\\+[0-9a-f]{12,})?\n");
        String version = printed.strip().substring("raftmq ".length());
        int port = FreePorts.base() + 1;
        Path log = work.resolve("standalone.log");
        Process node = command(script("raftmq"), "standalone", "--dir", "my data", "--port", "" + port)
                .redirectOutput(log.toFile())
                .start();
        try {
            while (!Files.readString(log).contains("RaftMQ is ready")) {
                assertThat(node.waitFor(50, TimeUnit.MILLISECONDS))
                        .as(Files.readString(log))
                        .isFalse();
            }
            assertThat(run(script("raftmq"), "-b", "127.0.0.1:" + port, "cluster", "describe"))
                    .contains(version)
                    .doesNotContain("WARNING");
            assertThat(get(port + 2, "/status")).contains("\"version\":\"" + version + "\"");
            assertThat(get(port + 2, "/metrics")).containsPattern("raftmq_build_info\\{.*version=\"" + VERSION);
            assertThat(log).content().contains("RaftMQ " + version).doesNotContain("WARNING");
        } finally {
            node.destroyForcibly().waitFor();
        }
    }

    @Test
    void theQuickstartRunsACluster() throws Exception {
        Path file = Files.writeString(work.resolve("my lines.txt"), "a line\n".repeat(40));
        assertThat(run(script("quickstart"), "--file", file.toString()))
                .contains("sent=40 acked=40 received=40 lost=0 duplicated=0 misordered=0")
                .doesNotContain("WARNING", "Building");
    }

    private static Path inRepository(String artifact, String suffix) {
        return home.resolve(Path.of("maven/io/raftmq", artifact, VERSION, artifact + "-" + VERSION + suffix));
    }

    private static List<Path> jars() throws IOException {
        try (Stream<Path> files = Files.list(home.resolve("lib"))) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    private static List<String> nativeCode(String jarPrefix) throws IOException {
        List<String> names = new ArrayList<>();
        for (Path jar : jars()) {
            if (jar.getFileName().toString().startsWith(jarPrefix)) {
                try (ZipFile zip = new ZipFile(jar.toFile())) {
                    zip.stream()
                            .map(ZipEntry::getName)
                            .filter(name -> name.matches(".*\\.(so|dylib|jnilib|dll|a)"))
                            .forEach(names::add);
                }
            }
        }
        return names;
    }

    private static String get(int port, String path) throws IOException {
        try (InputStream in = URI.create("http://127.0.0.1:" + port + path)
                .toURL()
                .openConnection(Proxy.NO_PROXY)
                .getInputStream()) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    private static String script(String name) {
        return home.resolve("bin").resolve(name).toString();
    }

    private static ProcessBuilder command(String... words) {
        ProcessBuilder builder =
                new ProcessBuilder(words).directory(work.toFile()).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("RAFTMQ_") && !name.startsWith("RAFTMQ_DISK_"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("RAFTMQ_CLASS_CACHE", "off");
        return builder;
    }

    private static String run(String... words) throws Exception {
        Process process = command(words).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
