package io.raftmq.broker.gateway.grpc.session;

import io.raftmq.broker.gateway.grpc.codec.StatusException;
import io.raftmq.broker.gateway.grpc.proto.Code;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** A call's authorization header: the user, and an HMAC-SHA1 of the date header alone. */
record Signature(String user, String dateTime, String hex) {
    private static final Pattern HEADER =
            Pattern.compile("MQv2-HMAC-SHA1 Credential=([^/,]*)[^,]*+, ?SignedHeaders=[^,]*+, ?Signature=(\\S*)");
    private static final DateTimeFormatter COMPACT = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT);
    /** Several clients label their local time as UTC. */
    private static final Duration MAX_SKEW = Duration.ofHours(15);

    /** Null if the call is anonymous. Python's client signs with an empty key then. */
    static @Nullable Signature parse(@Nullable String authorization, @Nullable String dateTime, Instant now) {
        if (authorization == null || authorization.isEmpty()) {
            return null;
        }
        Matcher header = HEADER.matcher(authorization);
        if (!header.matches() || dateTime == null) {
            throw new StatusException(
                    Code.UNAUTHORIZED, "the authorization header is not MQv2-HMAC-SHA1, or x-mq-date-time is missing");
        }
        if (header.group(1).isEmpty()) {
            return null;
        }
        if (Duration.between(time(dateTime), now).abs().compareTo(MAX_SKEW) > 0) {
            throw new StatusException(
                    Code.UNAUTHORIZED,
                    "the signed time is more than " + MAX_SKEW.toHours()
                            + " hours from the node's; check the client's clock");
        }
        return new Signature(header.group(1), dateTime, header.group(2));
    }

    /** Rust's client writes RFC 3339. */
    private static Instant time(String text) {
        try {
            return text.indexOf(':') >= 0
                    ? OffsetDateTime.parse(text).toInstant()
                    : LocalDateTime.parse(text, COMPACT).toInstant(ZoneOffset.UTC);
        } catch (DateTimeException e) {
            throw new StatusException(
                    Code.UNAUTHORIZED, "x-mq-date-time " + StatusException.quote(text) + " is not a time");
        }
    }

    boolean isMadeWith(byte[] secret) {
        try {
            Mac mac = Mac.getInstance("HmacSHA1");
            mac.init(new SecretKeySpec(secret, "HmacSHA1"));
            String expected = HexFormat.of().formatHex(mac.doFinal(dateTime.getBytes(StandardCharsets.UTF_8)));
            return MessageDigest.isEqual(
                    expected.getBytes(StandardCharsets.UTF_8),
                    hex.toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
