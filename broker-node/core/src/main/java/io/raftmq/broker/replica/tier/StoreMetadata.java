package io.raftmq.broker.replica.tier;

import io.raftmq.broker.cluster.MetadataForwarder;
import io.raftmq.broker.replica.archive.OwnershipException;
import io.raftmq.broker.replica.archive.StoreOwner;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.StampTierRequest;
import io.raftmq.client.wire.proto.TierMarker;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.runtime.MetadataService;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** What the store needs of the metadata group, as blocking calls. */
record StoreMetadata(int nodeId, MetadataService meta, MetadataForwarder forwarder)
        implements TierStore.Registry, StoreOwner.Metadata {
    private static final int TIMEOUT_SECONDS = 10;

    @Override
    public String record(String key) throws IOException {
        try {
            return await(forwarder.call(
                            ApiKey.MARK_TIER,
                            TierMarker.newBuilder().setKey(key).build()))
                    .getKey();
        } catch (OwnershipException e) {
            throw new IOException("cannot record the store's marker in the metadata: " + e.getMessage(), e);
        }
    }

    @Override
    public MetadataImage image() {
        return meta.image();
    }

    @Override
    public MetadataImage upToDate() throws OwnershipException {
        return await(meta.upToDate());
    }

    @Override
    public long commit(StampTierRequest request) throws OwnershipException {
        return await(forwarder.callHere(ApiKey.STAMP_TIER, request)).getCounter();
    }

    @Override
    public boolean isLeader() {
        return meta.isLeader();
    }

    @Override
    public boolean isStandby() {
        return meta.image().isStandby(nodeId);
    }

    private <T> T await(CompletableFuture<T> result) throws OwnershipException {
        try {
            return result.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new OwnershipException(
                    forwarder.failure(Objects.requireNonNull(e.getCause())).getMessage(), e);
        } catch (TimeoutException e) {
            throw new OwnershipException("the metadata group did not respond", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new OwnershipException("interrupted", e);
        }
    }
}
