package io.raftmq.broker.gateway.remoting.pop;

import io.raftmq.broker.gateway.common.lease.LeaseCalls;
import io.raftmq.broker.gateway.common.lease.Leased;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.PopReceipt;
import io.raftmq.broker.gateway.remoting.codec.StoredMessageWriter;
import io.raftmq.broker.gateway.remoting.route.Routes;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.proto.Lease;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Encodes the messages that a pop has leased, and withholds those that a push consumer would ack without calling its listener. Used
 * by one thread at a time.
 */
final class PopDelivery {
    static final String EXHAUSTED = "the consumer's maxReconsumeTimes is used up";

    /** At its limit, a push consumer acks a failed message that is older than this. */
    private static final long ACKED_AGE_MS = TimeUnit.HOURS.toMillis(4);

    @SuppressWarnings("ArrayRecordComponent")
    private record Encoded(int priority, byte[] bytes) {}

    private final Pop pop;
    private final boolean push;
    private final OptionalInt maxRetries;
    private final boolean deadLetters;
    private final List<PopReceipt> delivered = new ArrayList<>();
    private final List<PopReceipt> exhausted = new ArrayList<>();
    private final List<PopReceipt> unsubscribed = new ArrayList<>();

    /**
     * @param maxRetries of a push consumer, if it has told
     * @param deadLetters whether the group gives messages up
     */
    PopDelivery(Pop pop, boolean push, OptionalInt maxRetries, boolean deadLetters) {
        this.pop = pop;
        this.push = push;
        this.maxRetries = maxRetries;
        this.deadLetters = deadLetters;
    }

    Command encode(Leased leased, StoredMessageWriter writer) {
        long uid = leased.source().topicUid();
        int partition = leased.source().partition();
        long popTimeMs = pop.clientNowMs();
        int invisibleMs = pop.demand().invisibleMs();
        int limit = push && deadLetters ? Math.max(0, maxRetries.orElse(Integer.MAX_VALUE)) : Integer.MAX_VALUE;
        Set<String> tags = push ? pop.tags() : Set.of();
        List<Encoded> messages = new ArrayList<>();
        leased.decode((stored, index) -> {
            Lease lease = leased.leases().get(index);
            MessageRecord message = stored.message();
            int failures = lease.getAttempt() - 1;
            PopReceipt.Kind kind = failures < limit ? PopReceipt.Kind.PUSH : PopReceipt.Kind.LAST;
            PopReceipt receipt = new PopReceipt(
                    push ? kind : PopReceipt.Kind.DIRECT, uid, partition, stored.offset(), lease.getLeaseId());
            if (failures > limit) {
                exhausted.add(receipt);
            } else if (!tags.isEmpty() && (message.tag() == null || !tags.contains(message.tag()))) {
                unsubscribed.add(receipt); // a retry that no filter matches any more goes to any member
            } else {
                delivered.add(receipt);
                byte[] bytes = writer.writePopped(
                        new StoredMessageWriter.Place(pop.topic(), uid, partition, stored.offset(), false),
                        stored.storeTimeMs(),
                        message,
                        receipt.encode(pop.group(), Routes.BROKER, popTimeMs, invisibleMs),
                        push ? shownRetries(failures, popTimeMs + invisibleMs - message.bornMs()) : failures);
                messages.add(new Encoded(message.messageGroup() == null ? message.priority() : 0, bytes));
            }
        });
        if (delivered.isEmpty()) {
            return pop.empty();
        }
        // Without these the client replaces the receipts by its own.
        Map<String, String> fields = pop.fields(popTimeMs);
        String queue = "0 " + partition + " ";
        fields.put("startOffsetInfo", queue + delivered.get(0).offset());
        fields.put(
                "msgOffsetInfo",
                delivered.stream()
                        .map(each -> Long.toString(each.offset()))
                        .collect(Collectors.joining(",", queue, "")));
        messages.sort(Comparator.comparingInt(each -> -each.priority()));
        return pop.request()
                .success()
                .withFields(fields)
                .withBody(StoredMessageWriter.concat(
                        messages.stream().map(Encoded::bytes).toList()));
    }

    /** Stays below the consumer's limit, so that it never gives a message up by itself. With a limit of 0 that may take -1. */
    private int shownRetries(int failures, long ageAtExpiryMs) {
        int limit = maxRetries.orElse(1);
        return limit == 0 && ageAtExpiryMs < ACKED_AGE_MS ? 0 : Math.min(failures, limit - 1);
    }

    List<PopReceipt> delivered() {
        return delivered;
    }

    /** If this fails, their leases run out, and they are withheld again. */
    void settleWithheld(PopLeases leases) {
        for (PopReceipt receipt : exhausted) {
            var unused = leases.settle(receipt, LeaseCalls.Kind.DEAD_LETTER, 0, EXHAUSTED);
        }
        for (PopReceipt receipt : unsubscribed) {
            var unused = leases.settle(
                    receipt, LeaseCalls.Kind.RETRY_BY_POLICY, 0, "the consumer does not subscribe to its tag");
        }
    }
}
