package io.raftmq.chaos.docs;

import io.raftmq.client.FailureCode;
import io.raftmq.client.wire.ErrorCode;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.Set;

/** The error reference, from the Javadoc of {@link ErrorCode} and, for the client's own codes, {@link FailureCode}. */
final class ErrorReference {
    private ErrorReference() {}

    static String markdown() {
        String source = Repository.read("client/src/main/java/io/raftmq/client/FailureCode.java");
        String wireSource = Repository.read("client/src/main/java/io/raftmq/client/wire/ErrorCode.java");
        StringBuilder page = new StringBuilder("""
                # Error codes

                Generated from `FailureCode` and `ErrorCode`.

                A failed operation throws a `RaftMqException`. Its `code()` is one of the names below, and its message has the details.
                `retryable()` says whether a later attempt may succeed. `outcomeUnknown()` says whether the operation may have taken effect.

                ## Errors that a broker returns

                The number identifies the code on the wire. The client retries until the operation's timeout, as the third column says.

                """);
        page.append(Markdown.header("Code", "Number", "Retried", "Meaning and what to do"));
        Set<FailureCode> ofClient = EnumSet.allOf(FailureCode.class);
        Arrays.stream(ErrorCode.values())
                .sorted(Comparator.comparing(ErrorCode::name))
                .forEach(wire -> {
                    FailureCode code = FailureCode.valueOf(wire.name());
                    ofClient.remove(code);
                    page.append(Markdown.row(
                            "`" + code + "`",
                            Integer.toString(wire.id()),
                            retried(wire),
                            Constants.javadoc(wireSource, code.name())));
                });
        page.append(
                "\n## Errors that arise in the client\n\nThese have no number. The client retries `CONNECTION_LOST` until the operation's timeout.\n\n");
        page.append(Markdown.header("Code", "Meaning and what to do"));
        ofClient.forEach(code -> page.append(Markdown.row("`" + code + "`", Constants.javadoc(source, code.name()))));
        return page.toString();
    }

    private static String retried(ErrorCode code) {
        return switch (code.retry()) {
            case NEVER -> "no";
            case SAME_PLACE -> "at the same node";
            case REFRESH_ROUTE -> "after refreshing routes";
            case AFTER_WAIT -> "after a backoff";
        };
    }
}
