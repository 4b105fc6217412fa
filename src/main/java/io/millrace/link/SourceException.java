package io.millrace.link;

import io.millrace.model.link.LagCause;
import java.util.concurrent.CompletionException;

/** The failure of a request to a link's source, as a sentence for operators. */
public final class SourceException extends RuntimeException {
  private static final int MAX_LENGTH = 500;

  private final LagCause lagCause;

  /**
   * @param sentence may quote the source, so it is cut if it is long
   */
  public SourceException(LagCause lagCause, String sentence) {
    super(
        sentence.length() > MAX_LENGTH ? sentence.substring(0, MAX_LENGTH) + "..." : sentence,
        null,
        false,
        false);
    this.lagCause = lagCause;
  }

  /** Any failure of a stage; one of another kind comes from a reply that made no sense. */
  public static SourceException of(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    return cause instanceof SourceException known
        ? known
        : new SourceException(LagCause.INVALID_REPLY, "the source sent an invalid reply: " + cause);
  }

  public SourceReply.Failed toReply() {
    return new SourceReply.Failed(lagCause, String.valueOf(getMessage()));
  }
}
