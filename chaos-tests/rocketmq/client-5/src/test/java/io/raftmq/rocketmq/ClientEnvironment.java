package io.raftmq.rocketmq;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.extension.Extension;

/**
 * Keeps RocketMQ's clients and tools on loopback and their files under target/. They read these system properties once, when
 * their classes load, so JUnit loads this class before any test.
 */
public final class ClientEnvironment implements Extension {
    static final Path WORK =
            Path.of("target", "rocketmq", System.getProperty("test.job", "")).toAbsolutePath();

    static final Path OFFSETS = WORK.resolve("offsets");

    /** Also for JVMs that a test starts. */
    public static final Map<String, String> PROPERTIES = Map.of(
            // Without a name server address a client asks a host on the internet for one.
            "rocketmq.namesrv.addr", "127.0.0.1:1",
            "rocketmq.namesrv.domain", "127.0.0.1:1",
            // The tools log under the home directory whatever the other properties say.
            "user.home", WORK.resolve("home").toString(),
            "rocketmq.client.logRoot", WORK.resolve("client").toString(),
            "rocketmq.log.root", WORK.resolve("client").toString(),
            "rocketmq.client.localOffsetStoreDir", OFFSETS.toString());

    static {
        PROPERTIES.forEach(System::setProperty);
    }
}
