package io.raftmq.client.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqException;
import org.junit.jupiter.api.Test;

class ConfigCallsTest {
    @Test
    void onlyASettingThatIsNewerThanTheNodeGetsTheUpgradeHint() {
        assertThat(refusal("disk.full.policy")).hasMessageContaining("upgrade all nodes");
        assertThat(refusal("disk.ful.policy")).hasMessageNotContaining("upgrade");
    }

    private static RaftMqException refusal(String key) {
        return ConfigCalls.withUpgradeHint(new RaftMqException(
                FailureCode.INVALID_ARGUMENT,
                false,
                false,
                "node 2: " + key + ": unknown setting. Nothing was changed"));
    }
}
