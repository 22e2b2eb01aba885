package io.raftmq.broker.gateway.remoting.codec;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.raftmq.client.wire.MalformedException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;

/** The JSON form of a header. */
final class JsonHeader {
    private JsonHeader() {}

    static Command read(byte[] header) {
        try (JsonParser json = JsonBody.FACTORY.createParser(header)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw new MalformedException("the header is not a JSON object");
            }
            return read(json);
        } catch (IOException e) {
            throw new MalformedException("the header is not valid JSON");
        }
    }

    private static Command read(JsonParser json) throws IOException {
        int code = 0;
        int version = 0;
        int opaque = 0;
        int flag = 0;
        String language = Command.JAVA;
        String remark = null;
        Map<String, String> fields = new HashMap<>();
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            json.nextToken();
            switch (name) {
                case "code" -> code = json.getValueAsInt();
                case "version" -> version = json.getValueAsInt();
                case "opaque" -> opaque = json.getValueAsInt();
                case "flag" -> flag = json.getValueAsInt();
                case "language" -> language = json.getValueAsString(Command.JAVA);
                case "remark" -> remark = json.getValueAsString();
                case "extFields" -> readFields(json, fields);
                default -> {}
            }
            json.skipChildren();
        }
        return new Command(code, false, language, version, opaque, flag, remark, fields, new byte[0]);
    }

    /** Clients in other languages write numbers and booleans without quotes. */
    private static void readFields(JsonParser json, Map<String, String> fields) throws IOException {
        if (json.currentToken() != JsonToken.START_OBJECT) {
            return;
        }
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            json.nextToken();
            String value = json.getValueAsString();
            json.skipChildren();
            if (value != null) {
                fields.put(name, value);
            }
            if (fields.size() > CommandCodec.MAX_FIELDS) {
                throw new MalformedException("the header has more than " + CommandCodec.MAX_FIELDS + " fields");
            }
        }
    }

    static byte[] write(Command command) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
        try (JsonGenerator json = JsonBody.FACTORY.createGenerator(bytes)) {
            json.writeStartObject();
            json.writeNumberField("code", command.code());
            // Clients read the fields of a response without checking that they are present.
            json.writeObjectFieldStart("extFields");
            for (Map.Entry<String, String> field : command.fields().entrySet()) {
                json.writeStringField(field.getKey(), field.getValue());
            }
            json.writeEndObject();
            json.writeNumberField("flag", command.flag());
            json.writeStringField("language", command.language());
            json.writeNumberField("opaque", command.opaque());
            if (command.remark() != null) {
                json.writeStringField("remark", command.remark());
            }
            json.writeStringField("serializeTypeCurrentRPC", "JSON");
            json.writeNumberField("version", command.version());
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }
}
