package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.BearerToken;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A schema registry, which makes serdes for Avro, Protobuf and JSON Schema in Confluent's wire
 * format. A serde writes with the version that was its subject's latest at its first use, and reads
 * with the version that each record names. In Avro and Protobuf, it adds the defaults and the new
 * field names of the latest version. It registers nothing.
 *
 * <p>Threading: immutable. A serde blocks while it fetches a schema for the first time.
 */
public final class SchemaRegistry {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int SHOWN_CHARS = 300;

  private final List<String> urls;
  private final HttpClient http;
  private final @Nullable Supplier<String> authorization;

  private SchemaRegistry(
      List<String> urls, HttpClient http, @Nullable Supplier<String> authorization) {
    this.urls = urls;
    this.http = http;
    this.authorization = authorization;
  }

  /**
   * The registry at an address such as {@code http://127.0.0.1:8080/registry}.
   *
   * @param urls separated by commas; the next is tried if one does not answer
   * @throws StreamException INVALID_CONFIG if one is no URL
   */
  public static SchemaRegistry at(String urls) {
    List<String> all =
        Arrays.stream(urls.split(",", -1)).map(url -> url.strip().replaceFirst("/+$", "")).toList();
    try {
      all.forEach(url -> HttpRequest.newBuilder(URI.create(url)));
    } catch (IllegalArgumentException e) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "expected a registry's address, such as http://127.0.0.1:8080/registry",
          e);
    }
    return new SchemaRegistry(
        all, HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(), null);
  }

  /** The same registry, with basic authentication. */
  public SchemaRegistry withPassword(String user, String password) {
    String pair =
        Base64.getEncoder()
            .encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
    return new SchemaRegistry(urls, http, () -> "Basic " + pair);
  }

  /**
   * The same registry, with a bearer token that is asked for before each request.
   *
   * @throws StreamException INVALID_CONFIG if it would go to another machine without TLS
   */
  public SchemaRegistry withToken(Supplier<String> token) {
    if (!urls.stream().allMatch(BearerToken::isSafeFor)) {
      throw ClientSettings.contradiction(
          "a token is sent to other machines only over TLS: use https");
    }
    return new SchemaRegistry(
        urls, http, () -> "Bearer " + BearerToken.parse(token.get(), "the registry's token"));
  }

  /** The same registry through this client, for instance one that trusts a private authority. */
  public SchemaRegistry withHttpClient(HttpClient client) {
    return new SchemaRegistry(urls, client, authorization);
  }

  /**
   * A serde for the subject {@code TOPIC-value}, whose fields are mapped as by {@link Serde#json}.
   */
  public <T> Serde<T> values(Class<T> type) {
    return values(Serde.json(type));
  }

  /**
   * A serde for the subject {@code TOPIC-value}.
   *
   * @param json maps between objects and the JSON form of the schema's values
   */
  public <T> Serde<T> values(Serde<T> json) {
    return new SchemaSerde<>(this::get, false, json);
  }

  /** As {@link #values(Serde)}, for the subject {@code TOPIC-key}. */
  public <T> Serde<T> keys(Serde<T> json) {
    return new SchemaSerde<>(this::get, true, json);
  }

  private String get(String path) throws InterruptedException {
    List<String> failures = new ArrayList<>();
    for (String url : urls) {
      HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + path)).timeout(TIMEOUT);
      if (authorization != null) {
        request.header("Authorization", authorization.get());
      }
      try {
        return body(path, http.send(request.build(), HttpResponse.BodyHandlers.ofString()));
      } catch (IOException e) {
        failures.add(url + ": " + e);
      }
    }
    throw new StreamException(ErrorCode.CONNECTION_LOST, "no schema registry answers: " + failures);
  }

  private static String body(String path, HttpResponse<String> response) throws IOException {
    String body = response.body();
    String refusal =
        "the registry answers %s with status %s: %s"
            .formatted(
                path,
                response.statusCode(),
                body.substring(0, Math.min(body.length(), SHOWN_CHARS)));
    return switch (response.statusCode()) {
      case 200 -> body;
      case 401 -> throw new StreamException(ErrorCode.AUTHENTICATION_FAILED, refusal);
      case 403 -> throw new StreamException(ErrorCode.TOPIC_AUTHORIZATION_FAILED, refusal);
      case 404 -> throw new StreamException(ErrorCode.NOT_FOUND, refusal);
      default -> throw new IOException(refusal);
    };
  }
}
