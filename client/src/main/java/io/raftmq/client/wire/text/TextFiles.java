package io.raftmq.client.wire.text;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads small text files as editors save them: UTF-8 or UTF-16, with or without a byte order mark (BOM). */
public final class TextFiles {
    /** The byte order mark, decoded. */
    public static final String BOM = "\uFEFF";
    /** Stands in decoded text for bytes that are not valid in its encoding. */
    public static final String UNDECODABLE = "\uFFFD";

    private TextFiles() {}

    /**
     * Reads a file or a pipe to its end.
     *
     * @throws IOException naming the file and the cause
     */
    public static byte[] bytes(Path file, int maxBytes) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(maxBytes + 1);
        } catch (IOException e) {
            throw unreadable(file, e);
        }
        if (bytes.length > maxBytes) {
            throw new IOException(file + " is too large: the limit is " + Sizes.format(maxBytes));
        }
        return bytes;
    }

    /** Names the file and the cause, of which the JDK's exceptions give only one. */
    public static IOException unreadable(Path file, IOException cause) {
        String reason = cause.getMessage();
        if (cause instanceof NoSuchFileException) {
            reason = "no such file";
        } else if (cause instanceof AccessDeniedException) {
            reason = "permission denied";
        } else if (Files.isDirectory(file)) {
            reason = "it is a directory";
        }
        if (Secrets.appearIn(file.toString())) {
            return new IOException(Secrets.hide(file.toString()) + " cannot be read; give a file's path");
        }
        return new IOException(file + " cannot be read: " + reason, cause);
    }

    /** The text without BOMs at the start of lines, where concatenating files leaves them. See {@link #UNDECODABLE}. */
    public static String decode(byte[] bytes) {
        return new String(bytes, charset(bytes)).replaceAll("(?m)^" + BOM + "+", "");
    }

    /** UTF-16 is recognized by its BOM, or by the zero byte of a first character that is ASCII. */
    public static Charset charset(byte[] bytes) {
        int start = bytes.length < 2 ? -1 : (bytes[0] & 0xFF) << 8 | (bytes[1] & 0xFF);
        if (start == 0xFFFE || (start > 0 && bytes[1] == 0)) {
            return UTF_16LE;
        }
        return start == 0xFEFF || (start > 0 && bytes[0] == 0) ? UTF_16BE : UTF_8;
    }
}
