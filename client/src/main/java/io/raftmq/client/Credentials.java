package io.raftmq.client;

/** A user and his password. Shown, it is the user alone. */
public final class Credentials {
    private static final int MAX_PASSWORD = 1_024;

    private final String user;
    private final char[] password;

    /** @param password 1 to 1,024 characters; copied */
    public Credentials(String user, char[] password) {
        Checks.require(
                user.matches("[a-zA-Z0-9_.@%-]{1,127}"),
                "a user name must have 1 to 127 characters from a-z A-Z 0-9 _ . @ -");
        Checks.require(
                password.length > 0 && password.length <= MAX_PASSWORD,
                "a password must have 1 to " + MAX_PASSWORD + " characters");
        this.user = user;
        this.password = password.clone();
    }

    public String user() {
        return user;
    }

    /** A copy; who has it may overwrite it. */
    public char[] password() {
        return password.clone();
    }

    @Override
    public String toString() {
        return user;
    }
}
