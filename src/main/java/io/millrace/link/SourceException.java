package io.millrace.link;

import io.millrace.model.link.LagCause;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The failure of a request to a link's source, as a sentence for operators. */
public final class SourceException extends RuntimeException {
  private static final Logger LOG = LoggerFactory.getLogger(SourceException.class);
  private static final int MAX_LENGTH = 500;

  private final LagCause lagCause;
  private final boolean isTooLarge;

  /**
   * @param sentence may quote the source, so it is cut if it is long
   */
  public SourceException(LagCause lagCause, String sentence) {
    this(lagCause, sentence, false);
  }

  private SourceException(LagCause lagCause, String sentence, boolean isTooLarge) {
    super(
        sentence.length() > MAX_LENGTH ? sentence.substring(0, MAX_LENGTH) + "..." : sentence,
        null,
        false,
        false);
    this.lagCause = lagCause;
    this.isTooLarge = isTooLarge;
  }

  /** The failure for a reply beyond this node's limit. */
  public static SourceException tooLarge(String sentence) {
    return new SourceException(LagCause.INVALID_REPLY, sentence, true);
  }

  public boolean isTooLarge() {
    return isTooLarge;
  }

  /** Any failure of a stage; one of another kind comes from a reply that made no sense. */
  public static SourceException of(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    if (cause instanceof SourceException known) {
      return known;
    }
    LOG.debug("a reply of a link's source cannot be read", cause);
    // The messages of the JDK's exceptions are about this program, not about the reply.
    boolean isAboutReply =
        cause.getMessage() != null && !cause.getClass().getName().startsWith("java.");
    return new SourceException(
        LagCause.INVALID_REPLY,
        "the source sent an invalid reply: "
            + (isAboutReply ? cause.getMessage() : "it is incomplete, or not in Kafka's protocol"));
  }

  public SourceReply.Failed toReply() {
    return new SourceReply.Failed(lagCause, String.valueOf(getMessage()));
  }
}
