package io.raftmq.client.objectstore;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.davidmoten.aws.lw.client.xml.XmlElement;
import io.raftmq.client.wire.text.Secrets;
import io.raftmq.client.wire.text.TextFiles;
import java.io.IOException;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The sources that get a role's temporary keys from a server. They read the variables that Amazon's platforms set. */
final class RoleKeys {
    private static final String INSTANCE_METADATA = "http://169.254.169.254";
    private static final String ECS_AGENT = "http://169.254.170.2";
    private static final int MAX_BYTES = 64 << 10;
    private static final byte[] NO_BODY = {};

    private final Map<String, String> environment;
    private final @Nullable String endpoint;
    private final Duration timeout;

    RoleKeys(Map<String, String> environment, @Nullable String endpoint, Duration timeout) {
        this.environment = environment;
        this.endpoint = endpoint;
        this.timeout = timeout;
    }

    /** Exchanges a service account's token at STS. The token is rotated, so it is read each time. */
    KeySource webIdentity(String region) {
        Path token = Path.of(required("AWS_WEB_IDENTITY_TOKEN_FILE"));
        String form = "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleArn="
                + URLEncoder.encode(required("AWS_ROLE_ARN"), UTF_8) + "&RoleSessionName="
                + URLEncoder.encode(variable("AWS_ROLE_SESSION_NAME").orElse("raftmq"), UTF_8) + "&WebIdentityToken=";
        URI sts = address(
                "AWS_ENDPOINT_URL_STS",
                () -> "https://sts." + region + ".amazonaws.com" + (region.startsWith("cn-") ? ".cn" : ""));
        Http http = new Http(timeout, ProxySelector.getDefault());
        return () -> {
            byte[] body = (form + URLEncoder.encode(text(token), UTF_8)).getBytes(UTF_8);
            String xml = ask(http, "POST", sts, Map.of("Content-Type", "application/x-www-form-urlencoded"), body);
            try {
                XmlElement keys = XmlElement.parse(xml).child("AssumeRoleWithWebIdentityResult", "Credentials");
                return AccessKeys.fromFields(name -> keys.childrenWithName(name).isEmpty()
                        ? ""
                        : keys.content(name).strip());
            } catch (RuntimeException e) { // its message may show the response
                throw new IOException("the response is not one of STS");
            }
        };
    }

    /** Asks the agent of ECS or of EKS Pod Identity. */
    KeySource container() {
        URI agent = address(
                "AWS_CONTAINER_CREDENTIALS_FULL_URI",
                () -> ECS_AGENT + "/"
                        + required("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI").replaceFirst("^/", ""));
        Optional<String> file = variable("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE");
        Http http = new Http(timeout, HttpClient.Builder.NO_PROXY);
        return () -> {
            String token = file.isPresent()
                    ? text(Path.of(file.get()))
                    : variable("AWS_CONTAINER_AUTHORIZATION_TOKEN").orElse("");
            return AccessKeys.fromJson(
                    ask(http, "GET", agent, token.isEmpty() ? Map.of() : Map.of("Authorization", token), NO_BODY));
        };
    }

    /** Asks version 2 of the instance metadata service. */
    KeySource instance() {
        URI service = address("AWS_EC2_METADATA_SERVICE_ENDPOINT", () -> INSTANCE_METADATA);
        URI roles = service.resolve("/latest/meta-data/iam/security-credentials/");
        Http http = new Http(timeout, HttpClient.Builder.NO_PROXY);
        return () -> {
            String token = ask(
                    http,
                    "PUT",
                    service.resolve("/latest/api/token"),
                    Map.of("X-aws-ec2-metadata-token-ttl-seconds", "300"),
                    NO_BODY);
            Map<String, String> session = Map.of("X-aws-ec2-metadata-token", token);
            String role = ask(http, "GET", roles, session, NO_BODY);
            if (!role.matches("[\\w+=,.@-]+")) {
                throw new IOException("the instance has no role");
            }
            return AccessKeys.fromJson(ask(http, "GET", roles.resolve(role), session, NO_BODY));
        };
    }

    private URI address(String variable, Supplier<String> standard) {
        return endpoint != null
                ? parseEndpoint(endpoint)
                : parse(variable, variable(variable).orElseGet(standard));
    }

    static URI parseEndpoint(String url) {
        return parse("--s3-credentials-endpoint", url);
    }

    private static URI parse(String name, String url) {
        String problem = name + " must be an http or https URL";
        if (!url.matches("https?://[^/@?#\\s]+(/\\S*)?")) {
            throw new IllegalArgumentException(problem);
        }
        try {
            return new URI(url);
        } catch (URISyntaxException e) { // its message shows the URL, which may hold a token
            throw new IllegalArgumentException(problem + ": " + e.getReason());
        }
    }

    private Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isBlank());
    }

    private String required(String name) {
        return variable(name)
                .orElseThrow(() -> new IllegalArgumentException("this source of credentials needs " + name
                        + ": check that the pod or task has been given a role"));
    }

    private static String ask(Http http, String method, URI uri, Map<String, String> headers, byte[] body)
            throws IOException {
        return http.send(method, uri, headers, body, MAX_BYTES)
                .requireOk()
                .text()
                .strip();
    }

    private static String text(Path file) throws IOException {
        Secrets.requirePath(file, "token file");
        return TextFiles.decode(TextFiles.bytes(file, MAX_BYTES)).strip();
    }
}
