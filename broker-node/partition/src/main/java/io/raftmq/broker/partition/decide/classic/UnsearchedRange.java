package io.raftmq.broker.partition.decide.classic;

/** The offsets from the position of a classic group's filter up to a pull's offset. The filter may match none of them. */
public record UnsearchedRange(long filter, long from, long to) {
    public UnsearchedRange startingAt(long offset) {
        return new UnsearchedRange(filter, offset, to);
    }
}
