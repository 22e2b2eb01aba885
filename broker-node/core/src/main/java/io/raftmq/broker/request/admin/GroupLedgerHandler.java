package io.raftmq.broker.request.admin;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.partition.PartitionMachine;
import io.raftmq.broker.partition.query.GroupLedgers;
import io.raftmq.broker.replica.runtime.LeaderContext;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.GroupNames;
import io.raftmq.broker.request.common.PartitionLookup;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.GroupLedgerRequest;
import io.raftmq.client.wire.proto.GroupLedgerResponse;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;

/** GROUP_LEDGER: what became of each of a partition's offsets in one group. */
final class GroupLedgerHandler implements ApiHandler<GroupLedgerRequest> {
    private static final int ROWS_PER_TASK = 2_000;

    private final PartitionLookup partitions;

    GroupLedgerHandler(PartitionLookup partitions) {
        this.partitions = partitions;
    }

    @Override
    public void handle(Call call, GroupLedgerRequest request) {
        String name = GroupNames.inPartition(request.getGroup(), request.getDeadLettersOf());
        PartitionRuntime partition = partitions.find(call, request.getTopicUid(), request.getPartition());
        if (partition != null) {
            partition.submitAfterReadBarrier(
                    call, leader -> new Inquiry(call, partition, request, name, leader).step(leader));
        }
    }

    /** One request, which gives way to the partition's other work between its steps. */
    private final class Inquiry {
        private final Call call;
        private final PartitionRuntime partition;
        private final GroupLedgerRequest request;
        private final String name;
        private final LeaderContext leadership;
        private final GroupLedgers.Reading reading;
        private final long delayed;

        Inquiry(Call call, PartitionRuntime partition, GroupLedgerRequest request, String name, LeaderContext leader) {
            this.call = call;
            this.partition = partition;
            this.request = request;
            this.name = name;
            leadership = leader;
            PartitionMachine machine = leader.machine();
            reading = partitions
                            .image()
                            .isOfDeletedGroup(
                                    request.getGroup(), machine.groups().subscriptionVersion(name))
                    ? machine.ledgers().ofAbsent(name)
                    : machine.ledgers().of(name, leader.nowMs());
            delayed = machine.waiting().pendingTimers();
        }

        void step(LeaderContext leader) {
            if (!call.isOpen()) {
                call.abandon();
            } else if (leader != leadership || reading.isOutdated()) {
                call.fail(ErrorCode.BUSY, "the partition changed while its ledger was read; retry");
            } else if (reading.step(ROWS_PER_TASK)) {
                call.answer(withClassicRules(reading.finish(), leader.machine(), delayed, name, request)
                        .build());
            } else {
                partition.resume(call, this::step);
            }
        }
    }

    private GroupLedgerResponse.Builder withClassicRules(
            GroupLedgerResponse.Builder account,
            PartitionMachine machine,
            long delayed,
            String name,
            GroupLedgerRequest request) {
        MetadataImage image = partitions.image();
        String group = request.getGroup();
        String topic = image.topic(request.getTopicUid()).map(Topic::name).orElse("");

        GroupLedgerResponse.Builder whole = GroupLedgerResponse.newBuilder()
                .setPresent(account.getPresent())
                .setStarted(true)
                .setTotal(account.getTotal());
        if (topic.equals(SystemTopic.DEAD.of(name))) {
            // A copy that has become a letter of its original's partition counts as dead-lettered there.
            long mirrored = Math.max(
                    0,
                    machine.deadLetters().transferred(group)
                            - machine.deadLetters().held(group));
            return whole.setCommitted(mirrored).setDeadLettered(account.getTotal() - mirrored);
        } else if (image.group(group)
                .filter(known -> known.classic() && known.mode() == GroupMode.BROADCAST)
                .isPresent()) {
            return whole.setUnknown(account.getTotal()); // its members keep their offsets in local files
        } else if (topic.equals(SystemTopic.RETRY.of(name))) {

            account.setStarted(true)
                    .setTotal(account.getTotal() + delayed)
                    .setRetrying(account.getRetrying() + delayed);
        }
        return account;
    }
}
