package io.raftmq.broker.replica.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.decide.TierDecider;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ObjectCheckTest {
    private final FakeArchive fake = new FakeArchive();
    private long bytesRead;

    private Map<String, String> check(Set<String> suspects) throws Exception {
        Map<String, String> found = new HashMap<>();
        new ObjectCheck(
                        fake,
                        fake,
                        bytes -> bytesRead += bytes,
                        (chunk, problem, content) -> found.put(FakeArchive.key(chunk), problem))
                .run(suspects, new Random(1));
        return found;
    }

    @Test
    void everyMissingObjectIsFoundButOnlyASampleIsRead() throws Exception {
        List<String> keys =
                Stream.generate(fake::archive).limit(CleanupStore.STEP + 1).toList();
        fake.delete(keys.get(CleanupStore.STEP));
        fake.put(keys.get(0), new byte[0]);
        fake.put(keys.get(9), new byte[Long.BYTES]);

        assertThat(check(Set.of(keys.get(9))))
                .isEqualTo(Map.of(
                        keys.get(CleanupStore.STEP),
                        "is missing",
                        keys.get(0),
                        "is truncated",
                        keys.get(9),
                        "has a wrong SHA-256"));
        assertThat(bytesRead).isEqualTo((ObjectCheck.SAMPLE_OBJECTS + 1) * Long.BYTES);
    }

    @Test
    void chunksThatComeOrGoDuringTheCheckAreNotMissing() throws Exception {
        fake.archive();
        fake.archive();
        fake.afterListing = fake::archive;
        List<String> found = new ArrayList<>();
        LongConsumer expire = bytes -> {
            fake.expireAll();
            fake.commit(TierDecider::decideMarkDead);
            fake.objects.clear();
        };

        assertThat(check(Set.of())).isEmpty();
        new ObjectCheck(fake, fake, expire, (chunk, problem, content) -> found.add(problem))
                .run(Set.of(), new Random(1));

        assertThat(found).isEmpty();
    }
}
