package io.millrace.cli.apply;

import io.millrace.client.Admin;
import io.millrace.model.ClusterOutline;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Replies of a cluster that may be absent. */
final class Replies {
  /** The outline for a caller who may describe nothing yet, with an unknown number of nodes. */
  private static final ClusterOutline HIDDEN =
      new ClusterOutline(0, false, true, Set.of(), Set.of());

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

  /** The reply; empty if the caller lacks a right, which the receiver of refusals is told. */
  static <T> Optional<T> ifAllowed(Supplier<T> request, Consumer<String> refusals) {
    try {
      return Optional.of(request.get());
    } catch (StreamException e) {
      if (!Set.of(
              ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
              ErrorCode.TOPIC_AUTHORIZATION_FAILED,
              ErrorCode.GROUP_AUTHORIZATION_FAILED)
          .contains(e.code())) {
        throw e;
      }
      refusals.accept(String.valueOf(e.getMessage()));
      return Optional.empty();
    }
  }

  static ClusterOutline outline(Admin admin) {
    return unless(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, () -> admin.cluster().outline().await())
        .orElse(HIDDEN);
  }
}
