package io.raftmq.broker.access;

import com.google.protobuf.ByteString;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.AlterUserRequest;
import io.raftmq.meta.model.User;
import io.raftmq.meta.runtime.MetadataService;
import io.raftmq.store.threads.Periodic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * On the metadata leader, seals all signing secrets under the first key of its key file. At each step of a key rotation every
 * node holds that key, and after the second step it is the new one. Runs on one timer thread.
 */
public final class SecretResealer {
    private static final Logger LOG = LoggerFactory.getLogger(SecretResealer.class);
    private static final int PERIOD_MS = 250;
    private static final int USERS_PER_ROUND = 200;

    private final SecretSeal seal;
    private final MetadataService meta;

    /** The sealed secrets that need no more work, by user. */
    private final Map<String, ByteString> checked = new HashMap<>();

    private Map<String, User> finished = Map.of();
    private CompletableFuture<?> inFlight = CompletableFuture.completedFuture(true);
    private boolean resealed;

    private SecretResealer(SecretSeal seal, MetadataService meta) {
        this.seal = seal;
        this.meta = meta;
    }

    /** Runs until the timer is shut down. */
    public static void start(Access access, MetadataService meta, ScheduledExecutorService timer) {
        if (access.key() != null) {
            SecretResealer resealer = new SecretResealer(access.seal(), meta);
            Periodic.start(timer, resealer::round, 0, PERIOD_MS, TimeUnit.MILLISECONDS);
        }
    }

    @SuppressWarnings("ReferenceEquality") // the map is immutable, and replaced by each change
    private void round() {
        Map<String, User> users = meta.image().users();
        if (users == finished || !inFlight.isDone() || !meta.isLeader()) {
            return;
        }
        checked.keySet().retainAll(users.keySet());
        List<User> due = users.values().stream()
                .filter(user ->
                        !user.sealedSecret().isEmpty() && !user.sealedSecret().equals(checked.get(user.name())))
                .limit(USERS_PER_ROUND)
                .toList();
        // A request that fails leaves its user due for the next round.
        inFlight = CompletableFuture.allOf(due.stream().map(this::reseal).toArray(CompletableFuture<?>[]::new));
        if (due.isEmpty()) {
            finished = users;
            if (resealed) {
                LOG.info("signing secrets have been resealed under the first key of access.key-file");
                resealed = false;
            }
        }
    }

    private CompletableFuture<?> reseal(User user) {
        byte[] secret = seal.open(user.name(), user.sealedSecret());
        if (secret == null) {
            LOG.warn(
                    "no key in access.key-file opens the signing secret of user {}; add the previous key as a second line, or"
                            + " set the secret again with raftmq user alter",
                    user.name());
        }
        ByteString wanted = secret == null ? user.sealedSecret() : seal.seal(user.name(), secret);
        if (wanted.equals(user.sealedSecret())) {
            checked.put(user.name(), wanted);
            return CompletableFuture.completedFuture(true);
        }
        resealed = true;
        return meta.submit(
                ApiKey.ALTER_USER,
                AlterUserRequest.newBuilder()
                        .setName(user.name())
                        .setSealedSecret(wanted)
                        .setReplacesSealedSecret(user.sealedSecret())
                        .build());
    }
}
