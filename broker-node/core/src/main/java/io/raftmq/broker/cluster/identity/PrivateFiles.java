package io.raftmq.broker.cluster.identity;

import io.raftmq.store.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/** Creates what other local users must not read. What exists keeps the permissions that its operator chose. */
public final class PrivateFiles {
    private static final int SETGID = 02000;

    private PrivateFiles() {}

    /** Creates a directory durably. Missing parents get the usual permissions. */
    static void createDirectory(Path directory) throws IOException {
        Path parent = directory.toAbsolutePath().getParent();
        if (parent != null && !Files.isDirectory(directory)) {
            Directories.createDurably(parent);
            Directories.createDurably(directory, permissions(parent, "rwx"));
        }
    }

    /** Replaces any file of that name with an empty one. */
    public static Path createFile(Path file) throws IOException {
        Files.deleteIfExists(file);
        return Files.createFile(file, permissions(file.resolveSibling("."), "rw-"));
    }

    /** A setgid parent belongs to its group, like a volume with a Kubernetes fsGroup, so that group keeps its access. */
    private static FileAttribute<?>[] permissions(Path parent, String owner) throws IOException {
        if (!parent.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            return new FileAttribute<?>[0];
        }
        boolean shared = ((Integer) Files.getAttribute(parent, "unix:mode") & SETGID) != 0;
        return new FileAttribute<?>[] {
            PosixFilePermissions.asFileAttribute(
                    PosixFilePermissions.fromString(owner + (shared ? owner : "---") + "---"))
        };
    }
}
