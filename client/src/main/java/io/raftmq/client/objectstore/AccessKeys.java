package io.raftmq.client.objectstore;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The keys that sign requests to an object store.
 *
 * @param token empty unless they are temporary
 * @param expiry {@link Instant#MAX} if none is known
 */
public record AccessKeys(String id, String secret, String token, Instant expiry) {
    /** Reads the JSON of Amazon's credential endpoints and processes, or Alibaba's. Messages never show the text. */
    static AccessKeys fromJson(String text) throws IOException {
        JsonNode json;
        try {
            json = new ObjectMapper().readTree(text);
        } catch (JsonProcessingException e) {
            throw new IOException("the response is not JSON"
                    + (e.getLocation() == null
                            ? ""
                            : " at line " + e.getLocation().getLineNr()));
        }
        JsonNode fields = json.has("Credentials") ? json.get("Credentials") : json;
        return fromFields(name -> fields.path(name).asText("").strip());
    }

    /** @param field returns an empty text for a missing field */
    static AccessKeys fromFields(UnaryOperator<String> field) throws IOException {
        String id = field.apply("AccessKeyId");
        String secret = first(field, "SecretAccessKey", "AccessKeySecret");
        String expiry = field.apply("Expiration");
        if (id.isEmpty() || secret.isEmpty()) {
            throw new IOException("the response lacks AccessKeyId or SecretAccessKey");
        }
        try {
            return new AccessKeys(
                    id,
                    secret,
                    first(field, "SessionToken", "Token", "SecurityToken"),
                    expiry.isEmpty()
                            ? Instant.MAX
                            : Instant.parse(
                                    expiry.replaceFirst(" ", "T").replaceFirst(" ?([+-]\\d\\d):?(\\d\\d)$", "$1:$2")));
        } catch (DateTimeParseException e) {
            throw new IOException("the response's Expiration is not a time like 2030-01-31T12:00:00Z", e);
        }
    }

    private static String first(UnaryOperator<String> field, String... names) {
        return Stream.of(names)
                .map(field)
                .filter(value -> !value.isEmpty())
                .findFirst()
                .orElse("");
    }

    @Override
    public String toString() {
        return "access key " + id;
    }
}
