package io.raftmq.broker.replica.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftmq.client.objectstore.ObjectStore;
import io.raftmq.meta.model.Cluster;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.TierStamp;
import java.io.IOException;
import java.util.HexFormat;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The object that identifies a cluster's store. It has a random key, which the metadata records once, and holds the cluster's id and its last stamp.
 * Nodes that race never overwrite each other's marker, so the store needs no conditional write. Blocks.
 */
final class StoreMarker {
    private static final String PREFIX = "marker/";
    private static final int MAX_BYTES = 1_024;
    private static final Pattern STAMP = Pattern.compile("(?m)^stamp ([0-9a-f]{16}) (\\d{1,18})$");

    record Content(String key, String clusterId, TierStamp stamp) {}

    /** The store responds, but is not the cluster's. */
    static final class WrongStoreException extends IOException {
        private static final long serialVersionUID = 1L;

        WrongStoreException(String message) {
            super(message);
        }
    }

    private final Supplier<MetadataImage> image;
    private final TierStore.@Nullable Registry registry;

    /** As the metadata leader has responded; the image here may lag. */
    private String recorded = "";

    /** @param registry null for an offline tool, which writes no marker */
    StoreMarker(Supplier<MetadataImage> image, TierStore.@Nullable Registry registry) {
        this.image = image;
        this.registry = registry;
    }

    Content verify(ObjectStore store) throws IOException {
        String known = image.get().cluster().tierMarker();
        String key = known.isEmpty() ? establish(store) : known;
        Content content = key.isEmpty() ? null : read(store, key);
        if (content == null) {
            throw new WrongStoreException(
                    "the store " + store + " lacks this cluster's " + (key.isEmpty() ? "marker" : key)
                            + ": check that it is mounted, and that tier.store names the same shared store on every node."
                            + (key.isEmpty()
                                    ? ""
                                    : " If it is the right store, or replaces one that is gone, create that object in it once, with the content "
                                            + image.get().clusterId()));
        }
        return content;
    }

    void stamp(ObjectStore store, String key, TierStamp stamp) throws IOException {
        String line = "stamp " + HexFormat.of().toHexDigits(stamp.writer()) + " " + stamp.counter();
        store.replace(key, (image.get().clusterId() + "\n" + line + "\n").getBytes(UTF_8));
    }

    private static @Nullable Content read(ObjectStore store, String key) throws IOException {
        byte[] bytes = store.get(key, MAX_BYTES);
        if (bytes == null) {
            return null;
        }
        String text = new String(bytes, UTF_8).strip();
        Matcher stamp = STAMP.matcher(text);
        return new Content(
                key,
                text.lines().findFirst().orElse(""),
                stamp.find()
                        ? new TierStamp(HexFormat.fromHexDigitsToLong(stamp.group(1)), Long.parseLong(stamp.group(2)))
                        : TierStamp.NONE);
    }

    private synchronized String establish(ObjectStore store) throws IOException {
        if (registry == null) {
            return find(store);
        }
        if (recorded.isEmpty()) {
            recorded = registry.record("");
        }
        if (recorded.isEmpty()) {
            String key = find(store);
            if (key.isEmpty()) {
                key = PREFIX + UUID.randomUUID();
                store.put(key, (image.get().clusterId() + "\n").getBytes(UTF_8));
                find(store); // another cluster may have done the same
            }
            recorded = registry.record(key);
            if (!recorded.equals(key)) {
                store.delete(key);
            }
        }
        return recorded;
    }

    /** Returns the key of a marker of this cluster, or an empty text. Fails if the store has another cluster's. */
    private String find(ObjectStore store) throws IOException {
        String found = "";
        for (String key : store.list(PREFIX).keySet()) {
            if (key.matches(PREFIX + "[0-9a-f-]{36}") && isOwn(store, key)) {
                found = key;
            }
        }
        return found;
    }

    private boolean isOwn(ObjectStore store, String key) throws IOException {
        Content content = read(store, key);
        if (content == null) {
            return false;
        }
        String owner = content.clusterId();
        Cluster cluster = image.get().cluster();
        if (!owner.equals(cluster.id()) && !cluster.formerIds().contains(owner)) {
            throw new WrongStoreException("the store " + store + " belongs to another cluster, according to its " + key
                    + ": give each cluster its own directory or prefix");
        }
        return true;
    }
}
