package io.raftmq.store.commitlog.write;

/** Asks for space to be given back. */
public final class ReclaimRequest extends Request {
    final double maxLiveShare;
    private volatile long freedBefore;
    private volatile long freed;

    public ReclaimRequest(double maxLiveShare) {
        this.maxLiveShare = maxLiveShare;
    }

    void begin(long freedSoFar) {
        freedBefore = freedSoFar;
    }

    void end(long freedSoFar) {
        freed = freedSoFar - freedBefore;
        complete();
    }

    /** Bytes given back, once complete. */
    public long freed() {
        return freed;
    }
}
