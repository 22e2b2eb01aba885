package io.raftmq.broker.routing;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.raftmq.broker.api.Request;

/**
 * Where a request must be served, read from the fields that all partition requests share.
 *
 * @param topicUid 0 if the request is not for a partition, so that any node can serve it
 * @param waitMs how long the request may wait at the node as a long poll
 */
record Target(long topicUid, int partition, int waitMs) {
    static Target of(Request<?> request) {
        Message header = request.header();
        int waitMs = Math.max(0, number(header, "max_wait_ms").intValue());
        return request.api().isForPartitionLeader()
                ? new Target(
                        number(header, "topic_uid").longValue(),
                        number(header, "partition").intValue(),
                        waitMs)
                : new Target(0, 0, waitMs);
    }

    boolean isPartition() {
        return topicUid > 0 && partition >= 0;
    }

    private static Number number(Message header, String name) {
        FieldDescriptor field = header.getDescriptorForType().findFieldByName(name);
        return field == null ? 0 : (Number) header.getField(field);
    }
}
