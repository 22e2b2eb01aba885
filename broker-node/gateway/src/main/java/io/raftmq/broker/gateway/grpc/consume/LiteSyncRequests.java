package io.raftmq.broker.gateway.grpc.consume;

import io.raftmq.broker.gateway.grpc.codec.Names;
import io.raftmq.broker.gateway.grpc.codec.StatusException;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.proto.OffsetOption;
import io.raftmq.broker.gateway.grpc.proto.SyncLiteSubscriptionRequest;
import io.raftmq.client.wire.KeyedPartition;
import io.raftmq.client.wire.proto.SyncLiteRequest;
import io.raftmq.client.wire.proto.SyncLiteRequest.Action;
import io.raftmq.meta.model.Topic;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Translates a SyncLiteSubscription request into one for each partition that it concerns. */
final class LiteSyncRequests {
    private LiteSyncRequests() {}

    /** The action, names and start, once they are checked. */
    static SyncLiteRequest.Builder read(SyncLiteSubscriptionRequest request, int quota) {
        if (request.getLiteTopicSetCount() > quota) {
            throw new StatusException(
                    Code.LITE_SUBSCRIPTION_QUOTA_EXCEEDED,
                    "a consumer subscribes to at most " + quota
                            + " lite topics; add consumers, or raise that with raftmq group alter --lite-quota");
        }
        request.getLiteTopicSetList().forEach(Names::checkLiteTopic);
        SyncLiteRequest.Builder sync = SyncLiteRequest.newBuilder().addAllLiteTopics(request.getLiteTopicSetList());
        return switch (request.getAction()) {
            case PARTIAL_ADD -> withStart(sync.setAction(Action.ADD), request.getOffsetOption());
            case PARTIAL_REMOVE -> sync.setAction(Action.REMOVE);
            case COMPLETE_ADD -> sync.setAction(Action.REPLACE);
            case COMPLETE_REMOVE -> sync.setAction(Action.REMOVE_ALL).clearLiteTopics();
            case UNRECOGNIZED -> throw new StatusException(Code.BAD_REQUEST, "the subscription action is unknown");
        };
    }

    private static SyncLiteRequest.Builder withStart(SyncLiteRequest.Builder sync, OffsetOption option) {
        if (option.getOffset() < 0 || option.getTailN() < 0 || option.getTimestamp() < 0) {
            throw new StatusException(Code.BAD_REQUEST, "an offset option must not be negative");
        }
        return switch (option.getOffsetTypeCase()) {
            case OFFSET -> sync.setOffset(option.getOffset());
            case TAIL_N -> sync.setTail(option.getTailN());
            case TIMESTAMP -> sync.setTimeMs(option.getTimestamp());
            case POLICY, OFFSETTYPE_NOT_SET ->
                switch (option.getPolicy()) {
                    case LAST -> sync;
                    case MIN -> sync.setEarliest(true);
                    case MAX -> sync.setLatest(true);
                    case UNRECOGNIZED -> throw new StatusException(Code.BAD_REQUEST, "the offset policy is unknown");
                };
        };
    }

    /** A complete set also goes to the partitions in which it has no name. */
    static List<SyncLiteRequest> split(SyncLiteRequest sync, Topic topic) {
        Map<Integer, List<String>> names = sync.getLiteTopicsList().stream()
                .distinct()
                .collect(Collectors.groupingBy(
                        name -> KeyedPartition.of(name, topic.firstPartitions()), TreeMap::new, Collectors.toList()));
        if (sync.getAction() == Action.REPLACE || sync.getAction() == Action.REMOVE_ALL) {
            for (int partition = 0; partition < topic.firstPartitions(); partition++) {
                names.putIfAbsent(partition, List.of());
            }
        }
        SyncLiteRequest common =
                sync.toBuilder().clearLiteTopics().setTopicUid(topic.uid()).build();
        return names.entrySet().stream()
                .map(each -> common.toBuilder()
                        .setPartition(each.getKey())
                        .addAllLiteTopics(each.getValue())
                        .build())
                .toList();
    }
}
