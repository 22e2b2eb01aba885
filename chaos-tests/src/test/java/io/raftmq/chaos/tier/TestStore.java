package io.raftmq.chaos.tier;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftmq.client.objectstore.DirectoryStore;
import io.raftmq.client.objectstore.ObjectStore;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/** The tier's store in a test: SeaweedFS, or a directory if it is not installed or {@code -Dtier.directory=true} is given. */
public abstract class TestStore implements Closeable {
    private static final String ROOT = "tier/";

    /** @param basePort the 14 ports after it must be free */
    public static TestStore start(Path dir, int basePort) throws IOException {
        return Seaweed.isInstalled() && !Boolean.getBoolean("tier.directory")
                ? new S3(dir, basePort)
                : new Directory(dir);
    }

    public static TestStore directory(Path dir) throws IOException {
        return new Directory(dir);
    }

    /** The node settings, as KEY=VALUE. */
    public abstract List<String> settings();

    /** Requests fail at once. */
    public abstract void fail() throws IOException;

    /** Requests get no response. Those to a directory fail instead. */
    public abstract void hang() throws IOException;

    /**
     * Keeps uploads from being committed, which a directory cannot do.
     *
     * @return gives the keys of the objects that were uploaded since
     */
    public abstract Callable<Set<String>> holdUploads() throws IOException;

    /** Ends the fault. */
    public abstract void restore() throws IOException;

    abstract ObjectStore parent();

    /** The keys below a prefix that is empty or ends with a slash. */
    public Set<String> keys(String prefix) throws IOException {
        return relative(parent().list(ROOT + prefix).keySet());
    }

    public String text(String key) throws IOException {
        return new String(parent().get(ROOT + key, 1_024), UTF_8);
    }

    public void delete(String key) throws IOException {
        parent().delete(ROOT + key);
    }

    private static Set<String> relative(Set<String> paths) {
        return paths.stream()
                .map(path -> path.substring(path.indexOf(ROOT) + ROOT.length()))
                .collect(Collectors.toSet());
    }

    private static final class S3 extends TestStore {
        private static final String BUCKET = "s3://raftmq";

        private final Path keysFile;
        private final Seaweed server;
        private final ObjectStore bucket;
        private final StoreRelay relay;

        S3(Path dir, int basePort) throws IOException {
            keysFile = Files.write(dir.resolve("s3-keys"), Seaweed.KEYS);
            server = new Seaweed(dir, basePort);
            try {
                bucket = server.open(BUCKET);
                bucket.put("probe", new byte[1]);
                relay = new StoreRelay(server.port());
            } catch (IOException | RuntimeException e) {
                server.close();
                throw e;
            }
        }

        @Override
        public List<String> settings() {
            return List.of(
                    "tier.store=" + BUCKET + "/" + ROOT,
                    "tier.s3.endpoint=" + relay.endpoint(),
                    "tier.s3.credentials=file",
                    "tier.s3.keys-file=" + keysFile);
        }

        @Override
        public void fail() {
            relay.set(StoreRelay.Mode.DOWN);
        }

        @Override
        public void hang() {
            relay.set(StoreRelay.Mode.HUNG);
        }

        @Override
        public Callable<Set<String>> holdUploads() {
            relay.set(StoreRelay.Mode.UPLOADS_HUNG);
            return () -> relative(relay.heldUploads());
        }

        @Override
        public void restore() {
            relay.set(StoreRelay.Mode.UP);
        }

        @Override
        ObjectStore parent() {
            return bucket;
        }

        @Override
        public void close() throws IOException {
            try (server) {
                relay.close();
            }
        }
    }

    /** The nodes reach it through a link, which leads nowhere during an outage. */
    private static final class Directory extends TestStore {
        private final Path volume;
        private final Path mount;

        Directory(Path dir) throws IOException {
            volume = dir.resolve("volume");
            mount = Files.createSymbolicLink(dir.resolve("mount"), Files.createDirectories(volume.resolve(ROOT)));
        }

        @Override
        public List<String> settings() {
            return List.of("tier.store=" + mount);
        }

        @Override
        public void fail() throws IOException {
            link(volume.resolve("absent"));
        }

        @Override
        public void hang() throws IOException {
            fail();
        }

        @Override
        public Callable<Set<String>> holdUploads() throws IOException {
            Set<String> before = keys("");
            return () -> {
                Set<String> added = new HashSet<>(keys(""));
                added.removeAll(before);
                return added;
            };
        }

        @Override
        public void restore() throws IOException {
            link(volume.resolve(ROOT));
        }

        private void link(Path target) throws IOException {
            Files.move(
                    Files.createSymbolicLink(mount.resolveSibling("mount.new"), target),
                    mount,
                    StandardCopyOption.ATOMIC_MOVE);
        }

        @Override
        ObjectStore parent() {
            return new DirectoryStore(volume);
        }

        @Override
        public void close() {}
    }
}
