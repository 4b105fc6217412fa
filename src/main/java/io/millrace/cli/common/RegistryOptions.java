package io.millrace.cli.common;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.schema.format.RegisteredSchemas;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** The options that say where the schema registry is, and requests to it. */
public final class RegistryOptions {
  static final String VARIABLE = "MILLRACE_REGISTRY";

  private static final Duration TIMEOUT = Duration.ofSeconds(40);
  private static final int FIRST_ERROR_STATUS = 400;
  private static final int NOT_FOUND = 404;

  private final @Nullable String url;
  private final LoginOptions login;
  private final Map<String, String> properties;

  /** Those of the client beside which the registry is asked. */
  private final Map<String, String> settings;

  private @Nullable HttpClient client;

  public RegistryOptions(String url, @Nullable Path login) {
    this(url, new LoginOptions(login), Map.of(), Map.of());
  }

  public RegistryOptions(
      @Nullable String url,
      LoginOptions login,
      Map<String, String> settings,
      Map<String, String> properties) {
    this.properties = properties;
    this.settings = settings;
    this.url = url;
    this.login = login;
  }

  /** Encodes a name as one segment of a path. */
  public static String segment(String name) {
    return RegisteredSchemas.segment(name);
  }

  static boolean isHttps(String url) {
    return url.toLowerCase(Locale.ROOT).startsWith("https:");
  }

  /** Whether the user has given files for TLS, although the address has none. */
  boolean hasUnusedTlsFiles() {
    return !isHttps(url()) && !RegistryTls.files(login, properties).isEmpty();
  }

  String url() {
    return url(url);
  }

  /** The address that counts if the option has this value. */
  static String url(@Nullable String option) {
    String chosen = option == null ? System.getenv(VARIABLE) : option;
    return chosen == null ? "http://127.0.0.1:8080/registry" : chosen.replaceFirst("/+$", "");
  }

  /**
   * Sends a request and returns the body of the response.
   *
   * @param body null for none
   * @throws StreamException CONNECTION_LOST, or NOT_FOUND or INVALID_REQUEST with the registry's
   *     own message
   */
  public String send(String method, String path, @Nullable JsonObject body)
      throws InterruptedException {
    return send(method, URI.create(url() + path), body);
  }

  /**
   * Asks the broker that has the registry for something else.
   *
   * @param path such as {@code v1/groups}
   * @throws StreamException as {@link #send}; also if this is another product's registry
   */
  public JsonObject askBroker(String path) throws InterruptedException {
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
    login
        .authorization(settings, target)
        .ifPresent(value -> request.header("Authorization", value));
    HttpResponse<String> response;
    try {
      response = client().send(request.build(), HttpResponse.BodyHandlers.ofString());
    } catch (IOException e) {
      throw new StreamException(ErrorCode.CONNECTION_LOST, whyUnreachable(e), e);
    }
    if (response.statusCode() >= FIRST_ERROR_STATUS) {
      throw new StreamException(
          response.statusCode() == NOT_FOUND ? ErrorCode.NOT_FOUND : ErrorCode.INVALID_REQUEST,
          message(response));
    }
    return response.body();
  }

  private HttpClient client() throws InterruptedException {
    if (client == null) {
      HttpClient.Builder builder = HttpClient.newBuilder().connectTimeout(TIMEOUT);
      Map<String, String> files = isHttps(url()) ? RegistryTls.files(login, properties) : Map.of();
      client = (files.isEmpty() ? builder : builder.sslContext(RegistryTls.context(files))).build();
    }
    return client;
  }

  private String whyUnreachable(IOException failure) {
    String why = "no registry answers at " + url() + "; say where it is with --registry";
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateException) {
        return "the certificate of the registry at %s is not accepted: %s; a private authority is named with --property %s=FILE"
            .formatted(url(), cause.getMessage(), RegistryTls.TRUST);
      } else if (cause instanceof SSLException) {
        why = "TLS with the registry at %s failed: %s".formatted(url(), cause.getMessage());
      }
    }
    return why;
  }

  private static String message(HttpResponse<String> response) {
    try {
      JsonObject error = new JsonObject(response.body());
      return error.getString("message") + " (" + error.getInteger("error_code") + ")";
    } catch (RuntimeException e) {
      return "the registry answered with status " + response.statusCode();
    }
  }
}
