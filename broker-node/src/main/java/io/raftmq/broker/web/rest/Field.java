package io.raftmq.broker.web.rest;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftmq.client.settings.SettingTable;
import java.util.List;

/**
 * A parameter of a request.
 *
 * @param type text, int, bool, id (64 bits), time, duration, size, map (of strings), NewMessage, or [type] for a list
 */
record Field(String name, String type, boolean required, String description) {

    /** Reads {@code name:type}. The type defaults to {@code text}, and {@code !} before the name makes a parameter required. */
    static Field of(String declaration, String description) {
        String[] parts = declaration.split(":", 2);
        boolean required = parts[0].startsWith("!");
        return new Field(
                parts[0].substring(required ? 1 : 0), parts.length == 1 ? "text" : parts[1], required, description);
    }

    static List<Field> of(SettingTable<?> table) {
        return table.options().stream()
                .map(row -> new Field(row.name(), row.kind().type(), false, row.help()))
                .toList();
    }

    /** Refuses a JSON value of another type. Numbers may be quoted; their range is checked when they are read. */
    void check(JsonNode value) {
        if (!value.isNull() && !fits(type, value)) {
            throw Input.invalid(name, "must be " + expected(type));
        }
    }

    static String itemOf(String listType) {
        return listType.substring(1, listType.length() - 1);
    }

    private static boolean fits(String type, JsonNode value) {
        if (type.startsWith("[")) {
            return value.isArray() && value.valueStream().allMatch(item -> fits(itemOf(type), item));
        }
        return switch (type) {
            case "int", "id", "size" -> value.isIntegralNumber() || value.isTextual();
            case "bool" -> value.isBoolean();
            case "map" -> value.isObject() && value.valueStream().allMatch(JsonNode::isTextual);
            case "NewMessage" -> value.isObject();
            default -> value.isTextual();
        };
    }

    private static String expected(String type) {
        if (type.startsWith("[")) {
            return "an array, with each item " + expected(itemOf(type));
        }
        return switch (type) {
            case "int", "id" -> "a whole number";
            case "size" -> "a number of bytes or a string such as \"4MiB\"";
            case "duration" -> "a string such as \"30s\"";
            case "bool" -> "true or false";
            case "map" -> "an object of strings";
            case "NewMessage" -> "an object";
            default -> "a string";
        };
    }
}
