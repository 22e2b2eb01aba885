package io.raftmq.client.wire.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The first line of a file, as a password. Spaces are part of it.
 *
 * @param hadBom whether a UTF-8 byte order mark was skipped
 */
public record PasswordFile(String password, boolean hadBom) {
    private static final int MAX_BYTES = 8 << 10;

    /** @throws IOException naming the file and the cause */
    public static PasswordFile read(Path file) throws IOException {
        Secrets.requirePath(file, "password file");
        byte[] bytes = firstLine(file);
        String password = TextFiles.decode(bytes).lines().findFirst().orElse("");
        if (password.isEmpty()) {
            throw new IOException(file + ": line 1 is empty; the password must be on the first line");
        } else if (password.contains(TextFiles.UNDECODABLE)) {
            throw new IOException(file + ": line 1 is not UTF-8; save the file as UTF-8");
        }
        return new PasswordFile(password, new String(bytes, UTF_8).startsWith(TextFiles.BOM));
    }

    /** Does not wait for the end of a pipe or a terminal. In UTF-16 the byte of a newline may be half of another character. */
    private static byte[] firstLine(Path file) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        try (InputStream in = Files.newInputStream(file)) {
            for (int next = in.read(); next >= 0 && line.size() < MAX_BYTES; next = in.read()) {
                line.write(next);
                if (next == '\n' && TextFiles.charset(line.toByteArray()).equals(UTF_8)) {
                    break;
                }
            }
        } catch (IOException e) {
            throw TextFiles.unreadable(file, e);
        }
        return line.toByteArray();
    }

    @Override
    public String toString() {
        return "a password";
    }
}
