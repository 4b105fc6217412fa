package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A note on an INVALID_RECORD failure that says which record is invalid. That code stands for
 * undecodable input and for refused output alike, and only the former is a reason to skip input.
 * The note is a suppressed exception, so the failure keeps its class, code and cause.
 */
final class RecordOrigin extends Exception {
  private static final long serialVersionUID = 1L;
  private static final String OUTPUT = "a record that was to be written";
  private static final int MAX_CAUSES = 16;

  private RecordOrigin(String record) {
    super(record, null, false, false);
  }

  /** Notes that the failure is about a record that the application writes. */
  static StreamException ofOutput(StreamException failure) {
    return of(OUTPUT, failure);
  }

  /** Notes that the failure is about the record at this {@link ConsumerRecord#location}. */
  static StreamException of(String location, StreamException failure) {
    if (failure.code() == ErrorCode.INVALID_RECORD) {
      failure.addSuppressed(new RecordOrigin(location));
    }
    return failure;
  }

  /**
   * A handler's failure as a skip policy gets it: INVALID_REQUEST if another record than this one
   * is invalid. An exception of the application's own class is its verdict, and stays as it is.
   */
  static Throwable forSkipPolicy(Throwable failure, ConsumerRecord handled) {
    return Stream.iterate(failure, Objects::nonNull, RecordOrigin::wrappedByJdk)
        .limit(MAX_CAUSES)
        .filter(cause -> isAboutAnother(cause, handled))
        .findFirst()
        .<Throwable>map(cause -> notOfInput(cause, failure))
        .orElse(failure);
  }

  private static @Nullable Throwable wrappedByJdk(Throwable failure) {
    return failure.getClass().getName().startsWith("java.") ? failure.getCause() : null;
  }

  private static boolean isAboutAnother(Throwable failure, ConsumerRecord handled) {
    return failure instanceof StreamException
        && Arrays.stream(failure.getSuppressed())
            .anyMatch(
                note ->
                    note instanceof RecordOrigin && !handled.location().equals(note.getMessage()));
  }

  /** The original is not the cause, since a policy may search the causes for its code. */
  private static StreamException notOfInput(Throwable invalid, Throwable original) {
    StreamException offered =
        new StreamException(ErrorCode.INVALID_REQUEST, ClientExceptions.reason(invalid));
    offered.addSuppressed(original);
    return offered;
  }
}
