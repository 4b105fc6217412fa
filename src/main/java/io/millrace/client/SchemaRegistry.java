package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.BearerToken;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A schema registry, which makes serdes for Avro, Protobuf and JSON Schema in Confluent's wire
 * format. A serde registers nothing.
 *
 * <ul>
 *   <li>A serde with an Avro schema of its own writes with that version, and reads every other
 *       version as that one. A generated class brings its schema.
 *   <li>Without one, a {@code GenericRecord} is written and read with the schema of each record.
 *   <li>Any other serde writes with the version that was its subject's latest at its first use. A
 *       value that does not fit gets the present latest version, or else an earlier one that the
 *       latest can read. In Avro and Protobuf, reading adds the defaults and the new field names of
 *       the latest version.
 * </ul>
 *
 * <p>Threading: safe from any thread. A serde blocks while it fetches a schema for the first time.
 * On an event loop, use {@link MillraceClient#schemaRegistry}.
 */
public final class SchemaRegistry {
  private final List<String> urls;
  private final HttpClient http;
  private final @Nullable Supplier<String> authorization;
  private final RegistryHttp requests;

  private SchemaRegistry(
      List<String> urls, HttpClient http, @Nullable Supplier<String> authorization) {
    this.urls = urls;
    this.http = http;
    this.authorization = authorization;
    this.requests = new RegistryHttp(urls, http, authorization);
  }

  /**
   * The registry at an address such as {@code http://127.0.0.1:8080/registry}.
   *
   * @param urls separated by commas; the next is tried too if one has not answered in 300 ms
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
   * A serde for the subject {@code TOPIC-value}.
   *
   * @param type a class that Avro has generated, {@code GenericRecord}, or a class whose fields are
   *     mapped as by {@link Serde#json}
   * @throws StreamException INVALID_CONFIG for a message that Protobuf has generated
   */
  public <T> Serde<T> values(Class<T> type) {
    return values(Serde.json(type));
  }

  /**
   * As {@link #values(Class)}, with a schema of its own.
   *
   * @param avroSchema with all its types written out; to write, the subject must have it
   * @throws StreamException INVALID_CONFIG if it is not valid
   */
  public <T> Serde<T> values(Class<T> type, String avroSchema) {
    return values(Serde.json(type), avroSchema);
  }

  /**
   * A serde for the subject {@code TOPIC-value}.
   *
   * @param json maps between objects and the JSON form of the schema's values
   */
  public <T> Serde<T> values(Serde<T> json) {
    return subjects(false).serde(json, null);
  }

  /** As {@link #values(Class, String)}, with your own mapping. */
  public <T> Serde<T> values(Serde<T> json, String avroSchema) {
    return subjects(false).serde(json, avroSchema);
  }

  /** As {@link #values(Class)}, for the subject {@code TOPIC-key}. */
  public <T> Serde<T> keys(Class<T> type) {
    return keys(Serde.json(type));
  }

  /** As {@link #values(Serde)}, for the subject {@code TOPIC-key}. */
  public <T> Serde<T> keys(Serde<T> json) {
    return subjects(true).serde(json, null);
  }

  /** As {@link #values(Serde, String)}, for the subject {@code TOPIC-key}. */
  public <T> Serde<T> keys(Serde<T> json, String avroSchema) {
    return subjects(true).serde(json, avroSchema);
  }

  /**
   * Registers a schema, unless the subject has it, and returns its id.
   *
   * @param subject such as {@code orders-value}
   * @throws StreamException INVALID_REQUEST if it is invalid or incompatible
   */
  public int register(String subject, SchemaDefinition schema) throws InterruptedException {
    return new JsonObject(requests.send(RegistrySchemas.versionsPath(subject), schema.toJson()))
        .getInteger("id");
  }

  private Subjects subjects(boolean ofKeys) {
    return new Subjects(new RegistrySchemas(path -> requests.send(path, null)), ofKeys);
  }
}
