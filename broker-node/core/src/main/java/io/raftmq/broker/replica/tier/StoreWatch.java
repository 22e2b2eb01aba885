package io.raftmq.broker.replica.tier;

import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.record.FeatureLevel;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Schedules the checks of the store's marker, the renewals of its stamp and an operator's claim. Blocks; one thread runs it. */
final class StoreWatch implements Runnable {
    /** How often a failing store is checked, and a working one. */
    static final long RECHECK_MS = 500;

    private static final long CHECK_MS = 10_000;

    /** Some stores allow one write a second to an object. */
    private static final long MIN_RENEWAL_MS = 1_000;

    private static final long MAX_RENEWAL_MS = 30_000;
    private static final int CLAIM_SECONDS = 10;
    private static final Logger LOG = LoggerFactory.getLogger(StoreWatch.class);

    private final TierStore tier;
    private final Supplier<MetadataImage> image;
    private final Backoff renewals;
    private volatile CompletableFuture<Void> claim = CompletableFuture.allOf();

    private boolean responds;
    private boolean warned;
    private String conflict = "";
    private long confirmed;
    private long checkedMs = nowMs() - CHECK_MS;

    StoreWatch(TierStore tier, Supplier<MetadataImage> image, long retentionCheckMs) {
        this.tier = tier;
        this.image = image;
        long renewalMs = Math.max(MIN_RENEWAL_MS, Math.min(MAX_RENEWAL_MS, retentionCheckMs));
        renewals = new Backoff(renewalMs, renewalMs);
    }

    /** For any thread. A claim that has timed out is not begun later. */
    synchronized CompletableFuture<Void> requestClaim() {
        if (claim.isDone()) {
            claim = new CompletableFuture<Void>().orTimeout(CLAIM_SECONDS, TimeUnit.SECONDS);
        }
        return claim;
    }

    @Override
    public void run() {
        MetadataImage now = image.get();
        if (now.featureLevel() < FeatureLevel.TIER) {
            return;
        }
        runClaim(claim);
        boolean settled = responds && tier.lastFailure().isEmpty() && (tier.isWritable() || !conflict.isEmpty());
        boolean renew = now.featureLevel() >= FeatureLevel.STORE_OWNER && renewals.isDue(nowMs());
        long lastConfirmed = now.cluster().tierClaim().confirmed();
        if (renew || lastConfirmed != confirmed || nowMs() - checkedMs >= (settled ? CHECK_MS : RECHECK_MS)) {
            confirmed = lastConfirmed;
            check();
        }
        if (renew) {
            renew();
        }
        logConflict();
    }

    private void check() {
        try {
            tier.verify();
            if (!responds) {
                LOG.info("tiered storage: the store {} is ready", tier);
            }
            responds = true;
            warned = false;
        } catch (IOException | RuntimeException e) {
            if (!warned && !Thread.currentThread().isInterrupted()) {
                LOG.warn("tiered storage: uploads and local retention are paused: {}", e.getMessage());
            }
            responds = false;
            warned = true;
        }
        checkedMs = nowMs();
    }

    private void renew() {
        try {
            tier.renew();
        } catch (IOException e) { // doctor reports a failing store, and a metadata group without a leader
            LOG.debug("tiered storage: the store's stamp was not renewed: {}", e.getMessage());
        } finally {
            renewals.done(nowMs());
        }
    }

    private void runClaim(CompletableFuture<Void> request) {
        if (!request.isDone()) {
            try {
                tier.claim();
                request.complete(null);
            } catch (IOException e) {
                request.completeExceptionally(e);
            }
        }
    }

    private void logConflict() {
        String before = conflict;
        conflict = tier.conflict();
        if (conflict.isEmpty() && !before.isEmpty()) {
            LOG.info("tiered storage: this cluster owns the store {} again", tier);
        } else if (!conflict.equals(before)) {
            LOG.warn("tiered storage: {}. This node writes and deletes nothing there; run raftmq doctor", conflict);
        }
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
