package io.raftmq.chaos.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a paced run of {@code deploy/bench} counts: a message that went missing is in no percentile, so it must be in a count. */
@Tag("cluster")
@Tag("realtime")
@Tag("release")
class PacedRunTest {
    private static final String HUNDRED_MESSAGES =
            "peers.Bench peers.FaultyDriver mode=paced rate=100 secs=1 warmSecs=1 drainSecs=0 ";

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
    void whatWarmsUpIsNotCounted() throws Exception {
        assertThat(figures("upSecs=1"))
                .contains(
                        "\"acked\":100,",
                        "\"errors\":0,",
                        "\"neverAnswered\":0,",
                        "\"received\":100,",
                        "\"neverReceived\":0,");
    }

    @Test
    void everyFaultIsCountedAndADuplicateMakesUpForNone() throws Exception {
        assertThat(figures("upSecs=0 lose=0 repeat=20 refuse=30 ignore=99"))
                .contains(
                        "\"acked\":98,",
                        "\"errors\":1,",
                        "\"neverAnswered\":1,",
                        "\"received\":97,",
                        "\"neverReceived\":1,");
    }

    @Test
    void withManyTopicsNeitherADuplicateNorAnOldMessageHidesALostOne() throws Exception {
        // Messages 0 to 3 probe the queues; 4 and 5 are the first of the measured sender.
        String command = "peers.Bench peers.FaultyDriver mode=topics topics=2 parts=2 pushGroups=1"
                + " rate=100 leadInSecs=0 secs=1 maxSecs=0 lose=4 repeat=5";
        Script run = new BenchBuild(classes).run(command.split(" "));
        assertThat(run.exitCode()).as(run.output()).isOne();
        assertThat(run.output()).containsPattern(": 1 of \\d+ messages were not delivered");
    }

    private static String figures(String options) throws Exception {
        Script run = new BenchBuild(classes).run((HUNDRED_MESSAGES + options).split(" "));
        assertThat(run.exitCode()).as(run.output()).isZero();
        return run.output();
    }
}
