package io.raftmq.broker.gateway.remoting.codec;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.node.TextNode;
import io.raftmq.client.wire.MalformedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/** The JSON form of a header. */
final class JsonHeader {
    private JsonHeader() {}

    static Command read(byte[] header) {
        Command usual = CompactJsonReader.read(header);
        return usual != null ? usual : parse(header);
    }

    /** The general parser. */
    static Command parse(byte[] header) {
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
        StringBuilder json = new StringBuilder(320).append("{\"code\":").append(command.code());
        // Clients read the fields of a response without checking that they are present.
        json.append(",\"extFields\":{");
        String separator = "";
        for (Map.Entry<String, String> field : command.fields().entrySet()) {
            quote(json.append(separator), field.getKey());
            quote(json.append(':'), field.getValue());
            separator = ",";
        }
        json.append("},\"flag\":").append(command.flag());
        quote(json.append(",\"language\":"), command.language());
        json.append(",\"opaque\":").append(command.opaque());
        if (command.remark() != null) {
            quote(json.append(",\"remark\":"), command.remark());
        }
        json.append(",\"serializeTypeCurrentRPC\":\"JSON\",\"version\":").append(command.version());
        return json.append('}').toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Jackson writes only the strings that may need escapes, because a generator is costly to create. */
    private static void quote(StringBuilder json, String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' || c > '~' || c == '"' || c == '\\') {
                json.append(new String(JsonBody.write(new TextNode(text)), StandardCharsets.UTF_8));
                return;
            }
        }
        json.append('"').append(text).append('"');
    }
}
