package io.raftmq.broker.partition.model.story;

import io.raftmq.client.wire.proto.LeaseTerms;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The names in {@link Members}: a member's id, followed by a mark if its leases have other than the default terms. Every lease
 * refers to such a name, so the next leader knows its terms too.
 */
public final class LeaseHolder {
    private static final String PREFETCH = "\tP";
    private static final String NO_RETRY_DELAY = "\tN";
    private static final int MARK_LENGTH = 2;

    private LeaseHolder() {}

    /** The name of a member that leases on these terms; a long id is shortened so that it has at most {@code maxBytes}. */
    public static String name(String member, LeaseTerms terms, int maxBytes) {
        String mark = switch (terms) {
            case TERMS_PREFETCH -> PREFETCH;
            case TERMS_NO_RETRY_DELAY -> NO_RETRY_DELAY;
            case TERMS_DEFAULT, UNRECOGNIZED -> "";
        };
        String id = member;
        while (id.getBytes(StandardCharsets.UTF_8).length + mark.length() > maxBytes) {
            id = id.substring(0, id.offsetByCodePoints(id.length(), -1));
        }
        return id.isEmpty() ? id : id + mark;
    }

    /** The terms of a holder's leases; the default ones if its name is not known. */
    public static LeaseTerms terms(@Nullable String name) {
        if (name != null && name.endsWith(PREFETCH)) {
            return LeaseTerms.TERMS_PREFETCH;
        }
        return name != null && name.endsWith(NO_RETRY_DELAY)
                ? LeaseTerms.TERMS_NO_RETRY_DELAY
                : LeaseTerms.TERMS_DEFAULT;
    }

    /** The member's id in a name. */
    public static String member(String name) {
        return terms(name) == LeaseTerms.TERMS_DEFAULT ? name : name.substring(0, name.length() - MARK_LENGTH);
    }
}
