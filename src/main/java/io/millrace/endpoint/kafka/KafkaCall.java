package io.millrace.endpoint.kafka;

import io.millrace.endpoint.RequestMeters;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.GroupAccess;
import io.millrace.endpoint.access.TransactionAccess;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.protocol.kafka.DecodedRequest;
import io.millrace.protocol.kafka.EncodedResponse;
import io.millrace.protocol.kafka.RecordRange;
import io.millrace.protocol.kafka.RequestHeader;
import io.millrace.protocol.kafka.ResponseEncoder;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request of a Kafka client, from its frame to its response. Its state is WAITING for earlier
 * requests, then STARTED, then ANSWERED; the response is sent after those of all earlier requests.
 *
 * <p>Threading: the connection's event loop.
 */
public final class KafkaCall {
  private static final Logger LOG = LoggerFactory.getLogger(KafkaCall.class);

  private enum Phase {
    WAITING,
    STARTED,
    ANSWERED
  }

  private final KafkaConnection connection;
  private final RequestHeader head;
  private final ApiHandler<?> handler;
  private final int sizeBytes;
  private @Nullable ByteBuf frame;
  private @Nullable ApiMessage request;
  private List<RecordRange> records = List.of();
  private @Nullable EncodedResponse response;
  private @Nullable Runnable cancel;
  private Phase phase = Phase.WAITING;
  private long startedNanos;
  private boolean cancelled;

  /** Creates a call; takes ownership of the frame. */
  KafkaCall(KafkaConnection connection, RequestHeader head, ApiHandler<?> handler, ByteBuf frame) {
    this.connection = connection;
    this.head = head;
    this.handler = handler;
    this.sizeBytes = frame.readableBytes();
    this.frame = frame;
  }

  public RequestHeader head() {
    return head;
  }

  public short version() {
    return head.version();
  }

  public KafkaConnection connection() {
    return connection;
  }

  /** The client's access to what its request names. */
  public ClientAccess access() {
    return connection.access(handler);
  }

  /** The client's access to group coordinators. */
  public GroupAccess groups() {
    return new GroupAccess(access(), connection.loop().groups());
  }

  /** The client's access to transaction coordinators. */
  public TransactionAccess transactions() {
    return new TransactionAccess(access(), connection.loop().transactions());
  }

  ApiHandler<?> handler() {
    return handler;
  }

  public int sizeBytes() {
    return sizeBytes;
  }

  public boolean isAnswered() {
    return phase == Phase.ANSWERED;
  }

  /** The request's bytes; only while it is being handled. */
  public ByteBuf frame() {
    if (frame == null) {
      throw new IllegalStateException("the frame of a request is released after it was handled");
    }
    return frame;
  }

  /**
   * Decodes and handles the request, and releases its frame.
   *
   * @throws StreamException INVALID_REQUEST if the request is malformed
   */
  void start() {
    phase = Phase.STARTED;
    startedNanos = connection.loop().nowNanos();
    try {
      DecodedRequest decoded =
          connection.loop().decoder().body(head, handler.newRequest(), bytes(frame()));
      request = decoded.message();
      records = decoded.records();
      handle(decoded.message());
    } finally {
      releaseFrame();
    }
  }

  private void handle(ApiMessage decoded) {
    guarded(() -> handler.handleAny(decoded, this));
  }

  private void failed(RuntimeException cause) {
    if (phase == Phase.ANSWERED) {
      LOG.error(
          "failed to send the response to a {} request from {}", head, connection.peer(), cause);
      connection.close("a response could not be encoded");
    } else {
      fail(cause);
    }
  }

  void releaseFrame() {
    ByteBuf held = frame;
    frame = null;
    if (held != null) {
      held.release();
    }
  }

  /** The bytes of a frame, starting at position 0. */
  public static ByteBuffer bytes(ByteBuf frame) {
    return frame.nioBuffer().slice();
  }

  /** The positions of the request's records in the frame, in order. */
  public List<RecordRange> recordRanges() {
    return records;
  }

  /** Runs a later part of the handling; an exception becomes the error response. */
  public void guarded(Runnable part) {
    try {
      connection.quotas().timed(part);
    } catch (RuntimeException e) {
      failed(e);
    }
  }

  /** Reports a refusal whose response has no field for its reason, if a limit is the cause. */
  public void onRefused(String reason) {
    if (LimitErrors.namesLimit(reason)) {
      connection.onLimit(reason);
    }
  }

  /** Sets the action to run if the connection closes before the response. */
  public void onCancel(Runnable action) {
    cancel = action;
  }

  /** Sends the response; takes ownership of the slices in it. */
  public void answer(ApiMessage answer) {
    answerIn(head.version(), answer);
  }

  /** Sends the response once all of its parts are there, in their order. */
  public <T> void answerAll(List<Future<T>> parts, Function<List<T>, ApiMessage> response) {
    answerWith(
        Future.all(parts), done -> response.apply(parts.stream().map(Future::result).toList()));
  }

  /** Sends the response for a result, or the API's error response if there is none. */
  public <T> void answerWith(Future<T> result, Function<T, ApiMessage> response) {
    result.onSuccess(value -> guarded(() -> answer(response.apply(value)))).onFailure(this::fail);
  }

  /** Sends a response in a version other than the request's. */
  void answerIn(short version, ApiMessage answer) {
    toAnswered();
    EncodedResponse encoded;
    try {
      short error = ErrorFields.firstError(answer);
      if (error != Errors.NONE.code()) {
        meters().onError(Errors.forCode(error).name());
        LimitErrors.reason(Errors.forCode(error), answer).ifPresent(connection::onLimit);
      }
      connection.throttle().onAnswer(this, answer);
      encoded = ResponseEncoder.encode(head, version, answer, connection::newFrame);
    } catch (RuntimeException e) {
      LOG.error("cannot encode the response to {} from {}", head, connection.peer(), e);
      connection.close("a response could not be encoded");
      return;
    }
    if (cancelled) {
      encoded.release();
    } else {
      response = encoded;
      connection.onAnswered();
    }
  }

  /** Completes the request without a response, as the client asked, and counts its error. */
  public void answerNothing(Errors error) {
    toAnswered();
    if (error != Errors.NONE) {
      meters().onError(error.name());
    }
    connection.throttle().onAnswer(this, null);
    connection.onAnswered();
  }

  /**
   * Closes the connection instead of answering, which reports an error to a client that wants no
   * response.
   */
  public void close(String reason) {
    toAnswered();
    meters().onError("CONNECTION_CLOSED");
    connection.close(reason);
  }

  /**
   * Sends the API's error response. If there is none, as for a produce request without acks, it
   * closes the connection, so that the client does not wait.
   */
  public void fail(Throwable failure) {
    Throwable told = failure;
    if (!(failure instanceof StreamException)
        && !(failure instanceof org.apache.kafka.common.errors.ApiException)) {
      LOG.error("failed to handle a {} request from {}", head, connection.peer(), failure);
      told = new StreamException(ErrorCode.UNKNOWN_SERVER_ERROR);
    }
    if (phase == Phase.ANSWERED || request == null) {
      return;
    }
    ApiMessage refusal;
    try {
      refusal = ErrorResponses.of(head.api(), head.version(), request, told);
    } catch (RuntimeException e) {
      LOG.error("no error response for a {} request from {}", head, connection.peer(), e);
      close("a request failed: " + told.getMessage());
      return;
    }
    answer(refusal);
  }

  private void toAnswered() {
    if (phase == Phase.ANSWERED) {
      throw new IllegalStateException("a " + head + " request was answered twice");
    }
    meters().onEnd(phase == Phase.STARTED ? connection.loop().nowNanos() - startedNanos : 0);
    phase = Phase.ANSWERED;
    request = null;
    cancel = null;
  }

  private RequestMeters.OfApi meters() {
    return connection.loop().meters().of(head.api().name);
  }

  /** Takes the encoded response; null if the client wants none. */
  @Nullable EncodedResponse takeResponse() {
    EncodedResponse taken = response;
    response = null;
    return taken;
  }

  /** Cancels the call because the connection was closed. */
  void cancel() {
    cancelled = true;
    releaseFrame();
    Runnable action = cancel;
    cancel = null;
    if (action != null) {
      action.run();
    }
    EncodedResponse unsent = takeResponse();
    if (unsent != null) {
      unsent.release();
    }
  }
}
