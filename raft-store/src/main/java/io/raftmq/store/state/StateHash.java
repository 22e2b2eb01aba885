package io.raftmq.store.state;

import java.util.HexFormat;

/** The first 128 bits of the SHA-256 that {@link StateHasher} computes. */
public record StateHash(long high, long low) {
    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(high) + HexFormat.of().toHexDigits(low);
    }
}
