package io.raftmq.broker.gateway.remoting.codec;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A message as a producer sends it, with its body decompressed. */
@SuppressWarnings("ArrayRecordComponent") // bodies are large and never changed
public record SentMessage(int flag, byte[] body, Map<String, String> properties) {
    /** So that their ids fit the response's header. */
    public static final int MAX_PER_BATCH = 16_384;

    private static final int FIXED_BYTES = 22;

    /**
     * Reads the body of a batch send. Each message has: total size, two unused words, the flag, the body behind a length of 4
     * bytes, and the properties behind one of 2.
     *
     * @throws RefusedException if it is malformed, empty or has too many messages
     */
    public static List<SentMessage> readBatch(byte[] batch) {
        List<SentMessage> messages = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap(batch);
        do {
            if (messages.size() == MAX_PER_BATCH) {
                throw new RefusedException(
                        ResponseCode.MESSAGE_ILLEGAL, "a batch has at most " + MAX_PER_BATCH + " messages");
            }
            require(in.remaining() >= FIXED_BYTES, messages.size());
            int flag = in.getInt(in.position() + 12);
            int bodyBytes = in.position(in.position() + 16).getInt();
            require(bodyBytes >= 0 && bodyBytes <= in.remaining() - 2, messages.size());
            byte[] body = new byte[bodyBytes];
            int textBytes = in.get(body).getShort();
            require(textBytes >= 0 && textBytes <= in.remaining(), messages.size());
            String text = new String(batch, in.position(), textBytes, StandardCharsets.UTF_8);
            in.position(in.position() + textBytes);
            messages.add(new SentMessage(flag, body, PropertyText.read(text)));
        } while (in.hasRemaining());
        return messages;
    }

    private static void require(boolean fits, int index) {
        if (!fits) {
            throw new RefusedException(ResponseCode.MESSAGE_ILLEGAL, "message " + index + " of the batch is truncated");
        }
    }
}
