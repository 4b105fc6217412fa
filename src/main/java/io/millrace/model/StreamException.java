package io.millrace.model;

import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An exception with a stable error code. Its message says what was wrong, what was expected and
 * what to do. Clients see it unchanged, so it names no path and no class. It may quote the request,
 * so everybody but the sender gets the {@link #publicReason}.
 */
public final class StreamException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final ErrorCode code;
  private final String publicText;

  public StreamException(ErrorCode code, String message) {
    super(message);
    this.code = code;
    this.publicText = code.sentence();
  }

  public StreamException(ErrorCode code, String message, Throwable cause) {
    this(code, message, PublicReason.of(code), cause);
  }

  public StreamException(
      ErrorCode code, String message, PublicReason reason, @Nullable Throwable cause) {
    super(message, cause);
    this.code = code;
    this.publicText = reason.text();
  }

  /** An exception whose message has no part of a record, and is its {@link #publicReason} too. */
  public static StreamException ofPublic(ErrorCode code, String message) {
    return new StreamException(code, message, new PublicReason(message), null);
  }

  /** An exception for a partition's refusal of a batch. */
  public static StreamException ofBatch(ErrorCode code, String reason) {
    return new StreamException(code, reason, PublicReason.ofBatch(code, reason), null);
  }

  /** An exception with the code's standard message. */
  public StreamException(ErrorCode code) {
    this(code, code.sentence());
  }

  /** The failure itself if it has a code, else UNKNOWN_SERVER_ERROR without details. */
  public static StreamException of(Throwable failure) {
    return failure instanceof StreamException known
        ? known
        : new StreamException(
            ErrorCode.UNKNOWN_SERVER_ERROR, ErrorCode.UNKNOWN_SERVER_ERROR.sentence(), failure);
  }

  public ErrorCode code() {
    return code;
  }

  /** The standard sentence of the code, unless the thrower has given a reason for everybody. */
  public PublicReason publicReason() {
    return new PublicReason(publicText);
  }

  /**
   * The same error in other words.
   *
   * @param wording changes both the message and the public reason, so it adds no part of a record
   */
  public StreamException reworded(UnaryOperator<String> wording) {
    String message = wording.apply(String.valueOf(getMessage()));
    return new StreamException(code, message, new PublicReason(wording.apply(publicText)), this);
  }

  public boolean retriable() {
    return code.retriable();
  }
}
