package io.raftmq.broker.request.routing;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.raftmq.broker.api.Request;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import io.raftmq.client.wire.proto.FetchRequest;
import io.raftmq.client.wire.proto.ProduceRequest;
import io.raftmq.store.GroupId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Where a request must be served, read from the fields that all partition requests share.
 *
 * @param topicUid 0 if the request is not for a partition, so that any node can serve it
 * @param waitMs how long the request may wait at the node as a long poll
 */
record Target(long topicUid, int partition, int waitMs) {
    /** By request type. Protobuf builds a string for each lookup by name. */
    private static final Map<Descriptor, Fields> FIELDS = new ConcurrentHashMap<>();

    private record Fields(
            @Nullable FieldDescriptor topicUid,
            @Nullable FieldDescriptor partition,
            @Nullable FieldDescriptor waitMs) {
        static Fields of(Descriptor type) {
            return new Fields(
                    type.findFieldByName("topic_uid"),
                    type.findFieldByName("partition"),
                    type.findFieldByName("max_wait_ms"));
        }
    }

    static Target of(Request<?> request) {
        Message header = request.header();
        // The most frequent requests avoid reflection.
        if (header instanceof ProduceRequest send) {
            return new Target(send.getTopicUid(), send.getPartition(), 0);
        }
        if (header instanceof FetchRequest fetch) {
            return new Target(fetch.getTopicUid(), fetch.getPartition(), Math.max(0, fetch.getMaxWaitMs()));
        }
        if (header instanceof ClassicQueueRequest queue) {
            return new Target(queue.getTopicUid(), queue.getPartition(), 0);
        }
        Fields fields = FIELDS.computeIfAbsent(header.getDescriptorForType(), Fields::of);
        int waitMs = Math.max(0, number(header, fields.waitMs()).intValue());
        return request.api().isForPartitionLeader()
                ? new Target(
                        number(header, fields.topicUid()).longValue(),
                        number(header, fields.partition()).intValue(),
                        waitMs)
                : new Target(0, 0, waitMs);
    }

    GroupId group() {
        return new GroupId(topicUid, partition);
    }

    boolean isPartition() {
        return topicUid > 0 && partition >= 0;
    }

    private static Number number(Message header, @Nullable FieldDescriptor field) {
        return field == null ? 0 : (Number) header.getField(field);
    }
}
