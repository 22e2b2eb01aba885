package io.raftmq.store.commitlog.segment;

import java.math.BigInteger;
import java.util.OptionalLong;

/**
 * Finds a salt that gives the observed {@link Checksums#mask masks}, each the upper half of {@code (salt ^ offset) * factor}. The difference
 * of two such products depends only on the salt's bits in which the offsets differ. So each mask reveals those bits, and narrows the
 * lower half of the reference's product.
 */
final class SaltSolver {
    private static final long LOW = 0xFFFF_FFFFL;
    private static final long INVERSE = BigInteger.valueOf(Checksums.MASK_FACTOR)
            .modInverse(BigInteger.ONE.shiftLeft(Long.SIZE))
            .longValue();

    private final long reference;
    private final long upperHalf;
    private long minLowerHalf;
    private long maxLowerHalf = LOW;
    private long knownBits;
    private long knownValue;

    SaltSolver(long referenceOffset, int mask) {
        reference = referenceOffset;
        upperHalf = (long) mask << Integer.SIZE;
    }

    /** Returns false, and changes nothing, if the mask contradicts the earlier ones. */
    boolean add(long offset, int mask) {
        long open = (offset ^ reference) & ~knownBits;
        long guess = 0;
        do {
            long salt = knownValue | guess;
            long difference = ((salt ^ offset) - (salt ^ reference)) * Checksums.MASK_FACTOR;
            long min = ((long) mask << Integer.SIZE) - difference - upperHalf;
            if (min <= maxLowerHalf && min >= minLowerHalf - LOW) {
                minLowerHalf = Math.max(minLowerHalf, min);
                maxLowerHalf = Math.min(maxLowerHalf, min + LOW);
                knownBits |= open;
                knownValue = salt;
                return true;
            }
            guess = nextSubset(guess, open);
        } while (guess != 0);
        return false;
    }

    /** A salt that gives all the accepted masks. It need not be the original one. */
    OptionalLong salt() {
        long guess = 0;
        do {
            long lowerHalf = (((knownValue | guess) ^ reference) * Checksums.MASK_FACTOR) & LOW;
            long salt = ((upperHalf | lowerHalf) * INVERSE) ^ reference;
            if (lowerHalf >= minLowerHalf && lowerHalf <= maxLowerHalf && (salt & knownBits) == knownValue) {
                return OptionalLong.of(salt);
            }
            guess = nextSubset(guess, LOW & ~knownBits);
        } while (guess != 0);
        return OptionalLong.empty();
    }

    /** Counts through the subsets of the bits; 0 follows the last. */
    private static long nextSubset(long subset, long bits) {
        return (subset - bits) & bits;
    }
}
