package io.raftmq.client.cli;

import io.raftmq.client.objectstore.DirectoryStore;
import io.raftmq.client.objectstore.ObjectStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Where backups are. */
final class StoreOptions {
    @Parameters(paramLabel = "STORE", description = "A directory, or s3://BUCKET/PREFIX")
    private String location = "";

    @Mixin
    private S3Options s3 = new S3Options();

    ObjectStore open(RootCommand root) throws IOException {
        return s3.open(location, root);
    }

    /** For commands that only read or delete: a mistyped directory must not pass for an empty store. */
    ObjectStore openExisting(RootCommand root) throws IOException {
        ObjectStore store = open(root);
        if (store instanceof DirectoryStore && !Files.isDirectory(Path.of(location))) {
            throw new IOException("there is no backup in " + store
                    + ": it is not a directory; check the path, and that it is mounted");
        }
        return store;
    }
}
