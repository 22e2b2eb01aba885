package io.raftmq.client.wire.scram;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.raftmq.client.wire.text.Secrets;
import io.raftmq.client.wire.text.TextFiles;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * The secret that all nodes of a cluster share, in a file on each of them. It is the password of {@link #USER}, by which nodes
 * know each other, and who holds it may do everything: that is how the first administrator is made. While it is replaced there are two:
 * a node asks for the first, and knows all.
 */
public final class ClusterKey {
    /** No user of the cluster has this name: theirs have no "%". */
    public static final String USER = "%cluster";

    private static final int LEAST_CHARS = 32;
    private static final int MOST_CHARS = 1_024;
    private static final int MOST_KEYS = 4;
    private static final int MAX_FILE_BYTES = 16 << 10;
    private static final int SALT_BYTES = 16;
    private static final String SALT_OF_SALTS = "raftmq salt of the cluster key";

    private final List<Secret> secrets;

    private record Secret(byte[] salt, byte[] salted) {
        static Secret of(char[] text) {
            // Made of the secret, so that nodes with the same key ask each other for what each has at hand.
            // And made dearly, since anybody is told it and may try guesses on it.
            byte[] dear = Scram.saltedPassword(text, SALT_OF_SALTS.getBytes(US_ASCII), Scram.ITERATIONS);
            byte[] salt = Arrays.copyOf(Scram.hmac(dear, SALT_OF_SALTS), SALT_BYTES);
            return new Secret(salt, Scram.saltedPassword(text, salt, Scram.ITERATIONS));
        }
    }

    /**
     * Dear, as {@link Scram#saltedPassword}.
     *
     * @param texts as {@link #read}
     */
    public ClusterKey(List<char[]> texts) {
        secrets = texts.stream().map(Secret::of).toList();
    }

    /**
     * Reads the file: a key a line, of 32 to 1,024 printable ASCII characters.
     *
     * @return at least one
     * @throws IOException if it cannot be read, is not such a file, or if everybody on the machine may read it
     */
    public static List<char[]> read(Path file) throws IOException {
        Secrets.requirePath(file, "key file");
        refuseIfOpen(file);
        List<String> keys = TextFiles.decode(TextFiles.bytes(file, MAX_FILE_BYTES))
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .toList();
        if (keys.isEmpty() || keys.size() > MOST_KEYS || !keys.stream().allMatch(ClusterKey::isKey)) {
            throw new FileSystemException(file + ": a key must be a line of " + LEAST_CHARS + " to " + MOST_CHARS
                    + " printable characters without spaces; generate one with: openssl rand -base64 48 | tr -d"
                    + " '\\n'");
        }
        return keys.stream().map(String::toCharArray).toList();
    }

    private static boolean isKey(String text) {
        return text.length() >= LEAST_CHARS
                && text.length() <= MOST_CHARS
                && text.chars().allMatch(c -> c > ' ' && c < 127);
    }

    private static void refuseIfOpen(Path file) throws IOException {
        if (!Files.isReadable(file)) {
            throw new FileSystemException(file + ": no such file, or it is not readable");
        }
        if (!file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            return;
        }
        Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
        if (permissions.contains(PosixFilePermission.OTHERS_READ)
                || permissions.contains(PosixFilePermission.OTHERS_WRITE)) {
            throw new FileSystemException(file + ": the file is world-readable; run chmod 600 " + file);
        }
    }

    /** What a node checks others with. */
    public Verifier verifier() {
        Secret asked = secrets.get(0);
        return Verifier.of(asked.salted(), asked.salt(), Scram.ITERATIONS);
    }

    /** A key of 32 bytes for one purpose from each key of the file, in the file's order. */
    public List<byte[]> derive(String purpose) {
        return secrets.stream()
                .map(secret -> Scram.hmac(secret.salted(), "derive " + purpose))
                .toList();
    }

    /**
     * Answers another node's challenge.
     *
     * @throws ScramException if that node has another key
     */
    public String answer(ClientSide login, String message) throws ScramException {
        ClientSide.Challenge challenge = login.challenge(message);
        for (Secret secret : secrets) {
            if (Arrays.equals(challenge.salt(), secret.salt()) && challenge.iterations() == Scram.ITERATIONS) {
                return login.answer(challenge, secret.salted());
            }
        }
        throw new ScramException("it has a different cluster key: access.key-file must hold the same key on all nodes");
    }

    /**
     * What a user who does not exist is asked for: always the same, as of one who does, and no password fits.
     */
    public Verifier decoy(String user) {
        byte[] made = Scram.hmac(secrets.get(0).salted(), "decoy " + user);
        return Verifier.of(made, Arrays.copyOf(made, SALT_BYTES), Scram.ITERATIONS);
    }
}
