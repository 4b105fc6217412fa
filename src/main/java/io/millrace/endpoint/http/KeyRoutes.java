package io.millrace.endpoint.http;

import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.OutgoingMemory;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.session.ReaderVersions;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.search.Finding;
import io.millrace.endpoint.session.search.HistoryRead;
import io.millrace.endpoint.session.search.KeyLookup;
import io.millrace.endpoint.session.search.RowRead;
import io.millrace.endpoint.session.search.TimeBounds;
import io.millrace.endpoint.session.write.RecordEncoder;
import io.millrace.filter.Query;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.StreamException;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.image.TopicImage;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The routes to the latest record of a key, to its history, and to the rows of a table.
 *
 * <p>Threading: one event loop.
 */
final class KeyRoutes implements HttpRoutes {
  private static final Pattern PATH = Pattern.compile("/v1/topics/[^/]+/(?:keys|history)/(.*)");
  private static final int MAX_PARAMETERS = 1_024;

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
        .taking("partition", "timeoutMs", "decode", "schemaVersion", "select", "encoding")
        .end();
    resources
        .at("/v1/topics/:topic/history/*")
        .on(HttpMethod.GET, Needs.to(READ, TOPIC), this::history)
        .taking(
            "before",
            "after",
            "direction",
            "fromMs",
            "toMs",
            "limit",
            "isolation",
            "timeoutMs",
            "decode",
            "schemaVersion",
            "select",
            "encoding")
        .end();
    resources
        .at("/v1/topics/:topic/rows")
        .on(HttpMethod.GET, Needs.to(READ, TOPIC), this::rows)
        .taking(
            "prefix",
            "encoding",
            "after",
            "limit",
            "timeoutMs",
            "decode",
            "schemaVersion",
            "select")
        .end();
  }

  private void rows(RoutingContext context, ClientAccess client) {
    ClientAccess access = client.filteringKeys();
    HttpServerRequest request = context.request();
    TopicImage topic = TopicRoutes.topic(context, READ, access);
    boolean decodes = ReaderVersions.decodes(request::getParam);
    RowRead read =
        new RowRead(
            sessions,
            access,
            topic,
            new RowRead.Options(
                prefix(request),
                decodes,
                request.getParam("after"),
                ReadQuery.number(
                    request, "limit", HistoryRead.DEFAULT_LIMIT, HistoryRead.MAX_LIMIT),
                request.getParam("select"),
                ReadQuery.number(request, "timeoutMs", 0, RecordWrites.MAX_TIMEOUT_MS)));
    read.readAs(ReaderVersions.askedBy(request::getParam))
        .compose(chosen -> read.read())
        .compose(
            page -> {
              memory.requireRoom();
              JsonObject rest =
                  new JsonObject().put("next", page.next()).put("more", page.hasMore());
              return read.toJson(page.rows(), decodes).map(rows -> json("rows", rows, rest));
            })
        .onSuccess(json -> JsonReply.send(context, 200, json))
        .onFailure(context::fail);
  }

  private static OpaqueBytes prefix(HttpServerRequest request) {
    // A semicolon belongs to the prefix, and each character is one of its bytes.
    List<String> given =
        new QueryStringDecoder(
                request.uri(), StandardCharsets.ISO_8859_1, true, MAX_PARAMETERS, true)
            .parameters().entrySet().stream()
                .filter(parameter -> parameter.getKey().equalsIgnoreCase("prefix"))
                .flatMap(parameter -> parameter.getValue().stream())
                .toList();
    String encoding = request.getParam("encoding", "none");
    String text = given.isEmpty() ? "" : given.get(0);
    try {
      return OpaqueBytes.of(
          bytes(encoding.equals("base64") ? text.replace(' ', '+') : text, encoding));
    } catch (IllegalArgumentException e) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "the prefix cannot be decoded: " + e.getMessage(), e);
    }
  }

  private void history(RoutingContext context, ClientAccess client) {
    ClientAccess access = client.filteringKeys();
    HttpServerRequest request = context.request();
    TopicImage topic = TopicRoutes.topic(context, READ, access);
    HistoryRead read = new HistoryRead(sessions, access, topic, historyOptions(request));
    boolean decodes = ReaderVersions.decodes(request::getParam);
    Query all = Query.of(null, request.getParam("select"));
    String encoding = request.getParam("encoding", "none");
    ByteBuffer key = key(request.path(), encoding);
    Future<Query> ofKey =
        decodes
            ? new RecordEncoder(sessions, access, topic)
                .withKey(all, key, encoding.equals("base64"))
            : Future.succeededFuture(all.withStoredKeys(List.of(key), List.of(key)));
    read.readAs(ReaderVersions.askedBy(request::getParam))
        .compose(chosen -> ofKey)
        .compose(read::read)
        .compose(
            page -> {
              memory.requireRoom();
              return read.toJson(page.records(), decodes).map(records -> json(page, records));
            })
        .onSuccess(json -> JsonReply.send(context, 200, json))
        .onFailure(context::fail);
  }

  private static HistoryRead.Options historyOptions(HttpServerRequest request) {
    String before = request.getParam("before");
    String after = request.getParam("after");
    String direction = request.getParam("direction", after == null ? "backward" : "forward");
    boolean isBackward = direction.equals("backward");
    if (isBackward ? after != null : before != null || !direction.equals("forward")) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "expected direction=backward, perhaps with before, or direction=forward, perhaps with after");
    }
    return new HistoryRead.Options(
        isBackward,
        isBackward ? before : after,
        new TimeBounds(timeMs(request, "fromMs"), timeMs(request, "toMs")),
        ReadQuery.number(request, "limit", HistoryRead.DEFAULT_LIMIT, HistoryRead.MAX_LIMIT),
        Isolation.parse(request.getParam("isolation", "committed")),
        ReadQuery.number(request, "timeoutMs", 0, RecordWrites.MAX_TIMEOUT_MS));
  }

  private static @Nullable Long timeMs(HttpServerRequest request, String name) {
    String text = request.getParam(name);
    return text == null
        ? null
        : ReadQuery.natural(text)
            .orElseThrow(
                () ->
                    new StreamException(
                        ErrorCode.INVALID_REQUEST,
                        name + " is not a time in milliseconds since 1970, such as 1767225600000"));
  }

  private static Buffer json(HistoryRead.Page page, List<Buffer> records) {
    JsonArray gaps = new JsonArray();
    for (Finding.Missing gap : page.gaps()) {
      gaps.add(
          new JsonObject()
              .put("partition", gap.partition())
              .put("fromOffset", JsonReply.number(gap.offset()))
              .put("toOffset", JsonReply.number(gap.nextOffset()))
              .put("cause", gap.cause().text()));
    }
    JsonObject rest =
        new JsonObject()
            .put("gaps", gaps)
            .put("previous", page.previous())
            .put("next", page.next())
            .put("more", page.hasMore());
    return json("records", records, rest);
  }

  /** An object with an array of records, and further members. */
  private static Buffer json(String name, List<Buffer> records, JsonObject rest) {
    Buffer json = Buffer.buffer("{\"" + name + "\":[");
    for (int i = 0; i < records.size(); i++) {
      json.appendString(i == 0 ? "" : ",").appendBuffer(records.get(i));
    }
    return json.appendString("],").appendString(rest.encode().substring(1));
  }

  private void latest(RoutingContext context, ClientAccess client) {
    ClientAccess access = client.filteringKeys();
    HttpServerRequest request = context.request();
    TopicImage topic = TopicRoutes.topic(context, READ, access);
    int partition = ReadQuery.number(request, "partition", -1, Integer.MAX_VALUE);
    int timeoutMs = ReadQuery.number(request, "timeoutMs", 0, RecordWrites.MAX_TIMEOUT_MS);
    boolean decodes = ReaderVersions.decodes(request::getParam);
    KeyLookup lookup =
        new KeyLookup(sessions, access, topic, request.getParam("select"), timeoutMs);
    RecordEncoder encoder = new RecordEncoder(sessions, access, topic);
    String encoding = request.getParam("encoding", "none");
    ByteBuffer key = key(request.path(), encoding);
    Integer named = partition < 0 ? null : partition;
    lookup
        .readAs(ReaderVersions.askedBy(request::getParam))
        .compose(
            chosen ->
                decodes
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
      throw new StreamException(
          ErrorCode.NOT_FOUND,
          "expected /v1/topics/TOPIC/keys/KEY or /v1/topics/TOPIC/history/KEY");
    }
    try {
      // Each character is one byte. A plus sign means a space only in queries.
      String key =
          URLDecoder.decode(parts.group(1).replace("+", "%2B"), StandardCharsets.ISO_8859_1);
      return ByteBuffer.wrap(bytes(key, encoding));
    } catch (IllegalArgumentException e) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "the key in the path cannot be decoded: " + e.getMessage(), e);
    }
  }

  /** The bytes of a key whose characters are bytes, or Base64 in either alphabet. */
  private static byte[] bytes(String key, String encoding) {
    return switch (encoding) {
      case "none" -> key.getBytes(StandardCharsets.ISO_8859_1);
      case "base64" -> Base64.getDecoder().decode(key.replace('-', '+').replace('_', '/'));
      default ->
          throw new StreamException(ErrorCode.INVALID_REQUEST, "encoding must be none or base64");
    };
  }
}
