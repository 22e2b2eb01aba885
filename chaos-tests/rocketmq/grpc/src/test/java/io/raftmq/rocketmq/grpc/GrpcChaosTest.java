package io.raftmq.rocketmq.grpc;

import io.raftmq.rocketmq.ChaosRun;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs {@code deploy/chaos} with its {@code grpc} workload and {@link GrpcChaosClients}. */
@Tag("faults")
@Isolated
class GrpcChaosTest {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    @Timeout(value = 2, unit = TimeUnit.DAYS)
    void nothingIsLostOrderHoldsAndAKillFailsNoSend() throws Exception {
        new ChaosRun("grpc", GrpcChaosClients.class, List.of("kill", "isolate", "vanish"))
                .run(
                        directory,
                        Integer.getInteger("chaos.grpc.faults", 3),
                        Integer.getInteger("chaos.grpc.minutes", 8));
    }
}
