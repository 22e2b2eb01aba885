package io.raftmq.spring;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.exc.InvalidDefinitionException;
import java.io.IOException;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Leaves {@code byte[]} as it is, encodes {@code String} as UTF-8 text, and everything else as JSON. */
final class JsonPayloadConverter implements PayloadConverter {
    private final ObjectMapper mapper;

    JsonPayloadConverter(ObjectMapper mapper) {
        this.mapper = mapper;
    }

    @Override
    public byte[] toBody(Object payload) {
        Objects.requireNonNull(payload, "payload must not be null");
        if (payload instanceof byte[] bytes) {
            return bytes;
        }
        if (payload instanceof String text) {
            return text.getBytes(StandardCharsets.UTF_8);
        }
        try {
            return mapper.writeValueAsBytes(payload);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(payload.getClass().getName() + " cannot be written as JSON", e);
        }
    }

    @Override
    public Object fromBody(byte[] body, Type type) {
        if (type.equals(byte[].class)) {
            return body;
        }
        if (type.equals(String.class)) {
            return new String(body, StandardCharsets.UTF_8);
        }
        Object payload;
        try {
            payload = mapper.readValue(body, mapper.constructType(type));
        } catch (InvalidDefinitionException e) {
            // The application's class is at fault, so a retry can succeed after the next deployment.
            throw new IllegalStateException("Jackson cannot create a " + type.getTypeName(), e);
        } catch (IOException e) {
            throw new IllegalArgumentException("the body is not valid JSON for " + type.getTypeName(), e);
        }
        if (payload == null) {
            throw new IllegalArgumentException("the body is JSON null instead of a " + type.getTypeName());
        }
        return payload;
    }
}
