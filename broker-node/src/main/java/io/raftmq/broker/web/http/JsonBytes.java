package io.raftmq.broker.web.http;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;

/** Serializes JSON. A large document is measured first, so that it is in memory only once. */
final class JsonBytes extends ByteArrayOutputStream {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final int MEASURE_FROM = 4 << 20;

    private final int limit;
    private int total;

    private JsonBytes(int capacity, int limit) {
        super(capacity);
        this.limit = limit;
    }

    static byte[] of(Object value) throws IOException {
        JsonBytes out = new JsonBytes(0, MEASURE_FROM);
        MAPPER.writeValue(out, value);
        if (out.total > MEASURE_FROM) {
            out = new JsonBytes(out.total, Integer.MAX_VALUE);
            MAPPER.writeValue(out, value);
        }
        return out.count == out.buf.length ? out.buf : out.toByteArray();
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
        total += length;
        if (total <= limit) {
            super.write(bytes, offset, length);
        }
    }
}
