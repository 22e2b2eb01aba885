package io.raftmq.broker.replica.archive;

import com.google.protobuf.ByteString;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.config.Setting;
import io.raftmq.broker.metrics.TierCounters;
import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.client.objectstore.ChunkFormat;
import io.raftmq.client.objectstore.ChunkWriter;
import io.raftmq.client.objectstore.ObjectStore;
import io.raftmq.client.objectstore.Sha256;
import io.raftmq.client.objectstore.StoreSettings;
import io.raftmq.client.wire.proto.BackupChunk;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import io.raftmq.store.GroupId;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A node's access to the store for tiered storage, and the keys of the chunks in it. Thread-safe. */
public final class TierStore {
    private static final Pattern CHUNK_KEY =
            Pattern.compile("\\d+-\\d+/[0-9a-f]{32}-\\d+/log-(\\d{1,18})-\\d+-[0-9a-f]{32}(-\\d+\\.tmp)?");

    /** The metadata group's record of the store's marker. */
    public interface Registry {
        /** Records a key unless it is empty or one is recorded already. Returns the recorded key, or an empty text. Blocks. */
        String record(String key) throws IOException;
    }

    private final GuardedStore store;
    private final @Nullable StoreOwner owner;
    private volatile @Nullable ArchiveCache cache;
    private final Supplier<MetadataImage> image;
    private volatile ObjLongConsumer<GroupId> uploader = (id, index) -> {};
    private volatile @Nullable Supplier<CompletableFuture<Void>> claimer;

    /** Does not touch the store. Without a registry no marker is written, and without the metadata group no stamp is checked. */
    public TierStore(
            @Nullable StoreSettings settings,
            TierCounters counters,
            Supplier<MetadataImage> image,
            @Nullable Registry registry,
            StoreOwner.@Nullable Metadata metadata) {
        StoreMarker marker = new StoreMarker(image, registry);
        this.owner = metadata == null ? null : new StoreOwner(marker, metadata);
        this.store = new GuardedStore(settings, marker, owner, counters, System::nanoTime);
        this.image = image;
    }

    /** For offline tools. */
    public static TierStore open(BrokerConfig config, TierCounters counters, Supplier<MetadataImage> image) {
        return new TierStore(config.startupValues().tierStore(), counters, image, null, null);
    }

    public static TierStore none() {
        return new TierStore(null, new TierCounters(), () -> MetadataImage.EMPTY, null, null);
    }

    public boolean isConfigured() {
        return store.isConfigured();
    }

    /** Called once by a node that has a store, which also closes the cache. */
    public ArchiveCache openCache(BrokerConfig config, TierCounters counters) {
        long maxBytes = config.startupValues().number(Setting.TIER_CACHE_BYTES);
        ArchiveCache opened = new ArchiveCache(
                store, config.dataDir().resolve("tier-cache"), maxBytes, counters, CacheScheduler.system());
        cache = opened;
        return opened;
    }

    public @Nullable ArchiveCache cache() {
        return cache;
    }

    /** Whether this process has read the cluster's marker, and has not found it missing since. An outage does not change that. */
    public boolean isVerified() {
        return store.isVerified();
    }

    /** As {@link #isVerified}, but false from a failed {@link #verify} until the next request succeeds. */
    public boolean isAvailable() {
        return store.isAvailable();
    }

    /** Whether the store is available, and was this cluster's at the last check. */
    public boolean isWritable() {
        return isAvailable() && whyReadOnly().isEmpty();
    }

    /** After a start, deletions also wait until the cluster has renewed its stamp. */
    public boolean mayDelete() {
        return isVerified() && owner != null && owner.mayDelete();
    }

    /** Empty while this cluster owns the store. */
    public String whyReadOnly() {
        return describeIf(state -> state != StoreOwner.State.OWNED);
    }

    /** As {@link #whyReadOnly}, but only for causes that need an operator. */
    public String conflict() {
        return describeIf(StoreOwner.State::isConflict);
    }

    private String describeIf(Predicate<StoreOwner.State> wanted) {
        StoreOwner.State state = owner == null ? StoreOwner.State.OWNED : owner.state();
        return wanted.test(state) ? state.describe(store) : "";
    }

    /** Whether an operator's text names this store. */
    public boolean isAt(String location) {
        return location.replaceFirst("/$", "").equals(toString().replaceFirst("/$", ""));
    }

    /** Empty while the store works. */
    public String lastFailure() {
        return store.lastFailure();
    }

    /** Its calls block. They fail if no store is set or the marker is missing, so an unmounted store does not look empty. */
    public ObjectStore objects() {
        return store;
    }

    /** Reads the marker, or writes it if the cluster has none. Blocks. */
    public void verify() throws IOException {
        store.check();
    }

    /** One round of {@link StoreOwner#renew}. Blocks. */
    public void renew() throws IOException {
        store.renew();
    }

    /** Makes this cluster the owner. Only on the metadata leader, and on the thread that renews. Blocks. */
    public void claim() throws IOException {
        store.claim();
    }

    /** Has that thread run {@link #claim}. */
    public CompletableFuture<Void> requestClaim() {
        return Objects.requireNonNull(claimer).get();
    }

    public void onClaim(Supplier<CompletableFuture<Void>> listener) {
        claimer = listener;
    }

    /** Has a partition that is led here upload its unarchived messages, whatever their size and age. Does not block. */
    public void uploadNow(GroupId id) {
        uploadNow(id, Long.MAX_VALUE);
    }

    /** The same, unless the archive has reached an index by then. */
    public void uploadNow(GroupId id, long throughIndex) {
        uploader.accept(id, throughIndex);
    }

    /** Has a partition that is led here check the objects whose local copies are to be freed. Does not block. */
    public void checkNow(GroupId id) {
        uploadNow(id, 1); // any archive has reached that index
    }

    public void onUploadNow(ObjLongConsumer<GroupId> listener) {
        uploader = listener;
    }

    /** Wraps the store for each request, so that tests can inject faults. */
    public void intercept(UnaryOperator<ObjectStore> wrapper) {
        store.intercept(wrapper);
    }

    /** A partition's name for messages, such as {@code orders/0}. */
    public String nameOf(GroupId id) {
        return image.get().topic(id.topicUid()).map(Topic::name).orElse("(deleted)") + "/" + id.partition();
    }

    /** Holds all objects of a partition. */
    public static String prefix(GroupId id) {
        return id.topicUid() + "-" + id.partition() + "/";
    }

    /** Holds the objects that the partition uploads under the cluster's current id. */
    public String ownPrefix(GroupId id) {
        return prefix(id, clusterHash(), id.topicUid());
    }

    public static String key(GroupId id, Chunk chunk) {
        return prefix(id, chunk.origin().clusterHashBytes(), chunk.origin().topicUid())
                + ChunkFormat.name(describe(chunk));
    }

    /** The first Raft index in the key of a chunk or of its temporary file; -1 for any other key. */
    public static long firstIndexOf(String key) {
        Matcher matcher = CHUNK_KEY.matcher(key);
        return matcher.matches() ? Long.parseLong(matcher.group(1)) : -1;
    }

    public static ChunkFormat format(GroupId id, Chunk chunk) {
        return new ChunkFormat(chunk.origin().clusterHashBytes(), chunk.origin().topicUid(), id.partition());
    }

    public static BackupChunk describe(Chunk chunk) {
        return BackupChunk.newBuilder()
                .setFirstIndex(chunk.firstIndex())
                .setLastIndex(chunk.lastIndex())
                .setLastTerm(chunk.lastTerm())
                .setSize(Math.toIntExact(chunk.size()))
                .setSha256(ByteString.copyFrom(chunk.sha256Bytes()))
                .build();
    }

    /** Finishes a chunk and stores it under this cluster's origin. Blocks. */
    public Chunk put(GroupId id, ChunkWriter writer) throws IOException {
        byte[] cluster = clusterHash();
        ChunkFormat.Encoded encoded = writer.finish(new ChunkFormat(cluster, id.topicUid(), id.partition()));
        BackupChunk written = encoded.chunk();
        Chunk chunk = new Chunk(
                written.getFirstIndex(),
                written.getLastIndex(),
                written.getLastTerm(),
                written.getSize(),
                written.getSha256().toByteArray(),
                new Chunk.Origin(cluster, id.topicUid()));
        store.put(key(id, chunk), encoded.content().array(), encoded.content().limit());
        return chunk;
    }

    /** Stores a listed chunk again. Returns false if the writer's entries do not give the same object. Blocks. */
    public boolean putAgain(GroupId id, Chunk chunk, ChunkWriter writer) throws IOException {
        ChunkFormat.Encoded encoded = writer.finish(format(id, chunk));
        boolean same = encoded.chunk().equals(describe(chunk));
        if (same) {
            store.put(
                    key(id, chunk), encoded.content().array(), encoded.content().limit());
        }
        return same;
    }

    /** The store's location; empty if none is set. */
    @Override
    public String toString() {
        return store.toString();
    }

    private byte[] clusterHash() {
        return Sha256.shortOf(image.get().clusterId());
    }

    private static String prefix(GroupId id, byte[] clusterHash, long uid) {
        return prefix(id) + HexFormat.of().formatHex(clusterHash) + "-" + uid + "/";
    }
}
