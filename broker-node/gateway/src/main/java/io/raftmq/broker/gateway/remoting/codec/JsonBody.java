package io.raftmq.broker.gateway.remoting.codec;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** JSON bodies of requests and responses. Size, nesting and the number of tokens are bounded. */
public final class JsonBody {
    /** RocketMQ's serializer writes numeric map keys without quotes. */
    static final JsonFactory FACTORY = JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES)
            .enable(JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS)
            .enable(JsonReadFeature.ALLOW_BACKSLASH_ESCAPING_ANY_CHARACTER)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .disable(JsonFactory.Feature.CHARSET_DETECTION)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(16)
                    // The parser keeps some thousand field names for reuse, whoever sent them.
                    .maxNameLength(1_024)
                    .maxTokenCount(200_000)
                    .build())
            .build();

    private static final int MAX_BYTES = 2 << 20;
    private static final ObjectMapper MAPPER = new ObjectMapper(FACTORY);

    private JsonBody() {}

    /** @throws RefusedException unless the request's body is a JSON object within the limits */
    public static JsonNode read(Command request) {
        if (request.body().length > MAX_BYTES) {
            throw refusal(request, "has more than " + MAX_BYTES + " bytes");
        }
        try {
            JsonNode body = MAPPER.readTree(request.body());
            if (body == null || !body.isObject()) {
                throw refusal(request, "is not a JSON object");
            }
            return body;
        } catch (IOException e) {
            throw refusal(request, "is not valid JSON, or is nested too deeply");
        }
    }

    /** The value of the last field of that name in a body that need not be JSON elsewhere; an empty object if there is none. */
    public static JsonNode field(Command command, String name) {
        byte[] body = command.body();
        String label = '"' + name + "\":";
        int at = body.length > MAX_BYTES ? -1 : new String(body, StandardCharsets.ISO_8859_1).lastIndexOf(label);
        int start = at + label.length();
        try {
            return at < 0 ? object() : MAPPER.readTree(body, start, body.length - start);
        } catch (IOException malformed) {
            return object();
        }
    }

    private static RefusedException refusal(Command request, String why) {
        return new RefusedException(
                ResponseCode.INVALID_PARAMETER, "the body of request " + request.code() + " " + why);
    }

    public static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    public static byte[] write(JsonNode body) {
        try {
            return MAPPER.writeValueAsBytes(body);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
