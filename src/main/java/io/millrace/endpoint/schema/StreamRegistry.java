package io.millrace.endpoint.schema;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.RegistryAccess;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.SchemaSettings;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The requests that serializers make, for clients of the stream protocol.
 *
 * <p>Threading: one event loop.
 */
public final class StreamRegistry implements RegistryAccess {
  private static final int MAX_PATH_CHARS = 4_096;
  private static final Pattern SCHEMA = Pattern.compile("/schemas/(id|guid)s/([^/]+)");
  private static final Pattern VERSIONS =
      Pattern.compile("/subjects/([^/]+)/versions(?:/([^/]+))?");

  private final Vertx vertx;
  private final SubjectRequests subjects;
  private final SchemaRequests schemas;
  private final int maxCharacters;

  public StreamRegistry(SchemaServices services) {
    RegistryReads reads = new RegistryReads(services);
    this.vertx = services.vertx();
    this.maxCharacters = services.settings().get(SchemaSettings.SCHEMA_MAX_BYTES);
    this.subjects =
        new SubjectRequests(services, reads, new RegistryWrites(services, reads), maxCharacters);
    this.schemas = new SchemaRequests(services, reads);
  }

  @Override
  public Future<Answer> read(ClientAccess access, String path) {
    requireAtMost(MAX_PATH_CHARS, path, "path");
    QueryStringDecoder uri = new QueryStringDecoder(path);
    Matcher schema = SCHEMA.matcher(uri.rawPath());
    Matcher versions = VERSIONS.matcher(uri.rawPath());
    try {
      if (schema.matches()) {
        String kind = schema.group(1);
        RegistryCall call = call(access, Map.of(kind, schema.group(2)), uri.parameters(), "");
        return SchemaResponse.of(
            call, kind.equals("id") ? schemas::schema : schemas::schemaByGuid, false);
      } else if (versions.matches()) {
        String subject = QueryStringDecoder.decodeComponent(versions.group(1).replace("+", "%2B"));
        String version = Objects.requireNonNullElse(versions.group(2), "");
        RegistryCall call =
            call(access, Map.of("subject", subject, "version", version), uri.parameters(), "");
        return SchemaResponse.of(
            call, version.isEmpty() ? subjects::versions : subjects::version, false);
      }
    } catch (IllegalArgumentException e) {
      throw new StreamException(ErrorCode.INVALID_REQUEST, "the path is not URL-encoded", e);
    }
    throw new StreamException(
        ErrorCode.INVALID_REQUEST,
        "expected the path of a schema, of a version, or of a subject's versions; use HTTP for other requests");
  }

  @Override
  public Future<Answer> register(ClientAccess access, String subject, String body) {
    requireAtMost(MAX_PATH_CHARS, subject, "subject");
    requireAtMost((long) SchemaRoutes.BYTES_PER_CHARACTER * maxCharacters, body, "body");
    return SchemaResponse.of(
        call(access, Map.of("subject", subject), Map.of(), body), subjects::register, false);
  }

  private static void requireAtMost(long maxChars, String text, String name) {
    if (text.length() > maxChars) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the %s has %s characters, expected at most %s".formatted(name, text.length(), maxChars));
    }
  }

  private RegistryCall call(
      ClientAccess access, Map<String, String> path, Map<String, List<String>> query, String body) {
    return new RegistryCall(
        new RegistryRequest(
            vertx,
            null,
            path,
            name -> query.getOrDefault(name, List.of()),
            name -> null,
            () -> body.getBytes(StandardCharsets.UTF_8),
            access.address()),
        access);
  }
}
