package io.raftmq.store.transport.net;

import org.jspecify.annotations.Nullable;

/** Is told how connections fare. Called on event loops: must return at once. */
public interface LinkObserver {
    /** A connection with {@code peer}, dialled by either side, has been agreed on. */
    void onUp(NodeAddress peer);

    /** A connection with {@code peer} that was up is gone. */
    void onDown(NodeAddress peer);

    /** Bytes came from {@code peer}. */
    void onHeard(NodeAddress peer);

    /** Whatever had come from {@code peer} was read. Called regularly, also while no connection stands. */
    void onTurn(NodeAddress peer);

    /**
     * {@code peer} answered a ping.
     *
     * @param roundTripNanos since the ping was sent
     * @param peerClockMillis its wall clock when it answered
     */
    void onPong(NodeAddress peer, long roundTripNanos, long peerClockMillis);

    /** A timer on an event loop ran this much later than it was due. */
    default void onLate(long nanos) {}

    /** What overload adds to the timeouts of a connection with {@code peer}, which is null before its hello. */
    default long slackNanos(@Nullable NodeAddress peer) {
        return 0;
    }

    /** {@code peer} reported on its disk in a pong. */
    default void onDiskReport(NodeAddress peer, DiskReport report) {}

    /** What this node's pongs report. */
    default DiskReport diskReport() {
        return DiskReport.NONE;
    }
}
