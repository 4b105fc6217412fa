package io.millrace.bus.request;

import io.millrace.model.ErrorCode;
import io.millrace.model.group.GroupReply;
import java.util.List;

/** A reply of a node's coordinators to a {@link CoordinatorRequest}. */
public sealed interface CoordinatorReply extends BusReply {
  /**
   * The coordinator's response; the records that it depends on are committed.
   *
   * @param response of the kind's {@link CoordinatorKind#responseType()}
   */
  record Answered(long correlationId, CoordinatorKind kind, Object response)
      implements CoordinatorReply {
    public Answered {
      if (!kind.responseType().isInstance(response)) {
        throw new IllegalArgumentException(
            "not a response of %s coordinators: %s".formatted(kind.label(), response.getClass()));
      }
    }
  }

  /** The awaited coordinator is loaded. */
  record Loaded(long correlationId) implements CoordinatorReply {}

  record Listed(long correlationId, List<GroupReply.Listed> groups) implements CoordinatorReply {}

  /** No coordinator handled the request, or its outcome is unknown. */
  record Failed(long correlationId, ErrorCode error, String reason) implements CoordinatorReply {}
}
