package io.raftmq.broker.partition.model.transaction;

import io.raftmq.broker.partition.model.time.Timeline;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The transactions as applied: the open ones in memory, decisions where {@link Memory} finds them. */
public final class AppliedTransactions implements Transactions {
    private static final Comparator<OpenTransaction> BY_CHECK =
            Comparator.comparingLong(OpenTransaction::nextCheckMs).thenComparingLong(OpenTransaction::id);
    private static final Comparator<OpenTransaction> BY_EXPIRY =
            Comparator.comparingLong(OpenTransaction::expiresAtMs).thenComparingLong(OpenTransaction::id);

    /** Where decisions are looked up. */
    public interface Memory {
        @Nullable
        Decided decided(long id);
    }

    private final Memory memory;
    private final TreeMap<Long, OpenTransaction> byId = new TreeMap<>();
    private final Map<String, Map<String, TreeSet<OpenTransaction>>> byGroupAndOwner = new HashMap<>();
    private final TreeSet<OpenTransaction> byExpiry = new TreeSet<>(BY_EXPIRY);
    private long forgottenBelow;

    public AppliedTransactions(Memory memory, long forgottenBelow) {
        this.memory = memory;
        this.forgottenBelow = forgottenBelow;
    }

    @Override
    public @Nullable OpenTransaction open(long id) {
        return byId.get(id);
    }

    @Override
    public @Nullable Decided decided(long id) {
        return id < forgottenBelow ? null : memory.decided(id);
    }

    @Override
    public long forgottenBelow() {
        return forgottenBelow;
    }

    @Override
    public int size() {
        return byId.size();
    }

    @Override
    public List<OpenTransaction> due(String group, Predicate<String> owners, long nowMs, int most) {
        List<OpenTransaction> due = new ArrayList<>();
        queues(group, owners)
                .forEach(queue -> queue.stream()
                        .takeWhile(each -> each.nextCheckMs() <= nowMs)
                        .limit(most)
                        .forEach(due::add));
        return due.stream().sorted(BY_CHECK).limit(most).toList();
    }

    private Stream<TreeSet<OpenTransaction>> queues(String group, Predicate<String> owners) {
        return byGroupAndOwner.getOrDefault(group, Map.of()).entrySet().stream()
                .filter(entry -> owners.test(entry.getKey()))
                .map(Map.Entry::getValue);
    }

    @Override
    public List<OpenTransaction> expired(Timeline timeline, long nowMs, int most) {
        List<OpenTransaction> expired = new ArrayList<>();
        for (OpenTransaction each : byExpiry) {
            if (each.expiresAtMs() > nowMs || expired.size() >= most) {
                break;
            }
            if (each.isExpired(timeline, nowMs)) {
                expired.add(each);
            }
        }
        return expired;
    }

    @Override
    public void put(OpenTransaction transaction) {
        remove(transaction.id());
        byId.put(transaction.id(), transaction);
        byGroupAndOwner
                .computeIfAbsent(transaction.group(), group -> new HashMap<>())
                .computeIfAbsent(transaction.owner(), owner -> new TreeSet<>(BY_CHECK))
                .add(transaction);
        byExpiry.add(transaction);
    }

    /** The decision itself is kept by whoever {@link Memory} asks. */
    @Override
    public void decide(long id, Decided decided) {
        remove(id);
    }

    @Override
    public void forget(long belowId) {
        forgottenBelow = Math.max(forgottenBelow, belowId);
    }

    /** When the next question to {@code group} is due; Long.MAX_VALUE if it has no open transaction. */
    public long nextCheckAt(String group, Predicate<String> owners) {
        return queues(group, owners)
                .mapToLong(queue -> queue.first().nextCheckMs())
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** How many of a producer group are open. */
    public int sizeOf(String group) {
        int size = 0;
        for (TreeSet<OpenTransaction> ofOwner :
                byGroupAndOwner.getOrDefault(group, Map.of()).values()) {
            size += ofOwner.size();
        }
        return size;
    }

    /** Long.MAX_VALUE if none is open. */
    public long firstOpenId() {
        return byId.isEmpty() ? Long.MAX_VALUE : byId.firstKey();
    }

    /** The producer groups that have a check due. */
    public List<String> groupsDue(long nowMs) {
        return byGroupAndOwner.keySet().stream()
                .filter(group -> nextCheckAt(group, owner -> true) <= nowMs)
                .toList();
    }

    /** The open ones from {@code fromId} on, by id. */
    public Collection<OpenTransaction> openFrom(long fromId) {
        NavigableMap<Long, OpenTransaction> rest = byId.tailMap(fromId, true);
        return rest.values();
    }

    private void remove(long id) {
        OpenTransaction before = byId.remove(id);
        if (before == null) {
            return;
        }
        byExpiry.remove(before);
        Map<String, TreeSet<OpenTransaction>> ofGroup = Objects.requireNonNull(byGroupAndOwner.get(before.group()));
        TreeSet<OpenTransaction> ofOwner = Objects.requireNonNull(ofGroup.get(before.owner()));
        ofOwner.remove(before);
        if (ofOwner.isEmpty()) {
            ofGroup.remove(before.owner());
        }
        if (ofGroup.isEmpty()) {
            byGroupAndOwner.remove(before.group());
        }
    }
}
