package io.raftmq.example.plain;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.RaftMqClient;
import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.w3c.dom.NodeList;

/** What an application gets with raftmq-client. */
class ClientJarTest {
    private static final List<File> CLASS_PATH = Stream.of(
                    System.getProperty("java.class.path").split(File.pathSeparator))
            .map(File::new)
            .toList();
    private static final File JAR = CLASS_PATH.stream()
            .filter(file -> file.getName().startsWith("raftmq-client-"))
            .findFirst()
            .orElseThrow();

    @Test
    void itIsUnderTenMegabytes() {
        assertThat(JAR.length()).isLessThan(10_000_000);
    }

    @Test
    void itHoldsOnlyItsOwnPackagesAndNoCommandLine() throws IOException {
        assertThat(entries(JAR))
                .allMatch(name -> name.matches("(io/raftmq/(client|shaded)|META-INF)/.*"))
                .noneMatch(name -> name.matches(
                        ".*/(cli|objectstore)/.*|io/raftmq/client/wire/.*|META-INF/native/libnetty.*|.*module-info.*"))
                .contains("META-INF/LICENSE", "META-INF/NOTICE", "META-INF/LICENSE-protobuf");
        assertThat(entries(JAR))
                .filteredOn(name -> name.startsWith("META-INF/services/"))
                .containsExactly("META-INF/services/io.raftmq.client.ClientProvider");
    }

    @Test
    void everyClassThatTheClientCanReachIsThere() throws IOException {
        Pattern reference = Pattern.compile(
                "(io/raftmq|io/netty|com/google/protobuf|picocli|com/fasterxml|org/HdrHistogram)/[\\w/$]+");
        Deque<String> pending = entries(JAR).stream()
                .filter(name ->
                        name.matches("io/raftmq/(client|shaded/wire)/.*\\.class") && !name.contains("package-info"))
                .collect(Collectors.toCollection(ArrayDeque::new));
        Set<String> seen = new HashSet<>(pending);
        List<String> missing = new ArrayList<>();
        try (JarFile jar = new JarFile(JAR)) {
            while (!pending.isEmpty()) {
                String name = pending.remove();
                JarEntry entry = jar.getJarEntry(name);
                if (entry == null) {
                    missing.add(name);
                    continue;
                }
                reference
                        .matcher(new String(jar.getInputStream(entry).readAllBytes(), StandardCharsets.ISO_8859_1))
                        .results()
                        .map(match -> match.group() + ".class")
                        .filter(seen::add)
                        .forEach(pending::add);
            }
        }
        // Netty uses its OpenSSL binding only if that is installed, and FilterSyntax supplies only inlined constants.
        assertThat(missing).allMatch(name -> name.contains("/tcnative/") || name.endsWith("/FilterSyntax.class"));
    }

    @Test
    void itIsANamedModuleWithAVersion() {
        assertThat(ModuleFinder.of(JAR.toPath()).find("io.raftmq.client")).isPresent();
        assertThat(RaftMqClient.class.getPackage().getImplementationVersion())
                .isEqualTo(System.getProperty("raftmq.version"));
    }

    @Test
    @EnabledOnOs(
            value = OS.LINUX,
            architectures = {"amd64", "aarch64"})
    void theRelocatedNativeTransportLoads() throws ReflectiveOperationException {
        Class<?> epoll = Class.forName("io.raftmq.shaded.io.netty.channel.epoll.Epoll");
        assertThat(epoll.getMethod("unavailabilityCause").invoke(null)).isNull();
    }

    @Test
    void itBringsNoUnshadedLibrary() {
        assertThat(CLASS_PATH)
                .extracting(File::getName)
                .noneMatch(name -> name.matches("(client|netty|picocli|jackson|HdrHistogram|protobuf-java-4).*"));
    }

    @Test
    void itsPublishedPomRequiresOnlySlf4jAndLz4() throws Exception {
        File pom = new File("../../../client/shaded/dependency-reduced-pom.xml");
        String required = "/project/dependencies/dependency[not(optional='true')]/artifactId";
        NodeList names = (NodeList) XPathFactory.newInstance()
                .newXPath()
                .evaluate(
                        required,
                        DocumentBuilderFactory.newInstance()
                                .newDocumentBuilder()
                                .parse(pom),
                        XPathConstants.NODESET);
        assertThat(IntStream.range(0, names.getLength())
                        .mapToObj(i -> names.item(i).getTextContent()))
                .containsExactlyInAnyOrder("slf4j-api", "lz4-java");
    }

    @Test
    void itHasSourcesAndJavadoc() throws IOException {
        assertThat(entries(attached("sources")))
                .contains("io/raftmq/client/Producer.java")
                .noneMatch(name -> name.contains("/cli/"));
        assertThat(entries(attached("javadoc")))
                .contains("io/raftmq/client/Producer.html")
                .noneMatch(name -> name.contains("/wire/"));
    }

    private static File attached(String classifier) {
        return new File(JAR.getPath().replaceFirst("\\.jar$", "-" + classifier + ".jar"));
    }

    private static List<String> entries(File file) throws IOException {
        try (JarFile jar = new JarFile(file)) {
            return jar.stream()
                    .filter(entry -> !entry.isDirectory())
                    .map(JarEntry::getName)
                    .toList();
        }
    }
}
