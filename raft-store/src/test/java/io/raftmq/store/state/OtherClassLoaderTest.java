package io.raftmq.store.state;

import static io.raftmq.store.state.StateStoreTest.NO_FAULTS;
import static io.raftmq.store.state.StateStoreTest.bytes;
import static io.raftmq.store.state.StateStoreTest.copy;
import static io.raftmq.store.state.StateStoreTest.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.GroupId;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** RocksDB is not on the system class path, as in Spring Boot's executable jars. */
class OtherClassLoaderTest {
    @Test
    void theLogIsSyncedBeforeEveryFlushAndNeverOnTheCallersThread(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        URL tests = Launcher.class.getProtectionDomain().getCodeSource().getLocation();
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        Path.of(tests.toURI()).toString(),
                        Launcher.class.getName(),
                        Application.class.getName(),
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        directory.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            int status = process.waitFor();
            assertThat(status).as(Files.readString(output)).isZero();
        } finally {
            process.destroyForcibly();
        }
        assertThat(Files.readString(output)).doesNotContain("Exception in thread");
    }

    static final class Launcher {
        static void main(String[] arguments) throws Exception {
            List<URL> path = new ArrayList<>();
            for (String entry : arguments[1].split(File.pathSeparator, -1)) {
                path.add(Path.of(entry).toUri().toURL());
            }
            new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())
                    .loadClass(arguments[0])
                    .getMethod("run", Path.class)
                    .invoke(null, Path.of(arguments[2]));
        }
    }

    public static final class Application {
        private static final GroupId GROUP = new GroupId(7, 3);

        private Application() {}

        public static void run(Path directory) {
            Path state = directory.resolve("state");
            Path crashed = directory.resolve("crashed");
            List<Thread> syncs = new CopyOnWriteArrayList<>();
            AtomicBoolean crashAtNextSync = new AtomicBoolean();
            Runnable sync = () -> {
                syncs.add(Thread.currentThread());
                if (crashAtNextSync.getAndSet(false)) {
                    try {
                        copy(state, crashed);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }
            };
            try (StateStore store = open(state, sync)) {
                put(store.group(GROUP), 1, 1, "a", "not synced");
                crashAtNextSync.set(true);
                store.flush();
                assertThat(crashAtNextSync).as("no sync in a flush").isFalse();

                syncs.clear();
                for (int i = 2; syncs.isEmpty(); i++) {
                    assertThat(i).as("no sync for 100 MB").isLessThan(100_000);
                    put(store.group(GROUP), i, 1, "key " + i, "v".repeat(1_000));
                }
            }
            try (StateStore store = open(crashed, () -> {})) {
                assertThat(store.group(GROUP).get(bytes("a"))).isNull();
            }
            try (StateStore store = open(state, sync)) {
                assertThat(store.group(GROUP).get(bytes("a"))).isEqualTo(bytes("not synced"));
            }
            assertThat(syncs).doesNotContain(Thread.currentThread());
        }

        private static StateStore open(Path directory, Runnable sync) {
            return StateStore.open(new StateOptions(directory, 1 << 20, 1 << 20), NO_FAULTS, sync);
        }
    }
}
