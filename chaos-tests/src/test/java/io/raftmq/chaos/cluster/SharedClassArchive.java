package io.raftmq.chaos.cluster;

import java.nio.file.Path;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Lets the nodes of all test classes in this JVM start from one {@link ClassArchive}. */
public final class SharedClassArchive implements BeforeAllCallback {
    public static void make() {
        ClassArchive.make(Path.of("target", "class-archive").toAbsolutePath());
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        make();
    }
}
