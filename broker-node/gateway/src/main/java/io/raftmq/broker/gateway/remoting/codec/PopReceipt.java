package io.raftmq.broker.gateway.remoting.codec;

import io.raftmq.client.wire.LeaseDigest;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What settles a popped message, through any node. It grants nothing, since every request is authorized.
 *
 * <p>RocketMQ's receipt has eight words, and clients return a ninth with them, which holds the lease. They drop it in a batch ack
 * and after a change of the invisible time. The fourth word, RocketMQ's revive queue, therefore has a digest of the lease, the
 * topic and the group.
 *
 * @param leaseId or its {@link LeaseDigest}
 */
public record PopReceipt(Kind kind, long topicUid, int partition, long offset, long leaseId) {
    public static final String PROPERTY = "POP_CK";

    private static final Pattern TEXT =
            Pattern.compile("(?:\\S++ ){3}(-?\\d++)(?: \\S++){3,4}?(?: (DIRECT|PUSH|LAST)\\.(\\d++)\\.(\\d++))?");

    /** Decides what a change of the invisible time means. The names are part of the receipts that clients hold. */
    public enum Kind {
        /** The application pops by itself, and moves the end of the lease. */
        DIRECT,
        /** A push consumer's listener has failed. */
        PUSH,
        /** The same, in the last attempt that the consumer allows. */
        LAST
    }

    public String encode(String group, String broker, long popTimeMs, int invisibleMs) {
        return offset + " " + popTimeMs + " " + invisibleMs + " " + reviveQueue(group) + " 0 " + broker + " "
                + partition + " " + offset + " " + kind + "." + topicUid + "." + leaseId;
    }

    public int reviveQueue(String group) {
        return (leaseId < 0 ? (int) leaseId : LeaseDigest.of(leaseId)) ^ scope(group, topicUid, partition);
    }

    /**
     * The receipt in an ack, or in a change of the invisible time.
     *
     * @param topicUid of the request's topic, for a receipt without the ninth word
     */
    public static PopReceipt read(Command request, String group, LongSupplier topicUid) {
        int partition = request.integer("queueId");
        long offset = request.number("offset");
        Matcher text = TEXT.matcher(request.text("extraInfo"));
        if (!text.matches() || partition < 0 || offset < 0) {
            throw invalid(group);
        }
        try {
            int reviveQueue = Integer.parseInt(text.group(1));
            PopReceipt receipt = text.group(2) == null
                    ? ofReviveQueue(reviveQueue, group, topicUid.getAsLong(), partition, offset)
                    : new PopReceipt(
                            Kind.valueOf(text.group(2)),
                            Long.parseLong(text.group(3)),
                            partition,
                            offset,
                            Long.parseLong(text.group(4)));
            if (receipt.reviveQueue(group) != reviveQueue) {
                throw invalid(group);
            }
            return receipt;
        } catch (NumberFormatException tooLarge) {
            throw invalid(group);
        }
    }

    public static PopReceipt ofReviveQueue(int reviveQueue, String group, long topicUid, int partition, long offset) {
        if (partition < 0 || offset < 0) {
            throw invalid(group);
        }
        return new PopReceipt(
                Kind.DIRECT,
                topicUid,
                partition,
                offset,
                LeaseDigest.asId(reviveQueue ^ scope(group, topicUid, partition)));
    }

    private static int scope(String group, long topicUid, int partition) {
        return LeaseDigest.of((topicUid << Short.SIZE) + partition) * 31 + group.hashCode();
    }

    private static RefusedException invalid(String group) {
        return new RefusedException(
                ResponseCode.INVALID_PARAMETER,
                "the receipt was not issued to group " + group + " for this queue; use the message's property "
                        + PROPERTY);
    }
}
