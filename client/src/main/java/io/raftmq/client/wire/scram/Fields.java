package io.raftmq.client.wire.scram;

import java.util.Base64;

/** The parts of a message of the exchange: {@code r=...,s=...,i=...}, in the order that the RFC gives them. */
final class Fields {
    private static final int MOST_CHARS = 1_024;

    private final String[] parts;
    private int next;

    Fields(String message) throws ScramException {
        if (message.length() > MOST_CHARS) {
            throw new ScramException("a SCRAM message has more than " + MOST_CHARS + " characters");
        }
        parts = message.split(",", -1);
    }

    /** The next part's value, which must have that name. */
    String take(char name) throws ScramException {
        if (next >= parts.length || !parts[next].startsWith(name + "=")) {
            throw new ScramException("a SCRAM message lacks " + name + "= at the expected position");
        }
        return parts[next++].substring(2);
    }

    byte[] takeBytes(char name) throws ScramException {
        try {
            return Base64.getDecoder().decode(take(name));
        } catch (IllegalArgumentException e) {
            throw new ScramException(name + "= is not Base64");
        }
    }

    /** The next part as it stands, which must be that. */
    void expect(String part) throws ScramException {
        if (next >= parts.length || !parts[next++].equals(part)) {
            throw new ScramException("a SCRAM message lacks \"" + part + "\" at the expected position");
        }
    }
}
