package io.raftmq.rocketmq.grpc;

import io.raftmq.rocketmq.ClientEnvironment;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** RocketMQ's name server, one broker and, from version 5 on, a proxy, each in its own process. */
public final class RealRocketMq implements AutoCloseable {
    public static final String NAME_SERVER = "127.0.0.1:21876";
    static final String BROKER = "127.0.0.1:21911";
    public static final String PROXY = "127.0.0.1:21881";

    private final Path jars;
    private final Path dir;
    private final List<Process> processes = new ArrayList<>();

    /** @param jars a directory that is named after the version */
    public RealRocketMq(Path jars, Path dir) {
        this.jars = jars;
        this.dir = dir;
    }

    boolean isVersion5() {
        return !jars.getFileName().toString().startsWith("4.");
    }

    /** @param more further lines for the broker's settings */
    public void start(String... more) throws Exception {
        for (int port : List.of(21876, 21911, 21881)) {
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close(); // fails if another program has it
        }
        Path conf = Files.createDirectories(dir.resolve("conf"));
        for (String server : List.of("namesrv", "broker")) {
            Files.writeString(
                    conf.resolve("logback_" + server + ".xml"), "<configuration><root level=\"off\"/></configuration>");
        }
        launch("namesrv.NamesrvStartup", "-c", "listenPort=21876\nbindAddress=127.0.0.1");
        launch("broker.BrokerStartup", "-c", """
        brokerName=broker-a
        brokerIP1=127.0.0.1
        brokerIP2=127.0.0.1
        bindAddress=127.0.0.1
        listenPort=21911
        haListenPort=21912
        namesrvAddr=%s
        mappedFileSizeCommitLog=67108864
        maxHashSlotNum=1000
        maxIndexNum=100000
        maxMessageSize=8388608
        brokerFastFailureEnable=false
        osPageCacheBusyTimeOutMills=30000
        recallMessageEnable=true
        transactionCheckInterval=3600000
        messageDelayLevel=1s 5s 10s 30s 1m 2m 3m 4m 5m 6m 7m 8m 9m 10m 20m 30m 1h 2h 12h 1d
        """.formatted(NAME_SERVER) + String.join("\n", more));
    }

    public void startProxy() throws Exception {
        launch("proxy.ProxyStartup", "-pc", """
        {"proxyMode": "CLUSTER", "rocketMQClusterName": "DefaultCluster", "namesrvAddr": "%s",
         "localServeAddr": "127.0.0.1", "grpcServerPort": 21881, "remotingListenPort": 21880,
         "enableTopicMessageTypeCheck": false}
        """.formatted(NAME_SERVER));
    }

    private void launch(String main, String option, String settings) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-Dtls.server.mode=disabled",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1"));
        for (String name : List.of("java.nio", "java.lang", "sun.nio.ch", "jdk.internal.ref")) {
            command.add("--add-opens=java.base/" + name + "=ALL-UNNAMED");
        }
        ClientEnvironment.PROPERTIES.forEach((name, value) -> command.add("-D" + name + "=" + value));
        command.addAll(List.of(
                "-Duser.home=" + dir,
                "-Drocketmq.home.dir=" + dir,
                "-Drocketmq.namesrv.addr=" + NAME_SERVER,
                "-cp",
                jars + "/*",
                "org.apache.rocketmq." + main,
                option,
                Files.writeString(dir.resolve(main + ".conf"), settings).toString()));
        Path log = dir.resolve(main + ".log");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        processes.add(process);
        Fixture.await(main, () -> {
            String text = Files.readString(log);
            if (!process.isAlive() || text.contains("Exception in thread \"main\"")) {
                throw new AssertionError(main + " has ended: " + text);
            }
            return text.contains("boot success") || text.contains("startup successfully");
        });
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }
}
