package io.raftmq.broker.gateway.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import apache.rocketmq.v2.MQDomain;
import apache.rocketmq.v2.MQService;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.raftmq.broker.gateway.grpc.proto.Message;
import io.raftmq.broker.gateway.grpc.proto.StatusOnly;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Our .proto file against the descriptors in RocketMQ's rocketmq-proto jar. */
class GrpcProtoTest {
    private static final FileDescriptor OURS = Message.getDescriptor().getFile();
    private static final List<FileDescriptor> OFFICIAL = List.of(
            MQDomain.getDescriptor(),
            MQService.getDescriptor(),
            com.google.protobuf.DurationProto.getDescriptor(),
            com.google.protobuf.TimestampProto.getDescriptor());

    @Test
    void everyFieldOfOursIsAnOfficialOne() {
        assertThat(OURS.getMessageTypes()).hasSizeGreaterThan(40);
        for (Descriptor ours : OURS.getMessageTypes()) {
            if (!ours.equals(StatusOnly.getDescriptor())) {
                assertThat(fields(official(file -> file.findMessageTypeByName(ours.getName()))))
                        .as(ours.getName())
                        .containsAll(fields(ours));
            }
        }
    }

    @Test
    void everyEnumHasTheOfficialValues() {
        for (EnumDescriptor ours : OURS.getEnumTypes()) {
            assertThat(values(ours)).isEqualTo(values(official(file -> file.findEnumTypeByName(ours.getName()))));
        }
    }

    @Test
    void aStatusAloneIsAValidResponseToEveryMethod() {
        assertThat(MQService.getDescriptor()
                        .findServiceByName("MessagingService")
                        .getMethods())
                .map(method -> method.getOutputType()
                        .findFieldByNumber(1)
                        .getMessageType()
                        .getName())
                .containsOnly("Status");
    }

    private static <T> T official(Function<FileDescriptor, T> find) {
        return OFFICIAL.stream().map(find).filter(Objects::nonNull).findFirst().orElseThrow();
    }

    private static List<String> fields(Descriptor message) {
        return message.getFields().stream()
                .map(field -> String.join(
                        " ",
                        field.getName(),
                        "" + field.getNumber(),
                        type(field),
                        field.isRepeated() ? "repeated" : "",
                        field.getContainingOneof() == null
                                ? ""
                                : field.getContainingOneof().getName()))
                .toList();
    }

    private static String type(FieldDescriptor field) {
        return switch (field.getType()) {
            case MESSAGE ->
                field.isMapField()
                        ? fields(field.getMessageType()).toString()
                        : field.getMessageType().getName();
            case ENUM -> field.getEnumType().getName();
            default -> field.getType().name();
        };
    }

    private static List<String> values(EnumDescriptor type) {
        return type.getValues().stream()
                .map(value -> value.getName() + "=" + value.getNumber())
                .toList();
    }
}
