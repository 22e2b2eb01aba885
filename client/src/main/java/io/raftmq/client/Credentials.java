package io.raftmq.client;

/** A user name and password. {@link #toString()} shows only the user name. */
public final class Credentials {
    private static final int MAX_PASSWORD = 1_024;

    private final String user;
    private final char[] password;

    /**
     * Creates credentials.
     *
     * @param password 1 to 1,024 characters; the array is copied
     */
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

    /** Returns a copy of the password, which the caller may overwrite. */
    public char[] password() {
        return password.clone();
    }

    @Override
    public String toString() {
        return user;
    }
}
