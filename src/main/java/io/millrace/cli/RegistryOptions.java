package io.millrace.cli;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say where the schema registry is, and requests to it. */
final class RegistryOptions {
  static final String VARIABLE = "MILLRACE_REGISTRY";

  private static final Duration TIMEOUT = Duration.ofSeconds(40);
  private static final int FIRST_ERROR_STATUS = 400;
  private static final int NOT_FOUND = 404;
  private static final Pattern CREDENTIALS =
      Pattern.compile("username=\"([^\"]*)\".*password=\"([^\"]*)\"", Pattern.DOTALL);

  @Option(
      names = "--registry",
      paramLabel = "URL",
      description =
          "The registry (default: $${MILLRACE_REGISTRY}, or else http://127.0.0.1:8080/registry).")
  private @Nullable String url;

  @Option(
      names = "--login",
      paramLabel = "FILE",
      description = "Properties of a Kafka client with a user name and password.")
  private @Nullable Path login;

  private final HttpClient client = HttpClient.newBuilder().connectTimeout(TIMEOUT).build();

  RegistryOptions() {}

  RegistryOptions(@Nullable String url, @Nullable Path login) {
    this.url = url;
    this.login = login;
  }

  /** Encodes a name as one segment of a path. */
  static String segment(String name) {
    return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
  }

  String url() {
    String chosen = url == null ? System.getenv(VARIABLE) : url;
    return chosen == null ? "http://127.0.0.1:8080/registry" : chosen.replaceFirst("/+$", "");
  }

  /**
   * Sends a request and returns the body of the response.
   *
   * @param body null for none
   * @throws StreamException CONNECTION_LOST, or NOT_FOUND or INVALID_REQUEST with the registry's
   *     own message
   */
  String send(String method, String path, @Nullable JsonObject body) throws InterruptedException {
    return send(method, URI.create(url() + path), body);
  }

  /**
   * Asks the broker that has the registry for something else.
   *
   * @param path such as {@code v1/groups}
   * @throws StreamException as {@link #send}; also if this is another product's registry
   */
  JsonObject askBroker(String path) throws InterruptedException {
    return new JsonObject(send("GET", URI.create(url() + "/").resolve("../" + path), null));
  }

  private String send(String method, URI target, @Nullable JsonObject body)
      throws InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(target)
            .timeout(TIMEOUT)
            .header("Content-Type", "application/json")
            .method(
                method,
                body == null
                    ? HttpRequest.BodyPublishers.noBody()
                    : HttpRequest.BodyPublishers.ofString(body.encode()));
    if (login != null) {
      request.header("Authorization", authorization(login));
    }
    HttpResponse<String> response;
    try {
      response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    } catch (IOException e) {
      throw new StreamException(
          ErrorCode.CONNECTION_LOST,
          "no registry answers at " + url() + "; say where it is with --registry",
          e);
    }
    if (response.statusCode() >= FIRST_ERROR_STATUS) {
      throw new StreamException(
          response.statusCode() == NOT_FOUND ? ErrorCode.NOT_FOUND : ErrorCode.INVALID_REQUEST,
          message(response));
    }
    return response.body();
  }

  private static String message(HttpResponse<String> response) {
    try {
      JsonObject error = new JsonObject(response.body());
      return error.getString("message") + " (" + error.getInteger("error_code") + ")";
    } catch (RuntimeException e) {
      return "the registry answered with status " + response.statusCode();
    }
  }

  private static String authorization(Path file) {
    Matcher credentials =
        CREDENTIALS.matcher(LoginFile.read(file).getOrDefault("sasl.jaas.config", ""));
    if (!credentials.find()) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG, file + " has no username and password in sasl.jaas.config");
    }
    String pair = credentials.group(1) + ":" + credentials.group(2);
    return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
  }
}
