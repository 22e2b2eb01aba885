package io.raftmq.client.wire.text;

/** Text that is not a value of the expected kind. The message quotes the text and says how to write the value. */
public final class ValueException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private final String problem;

    /** @param problem continues a sentence that begins with the text */
    public ValueException(String text, String problem) {
        this(text, problem, problem);
    }

    /** @param detailed the same problem with parts of the text */
    ValueException(String text, String problem, String detailed) {
        super("'" + Secrets.hide(text) + "' " + (Secrets.appearIn(text) ? problem : detailed));
        this.problem = problem;
    }

    /** The message without the text. */
    public String unquoted() {
        return "the value " + problem;
    }
}
