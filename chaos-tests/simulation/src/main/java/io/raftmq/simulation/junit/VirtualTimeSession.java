package io.raftmq.simulation.junit;

import io.raftmq.simulation.Simulation;
import io.raftmq.simulation.agent.Agent;
import io.raftmq.simulation.hooks.Clocks;
import io.raftmq.simulation.hooks.Processes;
import io.raftmq.simulation.scheduler.Scheduler;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** Runs JUnit on virtual time if the agent is installed. The build tool's threads and timeouts around it keep real time. */
public final class VirtualTimeSession implements LauncherSessionListener, TestExecutionListener {
    static {
        if (Agent.isInstalled()) {
            Linux.enlargeFutexTable();
            CoreAffinity.install();
        }
    }

    private boolean entered;

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        if (Agent.isInstalled() && !Simulation.isActive()) {
            session.getLauncher().registerTestExecutionListeners(this);
            Scheduler.enter();
            entered = true;
        }
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (test.getSource().orElse(null) instanceof ClassSource source) {
            Scheduler.random()
                    .setSeed(31 * Scheduler.SEED + source.getClassName().hashCode());
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (test.getSource().orElse(null) instanceof ClassSource) {
            System.out.printf(
                    "Virtual time after %s (-Dsimulation.seed=%d -Dsimulation.epoch=%d): %s%n",
                    test.getDisplayName(), Scheduler.SEED, Clocks.EPOCH_MILLIS, Scheduler.summary());
        }
    }

    @Override
    public void launcherSessionClosed(LauncherSession session) {
        if (!entered) {
            return;
        }
        try {
            Processes.runShutdownHooks();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            entered = false;
            Scheduler.leave();
        }
    }
}
