package io.raftmq.store.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.Node;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.raftmq.store.raft.RaftStore;
import io.raftmq.store.transport.liveness.FirableTimers;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each case opens the store in a class loader of its own, whose class path is wrong in one way. */
class JraftHooksTest {
    private static final String NOTHING = "(nothing)";
    /** Protobuf's generated message classes; their outer classes hold the schema, and are listed. */
    private static final Pattern GENERATED = Pattern.compile("(Outter|Requests)\\$");

    @TempDir
    Path first;

    @Test
    void anIntactClassPathPasses() throws Throwable {
        // Past the checks, it stumbles over the arguments that this test leaves out.
        assertThatThrownBy(() -> openStore(NOTHING)).isInstanceOf(NullPointerException.class);
    }

    @Test
    void anotherDisruptorFirstOnTheClassPath() throws IOException {
        compile("Disruptor", "package com.lmax.disruptor.dsl; public class Disruptor<T> {}");

        refused(NOTHING, "\"Disruptor replacement\"", first.toString(), "Remove com.lmax:disruptor");
    }

    @Test
    void aJraftClassFromElsewhere() throws IOException {
        compile("BallotBox", "package com.alipay.sofa.jraft.core; public class BallotBox {}");

        refused(NOTHING, "\"JRaft's classes\"", first.toString(), "BallotBox.class differs");
    }

    @Test
    void theTimerFactorysServiceFileIsLost() {
        refused("RaftTimerFactory", "\"timer factory\"", "DefaultRaftTimerFactory", "META-INF/services");
    }

    @Test
    void theRpcFactorysServiceFileIsLost() {
        refused("RaftRpcFactory", "\"RPC factory\"", "META-INF/services");
    }

    @Test
    void aGroupWhoseTimersCannotBeFoundDoesNotStart() {
        assertThatThrownBy(() -> FirableTimers.require("<g9-9/127.0.0.1:1>")).hasMessageContaining("\"timer lookup\"");
    }

    @Test
    void everyClassThatKeepsAFieldOfJraftIsChecked() {
        List<String> users = new ClassFileImporter()
                        .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                        .importPackages("io.raftmq.store")
                        .stream()
                        .filter(type -> type.getFields().stream()
                                .anyMatch(field -> field.getRawType().isEquivalentTo(Field.class)))
                        .map(JavaClass::getName)
                        .toList();

        assertThat(JraftHooks.FIELD_USERS).containsExactlyInAnyOrderElementsOf(users);
    }

    @Test
    void theListCoversTheWholeJar() throws Exception {
        StringBuilder list = new StringBuilder();
        File file = new File(
                Node.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        try (JarFile jar = new JarFile(file)) {
            for (String name : jar.stream().map(JarEntry::getName).sorted().toList()) {
                if (name.startsWith(JraftClasses.PACKAGE)
                        && name.endsWith(".class")
                        && !GENERATED.matcher(name).find()) {
                    byte[] bytes = jar.getInputStream(jar.getEntry(name)).readAllBytes();
                    list.append(JraftClasses.checksum(bytes))
                            .append(' ')
                            .append(name.substring(JraftClasses.PACKAGE.length()))
                            .append('\n');
                }
            }
        }
        Path actual =
                Files.writeString(Files.createDirectories(Path.of("target")).resolve(JraftClasses.LIST), list);

        assertThat(actual)
                .as(
                        "after an upgrade of JRaft, review docs/internals/jraft-hooks.md and copy %s to the resources",
                        actual)
                .hasContent(JraftClasses.expected());
    }

    private void refused(String lostService, String... message) {
        assertThatThrownBy(() -> openStore(lostService))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll(message);
    }

    private void compile(String name, String source) throws IOException {
        Path file = Files.writeString(first.resolve(name + ".java"), source);
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-cp",
                                first.toString(),
                                "-d",
                                first.toString(),
                                file.toString()))
                .isZero();
    }

    /** @param lostService of this service only JRaft's own provider file is left, as in a jar that was merged carelessly */
    private void openStore(String lostService) throws Throwable {
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader loader = new URLClassLoader(classPath(), ClassLoader.getPlatformClassLoader()) {
            @Override
            public Enumeration<URL> findResources(String name) throws IOException {
                List<URL> found = Collections.list(super.findResources(name));
                found.removeIf(
                        url -> name.endsWith(lostService) && !url.getPath().contains("jraft-core"));
                return Collections.enumeration(found);
            }
        }) {
            Thread.currentThread().setContextClassLoader(loader);
            Method open = Arrays.stream(
                            loader.loadClass(RaftStore.class.getName()).getMethods())
                    .filter(method -> method.getName().equals("open"))
                    .findFirst()
                    .orElseThrow();
            open.invoke(null, new Object[open.getParameterCount()]);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    private URL[] classPath() throws IOException {
        List<URL> urls = new ArrayList<>(List.of(first.toUri().toURL()));
        String own = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        for (String entry : own.split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        return urls.toArray(URL[]::new);
    }
}
