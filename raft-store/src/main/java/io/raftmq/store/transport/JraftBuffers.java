package io.raftmq.store.transport;

/**
 * The buffers in which JRaft gathers entries for a follower, up to two mebibytes each. JRaft keeps used ones for each thread
 * that ever asked for one, and on behalf of each thread that gave one back, without a common bound: some minutes of load
 * filled a heap of 512 MiB with them. So none are kept. Few are asked for, since payloads {@link PayloadBypass bypass} them.
 */
final class JraftBuffers {
    /** Read once by JRaft, when it first needs such a buffer. */
    private static final String KEPT = "jraft.recyclers.maxCapacityPerThread";

    private JraftBuffers() {}

    /** To be called before JRaft is used; an operator's own value stands. The property is set only while JRaft reads it. */
    static synchronized void keepNone() {
        if (System.getProperty(KEPT) != null) {
            return;
        }
        System.setProperty(KEPT, "0");
        try {
            Class.forName("com.alipay.sofa.jraft.util.Recyclers");
        } catch (ClassNotFoundException ignored) {
            // JraftHooks reports a missing class, with the remedy.
        } finally {
            System.clearProperty(KEPT);
        }
    }
}
