package io.raftmq.client.settings;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Where a change message holds a setting. The getter returns null if the message leaves it out. */
record WireField(BiConsumer<Message.Builder, Object> setter, Function<Message, @Nullable Object> getter) {
    /** A field with presence. An enum's value is its number. */
    static WireField named(String name) {
        return new WireField(
                (change, value) -> {
                    FieldDescriptor field = change.getDescriptorForType().findFieldByName(name);
                    change.setField(
                            field,
                            field.getType() == FieldDescriptor.Type.ENUM
                                    ? field.getEnumType().findValueByNumber((int) value)
                                    : value);
                },
                change -> {
                    FieldDescriptor field = change.getDescriptorForType().findFieldByName(name);
                    Object value = change.hasField(field) ? change.getField(field) : null;
                    return value instanceof EnumValueDescriptor constant ? (Object) constant.getNumber() : value;
                });
    }

    /** This field within a nested message. */
    WireField in(String parent) {
        return new WireField(
                (change, value) -> setter.accept(
                        change.getFieldBuilder(change.getDescriptorForType().findFieldByName(parent)), value),
                change -> getter.apply(
                        (Message) change.getField(change.getDescriptorForType().findFieldByName(parent))));
    }
}
