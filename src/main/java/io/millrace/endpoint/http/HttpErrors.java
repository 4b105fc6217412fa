package io.millrace.endpoint.http;

import io.millrace.endpoint.SocketMemory;
import io.millrace.endpoint.StreamOpenings;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpClosedException;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The conversion of errors to HTTP responses, in one place: {@code
 * {"error":{"code":..,"name":..,"message":..,"retriable":..}}} with the status that fits the code.
 * Unexpected failures are logged and answered without details.
 */
final class HttpErrors {
  private static final long LINGER_MS = 200;
  private static final Pattern STRAY_PERCENT = Pattern.compile("%(?!\\p{XDigit}{2})");
  private static final int EVENTS_RETRY_MS = 1_000;
  private static final String FULL_DISK_RETRY_SECONDS = "10";

  /** Errors with the status 409. */
  private static final Set<ErrorCode> CONFLICTS =
      EnumSet.of(
          ErrorCode.TOPIC_ALREADY_EXISTS,
          ErrorCode.CLUSTER_ID_MISMATCH,
          ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
          ErrorCode.DUPLICATE_SEQUENCE_NUMBER,
          ErrorCode.INVALID_PRODUCER_EPOCH,
          ErrorCode.UNKNOWN_PRODUCER_ID,
          ErrorCode.FENCED_LEADER_EPOCH,
          ErrorCode.UNKNOWN_LEADER_EPOCH,
          ErrorCode.OFFSET_NOT_AVAILABLE,
          ErrorCode.NO_REASSIGNMENT_IN_PROGRESS,
          ErrorCode.ELECTION_NOT_NEEDED,
          ErrorCode.UNKNOWN_MEMBER_ID,
          ErrorCode.ILLEGAL_GENERATION,
          ErrorCode.FENCED_MEMBER_EPOCH,
          ErrorCode.NON_EMPTY_GROUP,
          ErrorCode.KEY_IN_SEVERAL_PARTITIONS,
          ErrorCode.INVALID_PRODUCER_ID_MAPPING,
          ErrorCode.PRODUCER_FENCED,
          ErrorCode.INVALID_TXN_STATE,
          ErrorCode.APPEND_CONDITION_FAILED,
          ErrorCode.PREVIEW_OUTDATED,
          ErrorCode.TRANSACTION_ABORTABLE);

  /** Statuses of errors that are temporary. */
  private static final Set<Integer> TEMPORARY = Set.of(429, 503, 504);

  /**
   * Unwanted bodies below 100,000 bytes are read to keep the connection, larger ones are cut off.
   */
  private static final int DISCARDED_LENGTH_DIGITS = 5;

  private static final Logger LOG = LoggerFactory.getLogger(HttpErrors.class);

  private HttpErrors() {}

  /** Answers a failed request. */
  static void respond(RoutingContext context) {
    int status = context.statusCode() > 0 ? context.statusCode() : 500;
    Throwable failure = context.failure();
    HttpServerResponse response = context.response();
    if (response.ended() || response.closed() || failure instanceof HttpClosedException) {
      return;
    }
    StreamException error = errorOf(status, failure);
    if (error.code() == ErrorCode.UNKNOWN_SERVER_ERROR
        && STRAY_PERCENT.matcher(context.request().uri()).find()) {
      error =
          new StreamException(
              ErrorCode.INVALID_REQUEST, "the URL has a % that begins no escape; write it as %25");
    }
    if (error.code() == ErrorCode.UNKNOWN_SERVER_ERROR) {
      LOG.error("request failed method={} status={}", context.request().method(), status, failure);
    }
    if (response.headWritten()) {
      // A response that has begun cannot be replaced; closing the connection shows that it is
      // incomplete.
      context.request().connection().close();
      return;
    }
    int code = statusOf(error.code(), status);
    if (code == 507) {
      response.putHeader(HttpHeaders.RETRY_AFTER, FULL_DISK_RETRY_SECONDS);
      // Shippers such as Logstash drop a batch after 507.
      code = Beacons.isForEvents(context) ? 503 : code;
    }
    if (TEMPORARY.contains(code) && wantsEvents(context.request())) {
      retryEvents(context.response(), error, EVENTS_RETRY_MS);
      return;
    }
    respond(context, code, error);
  }

  /** Answers a request on a connection that is one too many. */
  static void refuse(HttpServerRequest request, StreamException error) {
    HttpServerResponse response = request.response();
    response.putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
    if (wantsEvents(request)) {
      retryEvents(response, error, TimeUnit.SECONDS.toMillis(SocketMemory.RETRY_SECONDS));
    } else {
      response.putHeader(HttpHeaders.RETRY_AFTER, Integer.toString(SocketMemory.RETRY_SECONDS));
      send(response, 503, body(error));
    }
  }

  /**
   * Answers bytes that are not valid HTTP and closes the connection, since the start of the next
   * request cannot be found.
   */
  static void respondInvalid(HttpServerRequest request) {
    Throwable cause = request.decoderResult().cause();
    int status = 400;
    ErrorCode code = ErrorCode.INVALID_REQUEST;
    String message = "the request is not valid HTTP/1.1";
    if (cause instanceof TooLongHttpLineException) {
      status = 414;
      code = ErrorCode.LIMIT_EXCEEDED;
      message = "the request's first line is longer than this server allows (http.max.line.bytes)";
    } else if (cause instanceof TooLongHttpHeaderException) {
      status = 431;
      code = ErrorCode.LIMIT_EXCEEDED;
      message = "the request's headers are larger than this server allows (http.max.header.bytes)";
    }
    request.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
    send(request.response(), status, body(new StreamException(code, message)))
        .onComplete(sent -> request.connection().close());
  }

  private static boolean wantsEvents(HttpServerRequest request) {
    // A sender would take the status 200 of a stream for success.
    return request.method().equals(HttpMethod.GET) && StreamOpenings.wantsEvents(request);
  }

  /**
   * Answers an EventSource with a stream that ends at once: after an error status it would never
   * reconnect.
   */
  private static void retryEvents(
      HttpServerResponse response, StreamException error, long delayMs) {
    response
        .putHeader(HttpHeaders.CONTENT_TYPE, StreamOpenings.EVENT_STREAM_UTF_8)
        .putHeader(HttpHeaders.CACHE_CONTROL, "no-store")
        .end(
            "retry: "
                + delayMs
                + "\n: "
                + error.code()
                + ": "
                + String.valueOf(error.getMessage()).replaceAll("\\R", " ")
                + "\n\n");
  }

  private static void respond(RoutingContext context, int status, StreamException error) {
    boolean bodyUnread = !isReadSoon(context.request());
    if (bodyUnread) {
      // The rest of the body is not read, so this connection cannot carry another request.
      context.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
    }
    ErrorBody form = context.get(ErrorBody.KEY);
    Future<Void> sent =
        send(context.response(), status, form == null ? body(error) : form.of(status, error));
    if (bodyUnread) {
      // Not at once: closing a socket with unread bytes may discard the response before the client
      // reads it.
      sent.onComplete(
          done ->
              context.vertx().setTimer(LINGER_MS, later -> context.request().connection().close()));
    }
  }

  /** Whether the rest of the body is small enough to read it and keep the connection. */
  private static boolean isReadSoon(HttpServerRequest request) {
    if (request.isEnded()) {
      return true;
    }
    MultiMap headers = request.headers();
    String length = headers.get(HttpHeaders.CONTENT_LENGTH);
    boolean isShort =
        !headers.contains(HttpHeaders.TRANSFER_ENCODING)
            && !headers.contains(HttpHeaders.EXPECT)
            && (length == null || length.matches("\\d{1," + DISCARDED_LENGTH_DIGITS + "}"));
    if (isShort) {
      request.resume();
    }
    return isShort;
  }

  /** The usual body of an error. */
  static JsonObject body(StreamException error) {
    ErrorCode code = error.code();
    JsonObject body =
        new JsonObject()
            .put("code", code.id())
            .put("name", code.name())
            .put("message", error.getMessage())
            .put("retriable", code.retriable());
    return new JsonObject().put("error", body);
  }

  private static Future<Void> send(HttpServerResponse response, int status, JsonObject body) {
    return response
        .setStatusCode(status)
        .putHeader(HttpHeaders.CONTENT_TYPE, JsonReply.CONTENT_TYPE)
        .putHeader(HttpHeaders.CACHE_CONTROL, "no-store")
        .end(body.toBuffer());
  }

  private static StreamException errorOf(int status, @Nullable Throwable failure) {
    if (failure instanceof StreamException error) {
      return error;
    }
    return switch (status) {
      case 400 -> new StreamException(ErrorCode.INVALID_REQUEST, "the request is not valid HTTP");
      case 404 -> new StreamException(ErrorCode.NOT_FOUND);
      case 405 ->
          new StreamException(
              ErrorCode.INVALID_REQUEST,
              "this resource does not support the method; see the Allow header");
      case 413 -> new StreamException(ErrorCode.FRAME_TOO_LARGE, "the request's body is too large");
      case 417 ->
          new StreamException(
              ErrorCode.INVALID_REQUEST, "the Expect header must be '100-continue'");
      default -> new StreamException(ErrorCode.UNKNOWN_SERVER_ERROR);
    };
  }

  /** The HTTP status of an error code; {@code otherwise} where HTTP itself found the error. */
  private static int statusOf(ErrorCode code, int otherwise) {
    return otherwise == 500 ? statusOf(code) : otherwise;
  }

  private static int statusOf(ErrorCode code) {
    return switch (code) {
      case NONE -> 200;
      case INVALID_TOPIC,
          INVALID_PARTITIONS,
          INVALID_REPLICATION_FACTOR,
          INVALID_CONFIG,
          INVALID_REQUEST,
          UNSUPPORTED_VERSION,
          CORRUPT_MESSAGE,
          INVALID_RECORD,
          INVALID_TIMESTAMP,
          UNSUPPORTED_COMPRESSION_TYPE,
          UNKNOWN_MESSAGE,
          UNKNOWN_STREAM,
          INVALID_RESUME_TOKEN,
          INVALID_START_OFFSET,
          INVALID_REPLICA_ASSIGNMENT,
          INVALID_GROUP_ID,
          OFFSET_METADATA_TOO_LARGE,
          INVALID_TRANSACTION_TIMEOUT,
          INVALID_REQUIRED_ACKS ->
          400;
      case AUTHENTICATION_FAILED, CREDENTIAL_EXPIRED -> 401;
      case POLICY_VIOLATION,
          ORIGIN_NOT_ALLOWED,
          TOPIC_AUTHORIZATION_FAILED,
          GROUP_AUTHORIZATION_FAILED,
          CLUSTER_AUTHORIZATION_FAILED,
          TRANSACTIONAL_ID_AUTHORIZATION_FAILED ->
          403;
      case HOST_NOT_ALLOWED -> 421;
      case UNKNOWN_TOPIC_OR_PARTITION,
          NOT_FOUND,
          BROKER_NOT_FOUND,
          GROUP_ID_NOT_FOUND,
          TRANSACTIONAL_ID_NOT_FOUND ->
          404;
      case IDLE_TIMEOUT -> 408;
      case MESSAGE_TOO_LARGE, FRAME_TOO_LARGE -> 413;
      case UNSUPPORTED_MEDIA_TYPE -> 415;
      case OFFSET_OUT_OF_RANGE -> 416;
      case OUTPUT_FENCED, OUTPUT_ENDED -> 409;
      case MESSAGE_ID_REUSED -> 422;
      case THROTTLED, LIMIT_EXCEEDED, QUOTA_EXCEEDED -> 429;
      case REQUEST_TIMED_OUT, UNKNOWN_OUTCOME -> 504;
      case DISK_FULL, KEY_INDEX_FULL -> 507;
      case CLOSED -> 503;
      default -> CONFLICTS.contains(code) ? 409 : code.retriable() ? 503 : 500;
    };
  }
}
