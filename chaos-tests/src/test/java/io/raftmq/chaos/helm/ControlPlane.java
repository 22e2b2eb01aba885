package io.raftmq.chaos.helm;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.chaos.cluster.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** etcd, an API server and a controller manager on 127.0.0.1. Pods are created and admitted, but never scheduled. */
final class ControlPlane implements AutoCloseable {
    private static final List<String> PROGRAMS =
            List.of("helm", "kubectl", "etcd", "kube-apiserver", "kube-controller-manager");
    private static final String PATH =
            Shell.REPOSITORY.resolve("target/ci-tools/kubernetes/bin") + File.pathSeparator + System.getenv("PATH");

    private final Path directory;
    private final int port = FreePorts.base();
    private final String token = UUID.randomUUID().toString();
    private final List<Shell.Running> servers = new ArrayList<>();

    ControlPlane(Path directory) {
        this.directory = directory;
    }

    private static void assumeInstalled(String program) {
        assumeTrue(
                Arrays.stream(PATH.split(File.pathSeparator))
                        .anyMatch(place -> Files.isExecutable(Path.of(place, program))),
                program + " is missing: run .ci/install-tools kubernetes");
    }

    private void start() throws Exception {
        PROGRAMS.forEach(ControlPlane::assumeInstalled);
        KeyPairGenerator keys = KeyPairGenerator.getInstance("RSA");
        keys.initialize(2048);
        Files.writeString(
                directory.resolve("accounts.key"),
                "-----BEGIN PRIVATE KEY-----\n"
                        + Base64.getMimeEncoder()
                                .encodeToString(
                                        keys.generateKeyPair().getPrivate().getEncoded())
                        + "\n-----END PRIVATE KEY-----\n");
        Files.writeString(directory.resolve("tokens.csv"), token + ",test,test,system:masters\n");
        Shell shell = shell("default", directory);
        String etcd = "http://127.0.0.1:" + (port + 1);
        String peer = "http://127.0.0.1:" + (port + 2);
        // etcd fails a write after 7 s, and an fsync can take longer beside the other tests.
        servers.add(shell.start("exec etcd --data-dir=etcd --listen-client-urls=" + etcd + " --advertise-client-urls="
                + etcd + " --listen-peer-urls=" + peer + " --initial-advertise-peer-urls=" + peer
                + " --initial-cluster=default=" + peer + " --unsafe-no-fsync"));
        Shell.Running api = shell.start("exec kube-apiserver --etcd-servers=" + etcd + " --secure-port=" + port
                + " --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --endpoint-reconciler-type=none"
                + " --cert-dir=certificates --token-auth-file=tokens.csv --service-cluster-ip-range=10.96.0.0/24"
                + " --service-account-issuer=test --service-account-key-file=accounts.key"
                + " --service-account-signing-key-file=accounts.key --disable-admission-plugins=ServiceAccount");
        servers.add(api);
        api.await(
                "the API server",
                () -> shell.attempt("kubectl get --raw /readyz").status() == 0);
        servers.add(shell.start("exec kube-controller-manager --kubeconfig=\"$KUBECONFIG\" --secure-port=0"
                + " --leader-elect=false --controllers=statefulset,job,disruption,pvc-protection"));
    }

    /** A shell for rendering the chart, which needs no server. */
    Shell offline(String name) throws IOException {
        assumeInstalled("helm");
        Path home = Files.createDirectory(directory.resolve(name));
        Files.createSymbolicLink(home.resolve("deploy"), Shell.REPOSITORY.resolve("deploy"));
        return new Shell(home, Map.of("PATH", PATH, "HOME", home.toString()));
    }

    /** A shell in a new namespace that enforces the restricted Pod Security Standard. The first call starts the servers. */
    Shell namespace(String name) throws Exception {
        if (servers.isEmpty()) {
            start();
        }
        Shell shell = shell(name, offline(name).directory());
        shell.create("""
                apiVersion: v1
                kind: Namespace
                metadata: {name: %s, labels: {pod-security.kubernetes.io/enforce: restricted}}
                """.formatted(name));
        return shell;
    }

    private Shell shell(String namespace, Path home) throws IOException {
        Path kubeconfig = Files.writeString(home.resolve("kubeconfig"), """
                apiVersion: v1
                kind: Config
                clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", certificate-authority: "%s"}}]
                users: [{name: test, user: {token: "%s"}}]
                contexts: [{name: test, context: {cluster: test, user: test, namespace: %s}}]
                current-context: test
                """.formatted(
                        port, directory.resolve("certificates/apiserver.crt"), token, namespace));
        return new Shell(home, Map.of("PATH", PATH, "HOME", home.toString(), "KUBECONFIG", kubeconfig.toString()));
    }

    @Override
    public void close() {
        servers.forEach(Shell.Running::close);
    }
}
