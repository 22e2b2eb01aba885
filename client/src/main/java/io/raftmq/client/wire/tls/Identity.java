package io.raftmq.client.wire.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;

/**
 * What one side shows: its certificate, those between it and the authority, and the certificate's key.
 *
 * @param name tells it from those before it
 */
record Identity(String name, X509Certificate[] chain, PrivateKey key) {
    private static final byte[] ANYTHING = {1, 2, 3};

    /** @throws IOException naming the file that cannot be used, and why */
    static Identity read(String name, Path certificate, Path key) throws IOException {
        X509Certificate[] chain = PemFile.chain(certificate);
        PrivateKey secret = PemFile.key(key, chain[0].getPublicKey());
        if (!belongTogether(chain[0], secret)) {
            throw new IOException(key + " is not the key of the (first) certificate in " + certificate);
        }
        return new Identity(name, chain, secret);
    }

    String algorithm() {
        return key.getAlgorithm();
    }

    private static boolean belongTogether(X509Certificate certificate, PrivateKey key) {
        String algorithm = key.getAlgorithm();
        try {
            Signature signature = Signature.getInstance(
                    switch (algorithm) {
                        case "RSA" -> "SHA256withRSA";
                        case "EC" -> "SHA256withECDSA";
                        default -> algorithm;
                    });
            signature.initSign(key);
            signature.update(ANYTHING);
            byte[] signed = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            signature.update(ANYTHING);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }
}
