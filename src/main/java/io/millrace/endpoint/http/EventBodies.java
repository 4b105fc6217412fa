package io.millrace.endpoint.http;

import io.millrace.bus.MemoryBudget;
import io.millrace.endpoint.ReservedFrame;
import io.millrace.input.EventFormat;
import io.millrace.input.Gzip;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.DecodeLimits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The formats and the decompression of bodies with events. A decompressed body counts with its full
 * size, for the size limit, for the node's request memory and for quotas.
 *
 * <p>Threading: one event loop.
 */
final class EventBodies {
  private static final int LIMIT_BYTES_PER_EVENT = 64;

  private final RequestBodies bodies;

  private final BodyLimit limit;

  /**
   * The uncompressed bytes of a body.
   *
   * @param bytes a whole array
   * @param frame has their size, and holds their request memory until it is released
   */
  record Content(ByteBuffer bytes, ByteBuf frame) {}

  EventBodies(RequestBodies bodies, BodyLimit limit) {
    this.bodies = bodies;

    this.limit = limit;
  }

  /** The most events in one body. Each takes heap, however short it is. */
  int maxEvents() {
    return Math.max(DecodeLimits.DEFAULT.maxItems(), limit.bytes() / LIMIT_BYTES_PER_EVENT);
  }

  /** Applies the size limit to a body together with the bytes that are repeated for each event. */
  void requireFits(long sizeBytes) {
    if (sizeBytes > limit.bytes()) {
      throw new BodyLimit(limit.bytes(), limit.name() + ", with the key and subject of each event")
          .exceeded();
    }
  }

  /** Refuses a request by its headers, before its body is read. */
  static void requireSupported(HttpServerRequest request) {
    format(request);
    isDeclaredGzip(request);
  }

  /**
   * The format that {@code ?format=} names, or else the Content-Type.
   *
   * @throws StreamException UNSUPPORTED_MEDIA_TYPE, or INVALID_REQUEST for an unknown format
   */
  static EventFormat format(HttpServerRequest request) {
    EventFormat ofType = formatOf(MediaTypes.of(request));
    return switch (request.getParam("format", "")) {
      case "" -> ofType;
      case "json" -> EventFormat.JSON;
      case "ndjson" -> EventFormat.NDJSON;
      case "lines" -> EventFormat.LINES;
      default ->
          throw StreamException.ofPublic(
              ErrorCode.INVALID_REQUEST, "format must be json, ndjson or lines");
    };
  }

  private static EventFormat formatOf(String mediaType) {
    return switch (mediaType) {
      case MediaTypes.JSON, "application/csp-report" -> EventFormat.JSON;
      case "application/x-ndjson",
          "application/ndjson",
          "application/jsonl",
          "application/jsonlines",
          "application/x-jsonlines" ->
          EventFormat.NDJSON;
      case "text/plain" -> EventFormat.LINES;
      default -> {
        if (!mediaType.endsWith("+json")) {
          throw StreamException.ofPublic(
              ErrorCode.UNSUPPORTED_MEDIA_TYPE,
              "the Content-Type must be application/json, application/x-ndjson or text/plain");
        }
        yield EventFormat.JSON;
      }
    };
  }

  /**
   * Whether the Content-Encoding is gzip.
   *
   * @throws StreamException UNSUPPORTED_MEDIA_TYPE if it is another compression
   */
  private static boolean isDeclaredGzip(HttpServerRequest request) {
    String encoding = String.join(",", request.headers().getAll(HttpHeaders.CONTENT_ENCODING));
    return switch (encoding.strip().toLowerCase(Locale.ROOT)) {
      case "", "identity" -> false;
      case "gzip", "x-gzip" -> true;
      default ->
          throw StreamException.ofPublic(
              ErrorCode.UNSUPPORTED_MEDIA_TYPE, "the Content-Encoding must be gzip, or absent");
    };
  }

  /** The size that the body claims to have after decompression, within the limit. */
  int claimedBytes(RoutingContext context) {
    ByteBuf body = BodyReader.bytes(context);
    if (!isGzip(context, body)) {
      return body.readableBytes();
    }
    int trailerBytes = Math.min(Integer.BYTES, body.readableBytes());
    byte[] trailer = ByteBufUtil.getBytes(body, body.writerIndex() - trailerBytes, trailerBytes);
    return (int) Math.min(limit.bytes(), Gzip.claimedBytes(trailer));
  }

  int limitBytes() {
    return limit.bytes();
  }

  /** A beacon cannot declare gzip, so it is also detected. */
  private static boolean isGzip(RoutingContext context, ByteBuf body) {
    byte[] start =
        ByteBufUtil.getBytes(body, body.readerIndex(), Math.min(2, body.readableBytes()));
    return Gzip.isAtStartOf(start) || (isDeclaredGzip(context.request()) && start.length > 0);
  }

  /**
   * The content of the body that was read; null if it decompresses to more than {@code maxBytes},
   * and may still be within the limit.
   *
   * @param onInflated gets the size of the attempt to decompress, also if that fails
   */
  @Nullable Content content(RoutingContext context, int maxBytes, IntConsumer onInflated) {
    ByteBuf body = BodyReader.bytes(context);
    byte[] sent = ByteBufUtil.getBytes(body);
    if (!isGzip(context, body)) {
      return new Content(ByteBuffer.wrap(sent), body.retain());
    }
    byte[] bytes = Gzip.decompress(sent, maxBytes, onInflated).orElse(null);
    if (bytes == null && maxBytes < limit.bytes()) {
      return null;
    } else if (bytes == null) {
      throw new BodyLimit(limit.bytes(), limit.name() + ", after decompression").exceeded();
    }
    MemoryBudget.Reservation memory = reserve(bytes.length, body.writerIndex());
    return new Content(
        ByteBuffer.wrap(bytes),
        new ReservedFrame(bodies.allocator(), Unpooled.wrappedBuffer(bytes), memory));
  }

  /**
   * It does not wait: requests that hold memory while they wait for more could block each other.
   */
  private MemoryBudget.Reservation reserve(long sizeBytes, long heldBytes) {
    MemoryBudget budget = bodies.memory();
    // A request that is alone always fits.
    long wanted = Math.max(0, Math.min(sizeBytes, budget.limitBytes() - heldBytes));
    AtomicBoolean isGranted = new AtomicBoolean();
    MemoryBudget.Reservation reservation = budget.reserve(wanted, () -> isGranted.set(true));
    if (!reservation.grantedAtOnce() && !isGranted.get()) {
      reservation.release();
      throw StreamException.ofPublic(
          ErrorCode.THROTTLED,
          "there is no memory for the decompressed body now (request.memory.bytes); send it again");
    }
    return reservation;
  }
}
