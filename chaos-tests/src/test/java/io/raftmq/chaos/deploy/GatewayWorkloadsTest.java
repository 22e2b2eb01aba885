package io.raftmq.chaos.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The benchmark's workloads for RocketMQ's clients, against topics in memory. */
@Tag("cluster")
@Tag("realtime")
@Tag("release")
class GatewayWorkloadsTest {
    @TempDir
    static Path classes;

    @BeforeAll
    static void compile() throws Exception {
        BenchBuild.of(
                classes,
                "core",
                Path.of("src/test/resources/bench").toAbsolutePath().toString());
    }

    @Test
    void aFailedSendIsCountedAndRepeated() throws Exception {
        Script run = run("refuse=30");
        assertThat(run.exitCode()).as(run.output()).isZero();
        assertThat(run.output()).contains("\"acked\":100,", "\"errors\":1,", "\"duplicates\":3,", "\"count\":100,");
    }

    @Test
    void aLostMessageFailsTheMeasurementDespiteADuplicate() throws Exception {
        Script run = run("refuse=30 lose=40");
        assertThat(run.exitCode()).as(run.output()).isOne();
        assertThat(run.output()).contains("1 of 100 messages were not delivered");
    }

    @Test
    void aRowThatLosesMessagesFailsInEveryRoundAndTheOthersGoOn() throws Exception {
        // Only the first row has a message with this number: the backlog of the second ends below it.
        String words = "peers.Bench peers.StoringDriver mode=turns workloads=classic-sends,classic-push"
                + " lose=40 backlog=10 warmSecs=0 turnSecs=0 maxSecs=0 rounds=3";
        Script run = new BenchBuild(classes).run(words.split(" "));
        assertThat(run.exitCode()).as(run.output()).isOne();
        assertThat(run.output().lines().filter(line -> line.contains("plain sends")))
                .satisfiesExactly(
                        first -> assertThat(first).contains("1 of 64 messages were not delivered"),
                        second -> assertThat(second).contains("1 of 64 messages were not delivered"),
                        third -> assertThat(third).contains("skipped after repeated failures"));
        assertThat(run.output().lines().filter(line -> line.contains("concurrent consumption")))
                .hasSize(3)
                .noneMatch(line -> line.contains("failed"));
    }

    private static Script run(String faults) throws Exception {
        String words = "peers.Bench peers.StoringDriver topic=t count=100 " + faults
                + " then mode=sync then mode=drain turns=3 maxSecs=0";
        return new BenchBuild(classes).run(words.split(" "));
    }
}
