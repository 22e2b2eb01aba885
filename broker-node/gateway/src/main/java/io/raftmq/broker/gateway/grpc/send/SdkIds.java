package io.raftmq.broker.gateway.grpc.send;

import io.raftmq.broker.gateway.grpc.session.Client;
import io.raftmq.client.wire.KeyHash;
import io.raftmq.meta.model.Topic;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The message ids of RocketMQ's gRPC SDKs. Most make one for each send call and keep it for the retries. It is 17 bytes in hex: version 1,
 * MAC address, process id, the time in whole seconds, and a counter.
 */
final class SdkIds {
    private static final int LENGTH = 34;
    private static final int COUNTER_AT = 26;
    /** Runs of 16 consecutive ids take the partitions in turn, so that a run can share a batch. */
    private static final int RUN_BITS = 4;

    private SdkIds() {}

    /**
     * Python's retries take the latest id of the application's message object, and a C++ receipt returns the message with its id. Two
     * sends of one object can then equal a send and its retry.
     */
    static boolean areUniqueToASend(Client client) {
        return !client.isPython() && !client.isCpp();
    }

    /** Any other id was chosen by an application, which may repeat it. */
    static boolean isGenerated(@Nullable String id) {
        if (id == null || id.length() != LENGTH || !id.startsWith("01")) {
            return false;
        }
        for (int i = 0; i < LENGTH; i++) {
            if (!HexFormat.isHexDigit(id.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    /** The id's partition, followed by those that it had while the topic was smaller. An added partition takes only its share of ids. */
    static List<Integer> partitions(String clientId, String id, Topic topic) {
        long run = KeyHash.of(clientId) + (HexFormat.fromHexDigits(id, COUNTER_AT, LENGTH) >>> RUN_BITS);
        SplittableRandom draws = new SplittableRandom(run);
        List<Integer> partitions = new ArrayList<>(2);
        partitions.add(Math.floorMod(run, Math.min(topic.firstPartitions(), topic.writeQueues())));
        for (int added = topic.firstPartitions(); added < topic.writeQueues(); added++) {
            if (Math.floorMod(draws.nextLong(), added + 1) == 0) {
                partitions.add(0, added);
            }
        }
        return partitions;
    }
}
