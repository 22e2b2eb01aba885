package io.raftmq.broker.request.admin;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.partition.PartitionMachine;
import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.GroupNames;
import io.raftmq.broker.request.common.PartitionLookup;
import io.raftmq.broker.runtime.LeaderContext;
import io.raftmq.broker.runtime.PartitionRuntime;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.GroupLedgerRequest;
import io.raftmq.client.wire.proto.GroupLedgerResponse;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;

/** GROUP_LEDGER: what became of each of a partition's offsets in one group. */
final class GroupLedgerHandler implements ApiHandler {
    private final PartitionLookup partitions;

    GroupLedgerHandler(PartitionLookup partitions) {
        this.partitions = partitions;
    }

    @Override
    public void handle(Call call) {
        GroupLedgerRequest request = call.header(GroupLedgerRequest.parser());
        String name = GroupNames.inPartition(request.getGroup(), request.getDeadLettersOf());
        PartitionRuntime partition = partitions.find(call, request.getTopicUid(), request.getPartition());
        if (partition != null) {
            partition.submitAfterReadBarrier(
                    call, leader -> call.answer(account(leader, name, request).build()));
        }
    }

    private GroupLedgerResponse.Builder account(LeaderContext leader, String name, GroupLedgerRequest request) {
        PartitionMachine machine = leader.machine();
        MetadataImage image = partitions.image();
        String group = request.getGroup();
        String topic = image.topic(request.getTopicUid()).map(Topic::name).orElse("");
        GroupLedgerResponse.Builder account =
                image.isOfDeletedGroup(group, machine.groups().subscriptionVersion(name))
                        ? machine.ledgers().ofAbsent(name)
                        : machine.ledgers().of(name, leader.nowMs());
        GroupLedgerResponse.Builder whole = GroupLedgerResponse.newBuilder()
                .setPresent(account.getPresent())
                .setStarted(true)
                .setTotal(account.getTotal());
        if (topic.equals(SystemTopic.DEAD.of(name))) {
            // After a takeover, the copies that have been mirrored count as dead-lettered in their own topics.
            CommittedOffset position = machine.groups().committed(DeadLetterNames.ofMirror(group));
            long mirrored = position == null ? 0 : position.offset();
            return whole.setCommitted(mirrored).setDeadLettered(account.getTotal() - mirrored);
        } else if (image.group(group)
                .filter(known -> known.classic() && known.mode() == GroupMode.BROADCAST)
                .isPresent()) {
            return whole.setUnknown(account.getTotal()); // its members keep their offsets in local files
        } else if (topic.equals(SystemTopic.RETRY.of(name))) {
            long delayed = machine.waiting().pendingTimers();
            account.setStarted(true)
                    .setTotal(account.getTotal() + delayed)
                    .setRetrying(account.getRetrying() + delayed);
        }
        return account;
    }
}
