package io.raftmq.broker.gateway.grpc.session;

import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/** Passes messages as bytes, so that a malformed request gets a status of RocketMQ's protocol and not a transport error. */
public final class BytesMarshaller implements MethodDescriptor.Marshaller<byte[]> {
    private static final BytesMarshaller INSTANCE = new BytesMarshaller();

    private BytesMarshaller() {}

    public static MethodDescriptor<byte[], byte[]> method(String fullName) {
        return MethodDescriptor.newBuilder(INSTANCE, INSTANCE)
                .setFullMethodName(fullName)
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .build();
    }

    @Override
    public InputStream stream(byte[] message) {
        return new Bytes(message);
    }

    @Override
    public byte[] parse(InputStream in) {
        try {
            if (!(in instanceof KnownLength)) {
                return in.readAllBytes();
            }
            byte[] bytes = new byte[in.available()];
            return in.readNBytes(bytes, 0, bytes.length) == bytes.length ? bytes : new byte[0];
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Saves the library its copy buffer. */
    private static final class Bytes extends ByteArrayInputStream implements KnownLength, Drainable {
        Bytes(byte[] bytes) {
            super(bytes);
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            return (int) transferTo(target);
        }
    }
}
