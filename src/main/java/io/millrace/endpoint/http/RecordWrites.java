package io.millrace.endpoint.http;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.KeyPartitions;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.write.RecordEncoder;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.image.TopicImage;
import io.millrace.model.quota.QuotaKey;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.protocol.stream.DecodeLimits;
import io.millrace.protocol.stream.MessageCodec;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.PlainRecord;
import io.millrace.protocol.stream.message.ProduceIf;
import io.millrace.protocol.stream.message.ProduceRecords;
import io.millrace.protocol.stream.message.ProduceTransaction;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * The handler of record writes: {@code POST /v1/topics/{topic}/records?acks=all&timeoutMs=0}. A
 * JSON body is one record or an array of records, in the form of {@code produceRecords} in the
 * stream protocol. A binary body is the value of one record, with {@code key} and {@code partition}
 * in the query, or the key in a header. {@code ifKeyOffset} or {@code ifEndOffset} make it a {@code
 * produceIf}. The body of {@code POST /v1/transactions} is a {@code produceTransaction}. Each
 * request runs as a session with one message, so it has the same batching, order and safe resends
 * as in the stream protocol.
 *
 * <p>Threading: one event loop.
 */
final class RecordWrites {
  private static final List<String> CONDITION_HEADERS =
      List.of(
          "If-Match",
          "If-None-Match",
          "ifKeyOffset",
          "If-Key-Offset",
          "ifEndOffset",
          "If-End-Offset");

  static final int MAX_TIMEOUT_MS = 600_000;

  /** The character that a decoder inserts for invalid bytes. */
  private static final char REPLACEMENT = '\uFFFD';

  private final SessionRequests requests;
  private final SessionLoop loop;
  private final MessageCodec codec = new MessageCodec(DecodeLimits.DEFAULT);

  RecordWrites(SessionLoop loop) {
    this.requests = new SessionRequests(loop);
    this.loop = loop;
  }

  void handle(RoutingContext context, ClientAccess access) {
    boolean isBytes = MediaTypes.of(context.request()).equals(MediaTypes.BYTES);
    int jsonBytes = isBytes ? 0 : BodyReader.bytes(context).readableBytes();
    requests.decode(context, access, jsonBytes, () -> handle(context, access, isBytes));
  }

  private void handle(RoutingContext context, ClientAccess access, boolean isBytes) {
    HttpServerRequest request = context.request();
    refuseMisplaced(request, isBytes);
    // The session that gets the message checks its keys.
    TopicImage image = TopicRoutes.topic(context, Operation.WRITE, access.filteringKeys());
    String topic = image.name().value();
    if (request.getParam("ifKeyOffset") != null) {
      access.filteringKeys().require(Operation.READ, ResourceType.TOPIC, topic);
    }
    int acks = acks(request.getParam("acks", "all"));
    int timeoutMs = ReadQuery.number(request, "timeoutMs", 0, MAX_TIMEOUT_MS);
    ByteBuf bytes = BodyReader.bytes(context);
    ProduceRecords message =
        isBytes
            ? oneValue(request, topic, acks, timeoutMs, bytes)
            : fromJson(topic, acks, timeoutMs, bytes);
    int schemaId = ReadQuery.number(request, "schemaId", 0, Integer.MAX_VALUE);
    if (schemaId == 0 && !ContentDecoder.isAsked("encode", request.getParam("encode"))) {
      writeRecords(context, access, image, message, bytes);
      return;
    }
    bytes.retain();
    new RecordEncoder(loop, access, image)
        .encode(message.getRecords(), schemaId, timeoutMs)
        .map(records -> new ProduceRecords(0L, topic, records, acks, timeoutMs))
        .andThen(
            encoded -> {
              if (encoded.succeeded()) {
                writeRecords(context, access, image, encoded.result(), bytes);
              }
            })
        .onFailure(context::fail)
        .onComplete(done -> bytes.release());
  }

  void writeRecords(
      RoutingContext context,
      ClientAccess access,
      TopicImage topic,
      ProduceRecords message,
      ByteBuf bytes) {
    HttpServerRequest request = context.request();
    SpecificRecord asked = underCondition(request, message);
    if (IdempotencyKeys.areChecked(context, loop, topic)) {
      SpecificRecord withId =
          IdempotencyKeys.withId(
              request, message, offset(request, "ifKeyOffset"), offset(request, "ifEndOffset"));
      write(context, access, withId, bytes, reply -> answer(context, reply));
      return;
    }
    if (message.getAcks() == 0 && KeyPartitions.areLookedUp(topic)) {
      // Answered at once, the client's next request could overtake this one's lookup.
      ProduceRecords awaited =
          new ProduceRecords(
              0L, message.getTopic(), message.getRecords(), 1, message.getTimeoutMs());
      write(context, access, awaited, bytes, reply -> accept(context));
      return;
    }
    SingleReplyTransport transport =
        write(context, access, asked, bytes, reply -> answer(context, reply));
    if (message.getAcks() == 0) {
      // Nothing reports the result, as the client asked. A late response slows it in an overload.
      transport.whenReading(
          () -> {
            if (!transport.isDone()) {
              transport.end();
              accept(context);
            }
          });
    }
  }

  private static void accept(RoutingContext context) {
    JsonReply.send(context, 202, describe(context, new JsonObject().put("results", List.of())));
  }

  private static JsonObject describe(RoutingContext context, JsonObject reply) {
    return RejectedEvents.describe(context, IdempotencyKeys.describe(context, reply));
  }

  /** Refuses a key, partition or condition in a place where this write does not look for it. */
  static void refuseMisplaced(HttpServerRequest request, boolean isBytes) {
    for (String name : List.of("key", "partition")) {
      if (!isBytes && request.getParam(name) != null) {
        throw IgnoredInputs.refusal(name, "in the query", "with JSON, it belongs in each record");
      }
    }
    String header = request.getHeader(RequestFilter.KEY_HEADER);
    if (header != null
        && (!isBytes
            || !Arrays.equals(key(request), header.getBytes(StandardCharsets.ISO_8859_1)))) {
      throw IgnoredInputs.refusal(
          RequestFilter.KEY_HEADER, "beside JSON or another ?key=", "give the key in one place");
    }
    for (String name : CONDITION_HEADERS) {
      if (request.headers().contains(name)) {
        throw IgnoredInputs.refusal(
            name, "as a header", "a condition is ?ifKeyOffset= or ?ifEndOffset=");
      }
    }
  }

  /** The same records under the condition that the query has, if any. */
  private static SpecificRecord underCondition(HttpServerRequest request, ProduceRecords message) {
    Long keyOffset = offset(request, "ifKeyOffset");
    Long endOffset = offset(request, "ifEndOffset");
    if (keyOffset == null && endOffset == null) {
      return message;
    } else if (message.getAcks() != -1) {
      throw new StreamException(ErrorCode.INVALID_REQUEST, "a conditional write needs acks=all");
    }
    return new ProduceIf(
        0L, message.getTopic(), message.getRecords(), keyOffset, endOffset, message.getTimeoutMs());
  }

  private static @Nullable Long offset(HttpServerRequest request, String name) {
    String text = request.getParam(name);
    try {
      return text == null ? null : Long.valueOf(text);
    } catch (NumberFormatException e) {
      throw new StreamException(ErrorCode.INVALID_REQUEST, name + " is not a whole number", e);
    }
  }

  void handleTransaction(RoutingContext context, ClientAccess access) {
    ByteBuf body = BodyReader.bytes(context);
    requests.decode(
        context,
        access,
        body.readableBytes(),
        () -> {
          ProduceTransaction transaction = (ProduceTransaction) transaction(body);
          IdempotencyKeys.requireCommitId(context, transaction);
          write(context, access, transaction, body, reply -> answer(context, reply));
        });
  }

  private SpecificRecord transaction(ByteBuf body) {
    int start = firstSign(body, body.readerIndex());
    if (start < 0 || body.getByte(start) != '{') {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the body is not a transaction such as {\"topics\":[{\"topic\":\"t\",\"records\":[]}]}");
    }
    int next = firstSign(body, start + 1);
    boolean isEmpty = next < 0 || body.getByte(next) == '}';
    ByteBuf frame = Unpooled.buffer(body.readableBytes() + 64);
    frame.writeCharSequence(
        "{\"type\":\"produceTransaction\",\"requestId\":\"0\"" + (isEmpty ? "" : ","),
        StandardCharsets.US_ASCII);
    frame.writeBytes(body, start + 1, body.writerIndex() - start - 1);
    return codec.decode(WireFormat.JSON, frame.nioBuffer());
  }

  private SingleReplyTransport write(
      RoutingContext context,
      ClientAccess access,
      SpecificRecord message,
      ByteBuf bytes,
      Handler<JsonObject> onStored) {
    access.quotas().require(QuotaKey.PRODUCER_BYTE_RATE);
    Promise<JsonObject> stored = Promise.promise();
    stored.future().onSuccess(onStored).onFailure(context::fail);
    return requests.send(context, access, message, bytes.retain(), stored);
  }

  /** A conflict is a reply in the stream protocol, and here an error with the reply's members. */
  private static void answer(RoutingContext context, JsonObject reply) {
    if (!reply.containsKey("actualOffset")) {
      JsonReply.send(context, 200, describe(context, reply));
      return;
    }
    JsonObject body = HttpErrors.body(new StreamException(ErrorCode.APPEND_CONDITION_FAILED));
    body.getJsonObject("error").mergeIn(reply);
    JsonReply.send(context, 409, body);
  }

  private static ProduceRecords oneValue(
      HttpServerRequest request, String topic, int acks, int timeoutMs, ByteBuf value) {
    byte[] key = key(request);
    int partition = ReadQuery.number(request, "partition", -1, Integer.MAX_VALUE);
    PlainRecord record =
        new PlainRecord(
            key == null ? null : ByteBuffer.wrap(key),
            value.nioBuffer(),
            List.of(),
            null,
            partition < 0 ? null : partition);
    return new ProduceRecords(0L, topic, List.of(record), acks, timeoutMs);
  }

  /**
   * The key's UTF-8 as it was sent; invalid UTF-8 is refused, so that it never becomes another key.
   */
  static byte @Nullable [] key(HttpServerRequest request) {
    String parameter = request.getParam("key");
    String header = request.getHeader(RequestFilter.KEY_HEADER);
    if (parameter == null && header == null) {
      return null;
    }
    // Each character of a header is one byte.
    byte[] key =
        parameter == null
            ? header.getBytes(StandardCharsets.ISO_8859_1)
            : parameter.getBytes(StandardCharsets.UTF_8);
    String text = new String(key, StandardCharsets.UTF_8);
    if (text.indexOf(REPLACEMENT) >= 0) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the key is not UTF-8; percent-encode its UTF-8 in ?key=, or send the record as JSON with"
              + " keyBase64");
    }
    return key;
  }

  /**
   * Decodes the body as the {@code records} member of a message, with the stream protocol's own
   * decoder: a key or value that is JSON must keep every byte.
   */
  private ProduceRecords fromJson(String topic, int acks, int timeoutMs, ByteBuf body) {
    int start = firstSign(body, body.readerIndex());
    byte first = start < 0 ? 0 : body.getByte(start);
    if (first != '[' && first != '{') {
      throw notRecords();
    }
    ByteBuf frame = Unpooled.buffer(body.readableBytes() + 512);
    String head =
        "{\"type\":\"produceRecords\",\"requestId\":\"0\",\"topic\":\""
            + topic
            + "\",\"acks\":"
            + acks
            + ",\"timeoutMs\":"
            + timeoutMs
            + ",\"records\":";
    frame.writeCharSequence(head, StandardCharsets.US_ASCII);
    if (first == '{') {
      frame.writeByte('[');
    }
    frame.writeBytes(body, body.readerIndex(), body.readableBytes());
    frame.writeCharSequence(first == '{' ? "]}" : "}", StandardCharsets.US_ASCII);
    ProduceRecords message = (ProduceRecords) codec.decode(WireFormat.JSON, frame.nioBuffer());
    boolean untouched =
        message.getTopic().equals(topic)
            && message.getAcks() == acks
            && message.getTimeoutMs() == timeoutMs;
    if (!untouched) {
      throw notRecords();
    }
    return message;
  }

  /** Where the first byte is that is no white space, -1 for nowhere. */
  private static int firstSign(ByteBuf body, int from) {
    for (int at = from; at < body.writerIndex(); at++) {
      if (body.getByte(at) > ' ') {
        return at;
      }
    }
    return -1;
  }

  private static StreamException notRecords() {
    return new StreamException(
        ErrorCode.INVALID_REQUEST,
        "the body is neither a record such as {\"key\":\"k\",\"value\":\"v\"} nor an array of"
            + " them");
  }

  static int acks(String text) {
    return switch (text) {
      case "all", "-1" -> -1;
      case "1" -> 1;
      case "0" -> 0;
      default ->
          throw new StreamException(ErrorCode.INVALID_REQUEST, "acks must be all (or -1), 1 or 0");
    };
  }
}
