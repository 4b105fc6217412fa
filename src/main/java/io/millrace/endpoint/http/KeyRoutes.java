package io.millrace.endpoint.http;

import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.OutgoingMemory;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.read.KeyLookup;
import io.millrace.endpoint.session.write.RecordEncoder;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.ContentDecoder;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The route to the latest record of a key, {@code GET /v1/topics/{topic}/keys/{key}}.
 *
 * <p>Threading: one event loop.
 */
final class KeyRoutes implements HttpRoutes {
  private static final Pattern PATH = Pattern.compile("/v1/topics/[^/]+/keys/(.*)");

  private final SessionLoop sessions;
  private final OutgoingMemory memory;

  KeyRoutes(SessionLoop sessions, OutgoingMemory memory) {
    this.sessions = sessions;
    this.memory = memory;
  }

  @Override
  public void mount(Resources resources) {
    resources
        .at("/v1/topics/:topic/keys/*")
        .on(HttpMethod.GET, Needs.to(READ, TOPIC), this::latest)
        .taking("partition", "timeoutMs", "decode", "select", "encoding")
        .end();
  }

  private void latest(RoutingContext context, ClientAccess client) {
    ClientAccess access = client.filteringKeys();
    HttpServerRequest request = context.request();
    TopicImage topic = TopicRoutes.topic(context, READ, access);
    int partition = ReadQuery.number(request, "partition", -1, Integer.MAX_VALUE);
    int timeoutMs = ReadQuery.number(request, "timeoutMs", 0, RecordWrites.MAX_TIMEOUT_MS);
    boolean decodes = ContentDecoder.isAsked("decode", request.getParam("decode"));
    KeyLookup lookup =
        new KeyLookup(sessions, access, topic, request.getParam("select"), timeoutMs);
    RecordEncoder encoder = new RecordEncoder(sessions, access, topic);
    String encoding = request.getParam("encoding", "none");
    ByteBuffer key = key(request.path(), encoding);
    Integer named = partition < 0 ? null : partition;
    (decodes
            ? encoder.find(lookup, key, encoding.equals("base64"), named)
            : lookup.find(key, named))
        .map(found -> found.orElseThrow(() -> absent(topic, !decodes && encoder.encodesKeys())))
        .compose(
            found -> {
              memory.requireRoom();
              return lookup.toJson(found, decodes);
            })
        .onSuccess(json -> JsonReply.send(context, 200, json))
        .onFailure(context::fail);
  }

  private static StreamException absent(TopicImage topic, boolean mayBeEncoded) {
    return new StreamException(
        ErrorCode.NOT_FOUND,
        "the key is not in '%s', or is deleted%s"
            .formatted(
                topic.name(),
                mayBeEncoded
                    ? "; the topic's keys have a schema, by which decode=schema looks them up"
                    : ""));
  }

  /**
   * The key of a path as it was sent: the router's form has lost empty segments, and bytes that are
   * not UTF-8.
   */
  static ByteBuffer key(String path, String encoding) {
    Matcher parts = PATH.matcher(path);
    if (!parts.matches()) {
      throw new StreamException(ErrorCode.NOT_FOUND, "expected /v1/topics/TOPIC/keys/KEY");
    }
    try {
      // Each character is one byte. A plus sign means a space only in queries.
      String key =
          URLDecoder.decode(parts.group(1).replace("+", "%2B"), StandardCharsets.ISO_8859_1);
      return ByteBuffer.wrap(
          switch (encoding) {
            case "none" -> key.getBytes(StandardCharsets.ISO_8859_1);
            case "base64" -> Base64.getDecoder().decode(key.replace('-', '+').replace('_', '/'));
            default ->
                throw new StreamException(
                    ErrorCode.INVALID_REQUEST, "encoding must be none or base64");
          });
    } catch (IllegalArgumentException e) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "the key in the path cannot be decoded: " + e.getMessage(), e);
    }
  }
}
