package io.raftmq.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqException;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import org.junit.jupiter.api.Test;

class SiteCommandTest {
    @Test
    void aSwitchWithoutTheActiveSitePointsToThePromotion() {
        assertThat(failedSwitch(FailureCode.CONNECTION_LOST, ExitCodes.UNREACHABLE))
                .contains("the active site", "raftmq site promote", "the detail")
                .containsOnlyOnce("CONNECTION_LOST");
    }

    @Test
    void aRefusedSwitchDoesNot() {
        assertThat(failedSwitch(FailureCode.FORBIDDEN, ExitCodes.FAILED)).doesNotContain("promote");
    }

    private static String failedSwitch(FailureCode code, int status) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        RaftMqCli cli = new RaftMqCli(
                options -> {
                    throw new RaftMqException(code, true, false, "the detail");
                },
                InputStream.nullInputStream(),
                out,
                out);
        assertThat(cli.run("site", "switch", "b", "--yes")).isEqualTo(status);
        return out.toString(UTF_8);
    }
}
