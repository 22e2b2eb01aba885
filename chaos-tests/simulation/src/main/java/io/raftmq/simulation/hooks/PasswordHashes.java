package io.raftmq.simulation.hooks;

import io.raftmq.simulation.scheduler.Replaces;
import io.raftmq.simulation.scheduler.Scheduler;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.KeySpec;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/** Computes each password hash once. The hash is slow by design, which costs much CPU time and no virtual time. */
public final class PasswordHashes {
    private static final Map<List<Object>, SecretKey> KNOWN = new HashMap<>();

    private PasswordHashes() {}

    @Replaces(value = "javax/crypto/SecretKeyFactory", in = "io/raftmq/")
    public static SecretKey generateSecret(SecretKeyFactory factory, KeySpec spec) throws InvalidKeySpecException {
        if (Scheduler.current() == null || !(spec instanceof PBEKeySpec password)) {
            return factory.generateSecret(spec);
        }
        List<Object> inputs = List.of(
                factory.getAlgorithm(),
                new String(password.getPassword()),
                Arrays.toString(password.getSalt()),
                password.getIterationCount(),
                password.getKeyLength());
        SecretKey hash = KNOWN.get(inputs);
        if (hash == null) {
            hash = factory.generateSecret(spec);
            KNOWN.put(inputs, hash);
        }
        return hash;
    }
}
