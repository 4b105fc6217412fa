package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.StreamException;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.InvocationTargetException;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes the client's exceptions, and turns those of the layers below into {@link StreamException}s.
 */
final class ClientExceptions {
  private ClientExceptions() {}

  static String reason(Throwable failure) {
    String message = failure.getMessage();
    return message == null ? failure.getClass().getSimpleName() : message;
  }

  static StreamException of(Throwable failure) {
    return failure instanceof StreamException own
        ? own
        : new StreamException(ErrorCode.UNKNOWN_SERVER_ERROR, reason(failure), failure);
  }

  static StreamException unexpected(Object answer) {
    return new StreamException(
        ErrorCode.UNKNOWN_SERVER_ERROR,
        "the broker answered with " + answer.getClass().getSimpleName() + ", which does not fit");
  }

  static StreamException exhausted(BufferMemory memory) {
    return new StreamException(
        ErrorCode.BUFFER_EXHAUSTED,
        "the records that wait take "
            + memory.reservedBytes()
            + " of "
            + memory.totalBytes()
            + " bytes of buffer.memory: wait for some to be acknowledged");
  }

  static StreamException exhaustedBy(String failingTopic) {
    return new StreamException(
        ErrorCode.BUFFER_EXHAUSTED,
        "topic %s is missing or takes no records, and the last quarter of buffer.memory is kept for other topics: run millrace why"
            .formatted(failingTopic));
  }

  static StreamException closed(String what) {
    return new StreamException(ErrorCode.CLOSED, "the " + what + " is closed");
  }

  /**
   * The failure of a {@link Serde}, which is the record's fault unless it has a code, or the
   * application's class cannot be mapped.
   */
  static StreamException ofSerde(String what, Exception failure) {
    // By name, since the application's Jackson is not that of the shaded client.
    boolean isOfClass = failure.getClass().getSimpleName().equals("InvalidDefinitionException");
    ErrorCode code = isOfClass ? ErrorCode.INVALID_CONFIG : ErrorCode.INVALID_RECORD;
    return new StreamException(
        failure instanceof StreamException own ? own.code() : code,
        what + ": " + reason(failure),
        failure);
  }

  /**
   * As {@link #ofSerde}, for a record that was read. A failed cast, or a class that cannot be
   * loaded or accessed, is the program's fault. As that of a record, it would have every valid one
   * skipped.
   */
  static StreamException ofDecoding(String what, Exception failure) {
    boolean isOfProgram =
        !(failure instanceof StreamException)
            && causes(failure)
                .anyMatch(
                    cause ->
                        cause instanceof ClassCastException
                            || cause instanceof LinkageError
                            || cause instanceof TypeNotPresentException
                            || cause instanceof InaccessibleObjectException
                            // A constructor may have refused the record's values.
                            || (cause instanceof ReflectiveOperationException
                                && !(cause instanceof InvocationTargetException)));
    return isOfProgram
        ? new StreamException(ErrorCode.INVALID_CONFIG, what + ": " + reason(failure), failure)
        : ofSerde(what, failure);
  }

  private static Stream<Throwable> causes(@Nullable Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(5);
  }

  /** The text of an exception and of its first causes. */
  static String withCauses(@Nullable Throwable failure) {
    return causes(failure)
        .map(String::valueOf)
        .reduce((text, cause) -> text.contains(cause) ? text : text + "; caused by " + cause)
        .orElse("");
  }

  static StreamException olderCluster() {
    return new StreamException(
        ErrorCode.UNSUPPORTED_VERSION,
        "this client needs a cluster of release %s or later, whose upgrade is finished; upgrade the cluster, or use a client of its release"
            .formatted(Feature.OLDEST_RELEASE));
  }
}
