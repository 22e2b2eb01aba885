package io.raftmq.store.transport.liveness;

import com.alipay.sofa.jraft.core.Scheduler;
import com.alipay.sofa.jraft.util.NamedThreadFactory;
import com.alipay.sofa.jraft.util.SPI;
import com.alipay.sofa.jraft.util.timer.DefaultRaftTimerFactory;
import com.alipay.sofa.jraft.util.timer.HashedWheelTimer;
import com.alipay.sofa.jraft.util.timer.RaftTimerFactory;
import com.alipay.sofa.jraft.util.timer.Timer;
import java.util.concurrent.TimeUnit;

/** Firable timers that cost little while idle; found by JRaft through {@code META-INF/services}. */
@SPI(name = "raftmq", priority = 100)
public final class FirableTimerFactory implements RaftTimerFactory {
    private static final long READ_TIMEOUT_TICK_MILLIS = 50;

    private final TimerThread elections = new TimerThread("JRaft-Global-ElectionTimer");
    private final TimerThread votes = new TimerThread("JRaft-Global-VoteTimer");
    private final TimerThread stepDowns = new TimerThread("JRaft-Global-StepDownTimer");
    private final RaftTimerFactory stock = new DefaultRaftTimerFactory();

    @Override
    public Timer getElectionTimer(boolean shared, String name) {
        return FirableTimers.wrap(name, elections.newTimer());
    }

    @Override
    public Timer getVoteTimer(boolean shared, String name) {
        return FirableTimers.wrap(name, votes.newTimer());
    }

    @Override
    public Timer getStepDownTimer(boolean shared, String name) {
        return FirableTimers.wrap(name, stepDowns.newTimer());
    }

    @Override
    public Timer getSnapshotTimer(boolean shared, String name) {
        return stock.getSnapshotTimer(shared, name);
    }

    @Override
    public Scheduler getRaftScheduler(boolean shared, int workerCount, String name) {
        return new RetryScheduler(stock.getRaftScheduler(shared, workerCount, name));
    }

    /** JRaft times out read barriers with it. They are many and have seconds, which suits a coarse wheel. */
    @Override
    public Timer createTimer(String name) {
        return new HashedWheelTimer(
                new NamedThreadFactory(name, true), READ_TIMEOUT_TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public Scheduler createScheduler(int workerCount, String name) {
        return stock.createScheduler(workerCount, name);
    }
}
