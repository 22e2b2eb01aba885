package peers;

import java.io.IOException;
import java.util.List;

/** Runs deploy/cluster on the measured RaftMQ cluster. Options: script=, lib= (that cluster's jars), pids= (its directory). */
final class ClusterScript {
    private ClusterScript() {}

    static void run(String... arguments) throws IOException, InterruptedException {
        List<String> command = Turns.with(List.of(Bench.opt.get("script"), "--dir", Bench.opt.get("pids")), arguments);
        ProcessBuilder script = new ProcessBuilder(command).inheritIO();
        script.environment().put("RAFTMQ_LIB", Bench.opt.get("lib"));
        script.environment().put("RAFTMQ_NO_BUILD", "yes");
        int status = script.start().waitFor();
        if (status != 0) {
            throw new IllegalStateException(String.join(" ", command) + " exited with " + status);
        }
    }
}
