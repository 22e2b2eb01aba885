package io.raftmq.client;

import org.jspecify.annotations.Nullable;

/**
 * Changes to apply to a user.
 *
 * @param password the new password, or null to keep the current one. Only a verifier derived from it is sent to the
 *     cluster
 * @param administrator the new administrator flag, or null to keep the current one
 * @param grant permissions to add
 * @param revoke permissions to remove; a pattern must be written exactly as it was granted
 */
public record UserChange(
        char @Nullable [] password, @Nullable Boolean administrator, User.Grants grant, User.Grants revoke) {
    /** Returns a description that omits the password. */
    @Override
    public String toString() {
        return "UserChange[administrator=" + administrator + ", grant=" + grant + ", revoke=" + revoke + "]";
    }
}
