package io.raftmq.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.ClusterDescription;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;

class HealthTest {
    private final FakeClient fake = new FakeClient();

    @Test
    void aSilentClusterIsDownAndProbesShareOneRequest() {
        HealthIndicator indicator = new RaftMqHealthIndicator(fake.client(), Duration.ofMillis(20), List::of);
        for (int i = 0; i < 3; i++) {
            assertThat(indicator.health().getStatus()).isEqualTo(Status.DOWN);
        }
        assertThat(fake.describeCalls).hasValueLessThanOrEqualTo(1);
        fake.cluster.cancel(false);
    }

    static class Outdated {
        @RaftMqListener(topics = "orders", group = "superseded")
        void on(String body) {}
    }

    @Test
    void aSupersededListenerStandsByAndIsShown() {
        fake.cluster.complete(new ClusterDescription("id", 1, 0, 3, List.of()));
        fake.runner()
                .withBean(Outdated.class)
                .withPropertyValues("raftmq.health-timeout=1m")
                .run(context -> {
                    HealthIndicator indicator = context.getBean(HealthIndicator.class);
                    assertThat(indicator.health().getStatus()).isEqualTo(Status.UNKNOWN);
                    assertThat(indicator.health().getDetails())
                            .containsEntry("supersededGroups", List.of("superseded"));

                    fake.higherRevisionRuns = false;
                    assertThat(fake.firstStart).succeedsWithin(Duration.ofMinutes(1));
                    assertThat(indicator.health().getStatus()).isEqualTo(Status.UP);
                });
    }

    @Test
    void aClusterWithoutAMetadataLeaderIsDown() {
        fake.cluster.complete(new ClusterDescription("id", -1, 0, 3, List.of()));
        Health health = new RaftMqHealthIndicator(fake.client(), Duration.ofMinutes(1), List::of).health();
        assertThat(health.getStatus()).isEqualTo(Status.DOWN);
        assertThat(health.getDetails()).containsEntry("error", "the metadata group has no leader");
    }
}
