package io.raftmq.broker.monitor.stats;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.metrics.BrokerCounters;
import io.raftmq.broker.metrics.PartitionCounters;
import io.raftmq.broker.replica.runtime.Partitions;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.store.GroupId;
import org.junit.jupiter.api.Test;

class LedPartitionsTest {
    @Test
    void aNodeThatNobodyMonitorsForgetsTheCountersOfDeletedGroups() {
        BrokerCounters counters = new BrokerCounters();
        PartitionCounters partition = counters.partition(new GroupId(7, 0));
        partition.delivered("deleted", 3, 300);

        new LedPartitions(new Partitions(), counters).forgetDeleted(MetadataImage.EMPTY);

        assertThat(partition.groups()).isEmpty();
        assertThat(partition.out().messages()).isEqualTo(3);
    }
}
