package io.raftmq.store.transport.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.transport.net.DiskReport;
import io.raftmq.store.transport.net.NodeAddress;
import org.junit.jupiter.api.Test;

class DiskHealthTest {
    private static final NodeAddress PEER = new NodeAddress("peer", 1);

    private final DiskHealth disks = new DiskHealth();

    @Test
    void onlyAHungNodeYields() {
        disks.measured(new DiskReport(2_900, 20_000));
        assertThat(disks.shouldYieldTo(PEER)).isFalse();
        disks.measured(new DiskReport(3_000, 20_000));
        assertThat(disks.shouldYieldTo(PEER)).isTrue();
    }

    @Test
    void equallySlowDisksMoveNothingEvenIfTheirWritesAlternate() {
        DiskReport inAWrite = new DiskReport(7_000, 8_000);
        DiskReport betweenWrites = new DiskReport(0, 8_000);
        disks.measured(inAWrite);
        disks.reported(PEER, betweenWrites);
        assertThat(disks.shouldYieldTo(PEER)).isFalse();
        assertThat(disks.isSteady(PEER)).isFalse();

        disks.measured(betweenWrites);
        disks.reported(PEER, inAWrite);
        assertThat(disks.isSuspect(PEER)).isFalse();
    }

    @Test
    void aDiskThatHangsForGoodYieldsToASlowOne() {
        disks.reported(PEER, new DiskReport(0, 8_000));
        disks.measured(new DiskReport(24_000, 24_000));
        assertThat(disks.shouldYieldTo(PEER)).isTrue();
    }

    @Test
    void aPeerIsSuspectWhileItHangsAndUnsteadyForLonger() {
        disks.reported(PEER, new DiskReport(1_000, 1_000));
        assertThat(disks.isSteady(PEER)).isFalse();
        assertThat(disks.isSuspect(PEER)).isFalse();
        disks.reported(PEER, new DiskReport(6_000, 6_000));
        assertThat(disks.isSuspect(PEER)).isTrue();
        disks.reported(PEER, new DiskReport(0, 6_000));
        assertThat(disks.isSuspect(PEER)).isFalse();
        assertThat(disks.isSteady(PEER)).isFalse();
        disks.reported(PEER, DiskReport.NONE);
        assertThat(disks.isSteady(PEER)).isTrue();
    }
}
