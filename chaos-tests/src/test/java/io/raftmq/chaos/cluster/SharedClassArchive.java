package io.raftmq.chaos.cluster;

import io.raftmq.broker.Main;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Lets the processes of all test classes start from one {@link ClassArchive}. */
public final class SharedClassArchive implements BeforeAllCallback {
    private static boolean prepared;

    /** Whether the jars in {@code deploy/target} are up to date. A build collects them only after this module's tests. */
    public static boolean isDeployBuilt() throws IOException {
        Process check = new ProcessBuilder("bash", "-c", ". lib/common.sh && is_built")
                .directory(BrokerCommand.deploy().toFile())
                .start();
        return check.onExit().join().exitValue() == 0;
    }

    public static synchronized void make() throws IOException {
        if (prepared) {
            return;
        }
        prepared = true;
        if (isDeployBuilt()) {
            ClassArchive.use(Map.of());
        } else if (isInJar(Main.class) && isInJar(ClassArchive.class)) {
            String lib = linkOwnJars().toString();
            ClassArchive.use(Map.of("RAFTMQ_LIB", lib, "RAFTMQ_SUITE", lib));
        }
    }

    private static boolean isInJar(Class<?> type) {
        return type.getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .getPath()
                .endsWith(".jar");
    }

    private static Path linkOwnJars() throws IOException {
        Path lib = Path.of("target", "node-lib").toAbsolutePath();
        FileTree.delete(lib);
        Files.createDirectories(lib);
        int position = 1_000; // the script sorts by name
        for (String entry : BrokerCommand.classPath().split(File.pathSeparator, -1)) {
            if (entry.endsWith(".jar")) {
                Path jar = Path.of(entry).toAbsolutePath();
                Files.createSymbolicLink(lib.resolve(position++ + "-" + jar.getFileName()), jar);
            }
        }
        return lib;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        make();
    }
}
