package io.raftmq.client.claim;

import io.raftmq.client.ClaimKey;
import io.raftmq.client.ClaimResult;
import io.raftmq.client.Claims;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.FencedListener;
import io.raftmq.client.IdempotentOptions;
import io.raftmq.client.MessageListener;
import io.raftmq.client.MessageView;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.net.RetryLog;
import io.raftmq.client.wire.Printable;
import io.raftmq.client.wire.SystemTopic;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listener that processes each key once; see {@link Claims#idempotent}. */
final class IdempotentListener implements MessageListener {
    private static final Logger LOG = LoggerFactory.getLogger(IdempotentListener.class);

    private static final int MAX_KEY_BYTES = 1_024;

    private final Claims claims;
    private final Function<ClaimResult, Runnable> renewal;
    private final Function<IdempotentListener, ClaimPipeline> pipelines;
    private final IdempotentOptions options;
    private final FencedListener listener;
    private final RetryLog refusals = new RetryLog(LOG);

    /** @param renewal begins to renew a claim, and answers what stops that */
    IdempotentListener(
            Claims claims,
            Function<ClaimResult, Runnable> renewal,
            Function<IdempotentListener, ClaimPipeline> pipelines,
            IdempotentOptions options,
            FencedListener listener) {
        this.claims = claims;
        this.renewal = renewal;
        this.pipelines = pipelines;
        this.options = options;
        this.listener = listener;
    }

    IdempotentOptions options() {
        return options;
    }

    ClaimPipeline newPipeline() {
        return pipelines.apply(this);
    }

    @Override
    public ConsumeResult onMessage(MessageView message) {
        return claimAndProcess(message, keyOf(message));
    }

    /** Null if the message is always processed. */
    @Nullable
    ClaimKey keyOf(MessageView message) {
        String key = options.key().apply(message);
        return key == null ? null : new ClaimKey(holderOf(message), options.group(), claimable(key, message));
    }

    /** Waits for each commit. */
    ConsumeResult claimAndProcess(MessageView message, @Nullable ClaimKey key) {
        if (key == null) {
            return listener.onMessage(message, 0);
        }
        ClaimResult claim;
        ClaimWatch.claiming(message);
        try {
            claim = claims.claim(key, options.lease(), options.waiting());
        } catch (RaftMqException e) {
            return unclaimed(e);
        }
        ClaimWatch.answered(message);
        return switch (claim.status()) {
            case GRANTED -> process(message, claim, done -> settle(done, true));
            case SUCCEEDED -> ConsumeResult.SUCCESS;
            case IN_PROGRESS, FREE -> ConsumeResult.RETRY;
        };
    }

    /** A push consumer counts no attempt for this result: see {@link ClaimWatch}. */
    ConsumeResult unclaimed(RaftMqException why) {
        refusals.failed(
                "group " + options.group() + ": messages wait because their keys cannot be claimed",
                RequestException.of(why));
        return ConsumeResult.RETRY;
    }

    /** The topic whose partitions hold the claim. That of a dead letter is {@code %DLQ%GROUP/TOPIC}, which has no partitions of its own. */
    private static String holderOf(MessageView message) {
        String topic = message.topic();
        return SystemTopic.topicOf(topic);
    }

    /** A claim's key has 1 to 1,024 bytes, but senders choose what they like. */
    private static String claimable(String key, MessageView message) {
        if (key.isEmpty()) {
            return message.id().toString();
        }
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        if (bytes.length <= MAX_KEY_BYTES) {
            return key;
        }
        try {
            return "sha256:"
                    + HexFormat.of()
                            .formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }

    /** @param succeed reports the success; after a failure the claim is released here */
    ConsumeResult process(MessageView message, ClaimResult claim, Consumer<ClaimResult> succeed) {
        ConsumeResult result = ConsumeResult.RETRY;
        Runnable stopRenewal = renewal.apply(claim);
        try {
            result = listener.onMessage(message, claim.token());
        } finally {
            stopRenewal.run();
            if (ConsumeResult.SUCCESS.equals(result)) {
                succeed.accept(claim);
            } else {
                settle(claim, false);
            }
        }
        return result;
    }

    /** What was done is done: if the cluster cannot be told, the message is acknowledged all the same. */
    private void settle(ClaimResult claim, boolean done) {
        boolean interrupted = Thread.interrupted(); // a flag that the listener left set must not skip the wait
        try {
            if (done) {
                claims.succeed(claim.key(), claim.token(), options.kept());
            } else {
                claims.release(claim.key(), claim.token());
            }
        } catch (RaftMqException e) {
            unreported(claim, done, e.toString());
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    void unreported(ClaimResult claim, boolean done, String why) {
        LOG.warn(
                "group {}: key {} is {}, but reporting that to the cluster failed: {}",
                options.group(),
                Printable.line(claim.key().key()),
                done ? "done" : "not done",
                why);
    }
}
