package io.raftmq.chaos.deploy;

import io.raftmq.chaos.cluster.SharedClassArchive;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;

/** Lets the scripts run the tests' class path, without a package build. */
public final class ClassPathJar {
    private ClassPathJar() {}

    /** The scripts' environment: their own jars and class archive if those are up to date, or else a jar in this new directory. */
    public static Map<String, String> environment(Path lib) throws IOException {
        if (SharedClassArchive.isDeployBuilt()) {
            SharedClassArchive.make();
            return Map.of(
                    "RAFTMQ_NO_BUILD",
                    "1",
                    "RAFTMQ_CLASS_CACHE",
                    System.getenv().getOrDefault("RAFTMQ_CLASS_CACHE", ""));
        }
        return Map.of("RAFTMQ_NO_BUILD", "1", "RAFTMQ_CLASS_CACHE", "off", "RAFTMQ_LIB", in(lib).toString());
    }

    private static Path in(Path lib) throws IOException {
        Files.createDirectory(lib);
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes()
                .put(
                        Attributes.Name.CLASS_PATH,
                        Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                                .map(entry -> Path.of(entry).toUri().toString())
                                .collect(Collectors.joining(" ")));
        new JarOutputStream(Files.newOutputStream(lib.resolve("classes.jar")), manifest).close();
        return lib;
    }
}
