package io.raftmq.broker.gateway.remoting.codec;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A request or response of the remoting protocol.
 *
 * @param binary whether the header is in the binary form instead of JSON; a response has the form of its request
 * @param opaque pairs a response with its request
 */
@SuppressWarnings("ArrayRecordComponent") // bodies are large and never changed
public record Command(
        int code,
        boolean binary,
        String language,
        int version,
        int opaque,
        int flag,
        @Nullable String remark,
        Map<String, String> fields,
        byte[] body) {
    /** The release ordinal that the gateway reports: that of RocketMQ 5.5.0. Clients enable features by it. */
    public static final int VERSION = 513;

    static final int RESPONSE = 1;
    static final int ONE_WAY = 2;
    static final String JAVA = "JAVA";
    private static final byte[] NO_BODY = new byte[0];

    /** UPDATE_CONSUMER_OFFSET, END_TRANSACTION and UNLOCK_BATCH_MQ. */
    private static final Set<Integer> USUALLY_ONE_WAY = Set.of(15, 37, 42);

    /** A request from the gateway to a client. */
    public static Command request(int code, Map<String, String> fields) {
        return new Command(code, false, JAVA, VERSION, 0, 0, null, fields, NO_BODY);
    }

    /** A response with no fields, remark or body yet. */
    public Command response(int responseCode) {
        return new Command(responseCode, binary, JAVA, VERSION, opaque, RESPONSE, null, Map.of(), NO_BODY);
    }

    public Command success() {
        return response(ResponseCode.SUCCESS);
    }

    public Command withFields(Map<String, String> other) {
        return new Command(code, binary, language, version, opaque, flag, remark, other, body);
    }

    public Command withBody(byte[] other) {
        return new Command(code, binary, language, version, opaque, flag, remark, fields, other);
    }

    public Command withRemark(String other) {
        return new Command(code, binary, language, version, opaque, flag, other, fields, body);
    }

    /** This request as it is sent on one connection. */
    public Command numbered(int number, boolean oneWay) {
        return new Command(code, binary, language, version, number, oneWay ? ONE_WAY : 0, remark, fields, body);
    }

    public boolean isResponse() {
        return (flag & RESPONSE) != 0;
    }

    public boolean isOneWay() {
        return (flag & ONE_WAY) != 0;
    }

    /** Whether the client may go on, or disconnect, before the response. Some do so without the one-way flag. */
    public boolean isUnawaited() {
        return isOneWay() || (!ClientKind.of(this).flagsOneWay() && USUALLY_ONE_WAY.contains(code));
    }

    /** A required field. All accessors throw {@link RefusedException} for a missing or malformed value. */
    public String text(String name) {
        String value = fields.get(name);
        if (value == null) {
            throw new RefusedException(ResponseCode.INVALID_PARAMETER, "request " + code + " lacks the field " + name);
        }
        return value;
    }

    public String text(String name, String fallback) {
        return fields.getOrDefault(name, fallback);
    }

    public long number(String name) {
        String value = text(name);
        try {
            return Long.parseLong(value);
        } catch (NumberFormatException e) {
            throw malformed(name, value);
        }
    }

    public long number(String name, long fallback) {
        return fields.containsKey(name) ? number(name) : fallback;
    }

    public int integer(String name) {
        long value = number(name);
        if (value != (int) value) {
            throw malformed(name, Long.toString(value));
        }
        return (int) value;
    }

    public int integer(String name, int fallback) {
        return fields.containsKey(name) ? integer(name) : fallback;
    }

    /** The C++ client up to 2.2.0 writes booleans as numbers. */
    public boolean isTrue(String name) {
        String value = fields.get(name);
        return Boolean.parseBoolean(value) || "1".equals(value);
    }

    private RefusedException malformed(String name, String value) {
        return new RefusedException(
                ResponseCode.INVALID_PARAMETER,
                "the field " + name + " of request " + code + " is not a number in range: "
                        + RefusedException.quote(value));
    }
}
