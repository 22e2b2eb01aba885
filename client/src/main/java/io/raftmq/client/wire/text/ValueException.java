package io.raftmq.client.wire.text;

/** Text that is not a value of the expected kind. The message quotes the text and says how to write the value. */
public final class ValueException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    /** @param problem continues a sentence that begins with the text */
    public ValueException(String text, String problem) {
        super("'" + text + "' " + problem);
    }
}
