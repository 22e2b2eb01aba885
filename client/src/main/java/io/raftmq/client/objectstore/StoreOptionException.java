package io.raftmq.client.objectstore;

/** One of a store's S3 options is wrong. */
public final class StoreOptionException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private final String option;

    StoreOptionException(String option, String message) {
        super(message);
        this.option = option;
    }

    /** Its name on the command line, such as {@code --s3-endpoint}. */
    public String option() {
        return option;
    }
}
