package io.raftmq.chaos.release;

import static org.assertj.core.api.Assertions.assertThat;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.filter.ClassFilter;
import japicmp.model.AccessModifier;
import japicmp.model.JApiChangeStatus;
import japicmp.model.JApiClass;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A program that was written against the last release still compiles and links, with the same Maven coordinates. */
final class PublicApiIT {
    /** @param modules the released artifact, and then the parts of it that hold public classes */
    @ParameterizedTest
    @CsvSource({
        "client, io.raftmq.client.[^.]+",
        "client/shaded, io.raftmq.client.[^.]+",
        "client/spring-boot-starter, io.raftmq.spring.[^.]+",
        "raft-store, io.raftmq.store.[^.]+",
        "broker-node broker-node/core, io.raftmq.broker.(BrokerNode|config.BrokerConfig)([$].*)?",
        "broker-node/embedded, io.raftmq.embedded.[^.]+"
    })
    void thePublicClassesAreCompatible(String modules, String classNames) throws Exception {
        List<Artifact> released = Artifact.allOf(ReleaseBuild.root(), modules);
        List<Artifact> current = Artifact.allOf(ReleaseBuild.CURRENT, modules);
        assertThat(current.get(0).coordinates()).isEqualTo(released.get(0).coordinates());

        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.getIgnoreMissingClasses().setIgnoreAllMissingClasses(true);
        options.getFilters().getIncludes().add((ClassFilter)
                type -> type.getName().matches(classNames));
        List<JApiClass> classes = new JarArchiveComparator(options).compare(jars(released), jars(current));
        assertThat(classes).isNotEmpty();

        classes.forEach(PublicApiIT::ignoreHarmlessChanges);
        List<JApiClass> broken = new ArrayList<>(classes);
        broken.removeIf(type -> type.isBinaryCompatible() && type.isSourceCompatible());
        assertThat(broken).withFailMessage(() -> report(broken)).isEmpty();
    }

    private static List<JApiCmpArchive> jars(List<Artifact> artifacts) {
        return artifacts.stream().map(Artifact::jar).toList();
    }

    /** japicmp objects to changed package-private constructors, and to new annotation elements that have a default. */
    private static void ignoreHarmlessChanges(JApiClass type) {
        type.getConstructors()
                .removeIf(constructor ->
                        constructor.getAccessModifier().getOldModifier().orElse(null)
                                == AccessModifier.PACKAGE_PROTECTED);
        type.getMethods()
                .removeIf(method -> method.getChangeStatus() == JApiChangeStatus.NEW
                        && method.getNewMethod().orElseThrow().getAttribute("AnnotationDefault") != null);
    }

    private static String report(List<JApiClass> classes) {
        Options options = Options.newDefault();
        options.setOutputOnlyModifications(true);
        return new StdoutOutputGenerator(options, new ArrayList<>(classes)).generate();
    }

    private record Artifact(String coordinates, JApiCmpArchive jar) {
        /** Up to 0.4.0, broker-node had no parts. */
        static List<Artifact> allOf(Path root, String modules) throws IOException {
            List<Artifact> artifacts = new ArrayList<>();
            for (String module : modules.split(" ", -1)) {
                if (artifacts.isEmpty() || Files.exists(root.resolve(module))) {
                    artifacts.add(of(root.resolve(module)));
                }
            }
            return artifacts;
        }

        static Artifact of(Path module) throws IOException {
            Properties pom = new Properties();
            try (InputStream in = Files.newInputStream(module.resolve("target/maven-archiver/pom.properties"))) {
                pom.load(in);
            }
            String name = pom.getProperty("artifactId");
            String version = pom.getProperty("version");
            Path jar = module.resolve("target/" + name + "-" + version + ".jar");
            return new Artifact(pom.getProperty("groupId") + ":" + name, new JApiCmpArchive(jar.toFile(), version));
        }
    }
}
