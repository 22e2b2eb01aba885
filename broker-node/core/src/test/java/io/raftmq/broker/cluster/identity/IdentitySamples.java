package io.raftmq.broker.cluster.identity;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Samples for the release fixtures: the identity file before and after a cluster forms, and the store's OWNER file. */
public final class IdentitySamples {
    private static final UUID DIRECTORY = UUID.fromString("6f9c0a52-3b1e-4c7d-9a10-5d1e99f07c21");
    private static final Identity FORMING = Identity.fresh(2, DIRECTORY);
    private static final Identity MEMBER =
            FORMING.asMember("cluster-1", 3, List.of(new Founder(1, new UUID(1, 2)), new Founder(2, DIRECTORY)));

    private IdentitySamples() {}

    public static Map<String, byte[]> write(Path scratch) throws IOException, IdentityException {
        try (DataDirectory directory = DataDirectory.open(scratch, 2, DIRECTORY)) {
            byte[] forming = Files.readAllBytes(scratch.resolve("identity"));
            directory.become(MEMBER);
            directory.openStore();
            return Map.of(
                    "identity.forming", forming,
                    "identity.member", Files.readAllBytes(scratch.resolve("identity")),
                    "OWNER", Files.readAllBytes(scratch.resolve("store/OWNER")));
        }
    }

    public static void verify(Map<String, byte[]> stored, Path scratch) throws IOException, IdentityException {
        Files.write(scratch.resolve("identity"), stored.get("identity.forming"));
        try (DataDirectory directory = DataDirectory.open(scratch, 2, new UUID(0, 0))) {
            assertThat(directory.identity()).isEqualTo(FORMING);
        }
        Path store = Files.createDirectory(scratch.resolve("store"));
        Files.write(store.resolve("OWNER"), stored.get("OWNER"));
        Files.write(scratch.resolve("identity"), stored.get("identity.member"));
        try (DataDirectory directory = DataDirectory.open(scratch, 2, new UUID(0, 0))) {
            assertThat(directory.identity()).isEqualTo(MEMBER.withStoreMade());
            assertThat(directory.openStore()).isEqualTo(store);
        }
    }
}
