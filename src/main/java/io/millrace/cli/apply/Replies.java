package io.millrace.cli.apply;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.Optional;
import java.util.function.Supplier;

/** Replies of a cluster that may be absent. */
final class Replies {
  private Replies() {}

  /** The reply; empty if the request fails with this error. */
  static <T> Optional<T> unless(ErrorCode expected, Supplier<T> request) {
    try {
      return Optional.of(request.get());
    } catch (StreamException e) {
      if (e.code() == expected) {
        return Optional.empty();
      }
      throw e;
    }
  }
}
