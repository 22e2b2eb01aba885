package capacity;

import io.raftmq.client.Message;
import java.util.stream.LongStream;

/** One kind of state with which a partition is filled. */
interface Load {
    long fullSize();

    /** Changes settings of the loaded topic, before anything is sent to it. */
    default void prepare(Session session) {}

    /** Adds the items from {@code from} up to {@code to}, and leaves the session's group with nothing to receive if it is measured. */
    void fill(Session session, long from, long to) throws Exception;

    /** Makes a message of the healthy traffic use the feature that is loaded. No number occurs twice. */
    default Message.Builder healthy(Message.Builder message, long number) {
        return message;
    }

    /** Compares traffic on the two partitions, and prints the result. */
    default void measure(Healthy healthy, Session loaded, Session control, int turns) {
        Healthy.compare(loaded, control, turns, healthy::round).print("healthy traffic");
    }

    /** Throws unless the state is in force, and otherwise says what it checked. */
    String verify(Session session, long size) throws Exception;

    /** Up to 1,000 item numbers, evenly spread from the first to the last. */
    static long[] sample(long size) {
        return LongStream.range(0, 1_000).map(i -> i * (size - 1) / 999).distinct().toArray();
    }

    /** A one-to-one mapping that destroys order, since sorted keys would spare RocksDB its compactions. */
    static long scatter(long number) {
        return number * 0x9E3779B97F4A7C15L;
    }

    static void expect(String what, Object expected, Object actual) {
        if (!expected.equals(actual)) {
            throw new IllegalStateException(what + ": expected " + expected + ", but found " + actual);
        }
    }
}
