package io.raftmq.embedded;

import com.google.protobuf.StringValue;
import io.netty.util.Version;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import sun.misc.Signal;
import sun.misc.SignalHandler;

/** An application that runs a broker until its standard input ends, and prints what the broker changed in the JVM. */
final class HostApplication {
    private HostApplication() {}

    public static void main(String[] arguments) throws Exception {
        LoggerFactory.getLogger("host").info("starting");
        SignalHandler own = signal -> {};
        Signal.handle(new Signal("USR2"), own);
        Set<String> before = state();

        try (EmbeddedRaftMq broker = EmbeddedRaftMq.builder().http().rocketMq().start()) {
            System.out.println(
                    "host netty=" + Version.identify().get("netty-common").artifactVersion());
            System.out.println("host protobuf=" + StringValue.of("works").getValue());
            System.out.println("host bootstrap=" + broker.bootstrap());
            System.in.readAllBytes();
        }

        Set<String> added = state();
        added.removeAll(before);
        System.out.println("host added=" + added);
        System.out.println("host keeps its signal=" + own.equals(Signal.handle(new Signal("USR2"), own)));
        System.out.println("host disruptor=" + before.stream().anyMatch(item -> item.contains("AsyncLogger")));
        System.out.println("host sees logback.xml=" + (ClassLoader.getSystemResource("logback.xml") != null));
    }

    private static Set<String> state() throws Exception {
        Set<String> state = new TreeSet<>();
        System.getProperties().forEach((key, value) -> state.add("property " + key + "=" + value));
        Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !(thread instanceof ForkJoinWorkerThread))
                .forEach(thread -> state.add("thread " + thread.getName()));
        Field hooks = Class.forName("java.lang.ApplicationShutdownHooks").getDeclaredField("hooks");
        hooks.setAccessible(true);
        ((Map<?, ?>) hooks.get(null)).keySet().forEach(hook -> state.add("shutdown hook " + hook));
        try (Stream<Path> files = Files.list(Path.of(System.getProperty("java.io.tmpdir")))) {
            files.forEach(file -> state.add("file " + file));
        }
        // What the JDK keeps for the whole JVM once anyone has used it.
        state.removeIf(item -> item.matches("property user\\.timezone=.*")
                || item.matches("shutdown hook .*Logging-Cleaner.*")
                || item.matches("thread (process reaper.*|.*-delayScheduler)"));
        return state;
    }
}
