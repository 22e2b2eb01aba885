package io.raftmq.rocketmq;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/** Prepares the class archive that the scripts give to every node and command. */
final class BrokerClasses {
    /** For JVMs that live for about a minute: they compile early, with little inlining. */
    static final String JVM_OPTIONS = "-ea:io.raftmq... -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=0.25"
            + " -XX:C1MaxInlineSize=6 -XX:ReservedCodeCacheSize=128m";

    private static boolean prepared;

    private BrokerClasses() {}

    /** The value for RAFTMQ_JVM_OPTS. If the archive cannot be built, the script says why and nodes start without it. */
    static synchronized String jvmOptions(Path deploy) {
        if (!prepared) {
            ProcessBuilder builder = new ProcessBuilder(
                            deploy.resolve("class-cache").toString())
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.INHERIT);
            builder.environment().put("RAFTMQ_NO_BUILD", "yes");
            try {
                builder.start().onExit().join();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            prepared = true;
        }
        return JVM_OPTIONS;
    }
}
