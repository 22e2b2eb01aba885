package io.raftmq.rocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftmq.simulation.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Nodes as processes, which deploy/cluster controls. */
final class BrokerProcesses implements BrokerNodes {
    private final BrokerLayout layout;
    private volatile Path scripts;
    private volatile boolean closed;

    BrokerProcesses(Path scripts, BrokerLayout layout) {
        if (Simulation.isActive()) {
            throw new IllegalStateException("processes cannot run on virtual time: tag the test realtime or faults");
        }
        this.scripts = scripts;
        this.layout = layout;
    }

    @Override
    public void create() {
        if (Files.exists(layout.directory().resolve("cluster.conf"))) {
            cluster("stop");
        }
        layout.deleteAll();
        try {
            // The script keeps its --set options there. Passing them would start another JVM to check them.
            Files.write(Files.createDirectories(layout.directory()).resolve("settings"), layout.overrides());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
        cluster(List.of("start", "--nodes", "" + layout.ids().size(), "--base-port", "" + layout.basePort()));
    }

    void useCurrentBuild() {
        scripts = Broker.DEPLOY;
    }

    @Override
    public void kill(int... ids) {
        cluster("kill", ids);
    }

    @Override
    public void stop(int... ids) {
        cluster("stop", ids);
    }

    @Override
    public void restart(int... ids) {
        cluster("restart", ids);
    }

    @Override
    public void wipe(int... ids) {
        cluster("wipe", ids);
    }

    @Override
    public String raftmq(List<String> arguments) {
        return scripts.equals(Broker.DEPLOY) ? BrokerCommands.run(arguments) : run("raftmq", arguments);
    }

    @Override
    public void close() {
        if (!closed) {
            cluster("stop");
            closed = true;
        }
    }

    private void cluster(String verb, int... ids) {
        List<String> line = new ArrayList<>(List.of(verb));
        for (int id : ids) {
            line.add("" + id);
        }
        cluster(line);
    }

    String cluster(List<String> arguments) {
        List<String> line = new ArrayList<>(arguments);
        line.addAll(List.of("--dir", layout.directory().toString()));
        return run("cluster", line);
    }

    private String run(String script, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(scripts.resolve(script).toString()));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("RAFTMQ_NO_BUILD", "yes");
        builder.environment().put("RAFTMQ_START_SECONDS", "240");
        builder.environment().computeIfAbsent("RAFTMQ_JVM_OPTS", name -> BrokerClasses.jvmOptions(Broker.DEPLOY));
        try {
            Process process = builder.start();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            if (process.onExit().join().exitValue() != 0) {
                throw new AssertionError(command + " failed:\n" + output);
            }
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
