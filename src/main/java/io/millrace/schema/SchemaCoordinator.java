package io.millrace.schema;

import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.CoordinatorResult;
import io.millrace.coordinator.Reply;
import io.millrace.coordinator.TransactionEntry;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.limit.StateMemory.Refusal;
import io.millrace.model.schema.SchemaError;
import io.millrace.model.schema.SchemaReply;
import io.millrace.model.schema.SchemaRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator of {@code _schemas}: gives ids and versions to schemas, and decides about their
 * deletion and about settings. Nodes that do not lead the topic replay it with a coordinator of
 * their own, for its image.
 *
 * <p>Threading: one thread at a time. No call blocks.
 */
public final class SchemaCoordinator implements Coordinator<SchemaRecord, SchemaReply> {
  private final Map<Long, List<SchemaRecord>> openTransactions = new HashMap<>();
  private final StateMemory memory;
  private SchemaImage image = SchemaImage.EMPTY;

  /**
   * @param memory the node's, in which its follower counts the schemas
   */
  public SchemaCoordinator(StateMemory memory) {
    this.memory = memory;
  }

  /** The state after the last replayed record. */
  public SchemaImage image() {
    return image;
  }

  public CoordinatorResult<SchemaRecord, SchemaReply> handle(
      long requestId, SchemaRequest request) {
    SchemaDecision decision = new SchemaDecision(image);
    SchemaReply reply = decision.decide(request);
    List<SchemaRecord> records = decision.records();
    Refusal refusal = request instanceof SchemaRequest.Delete ? null : refuse(request, records);
    if (refusal != null) {
      records = List.of();
      reply =
          SchemaReply.refused(SchemaError.NOT_PERMITTED, refusal.error() + ": " + refusal.reason());
    }
    return new CoordinatorResult<>(
        records, List.of(), List.of(new Reply<>(requestId, reply)), List.of());
  }

  private @Nullable Refusal refuse(SchemaRequest request, List<SchemaRecord> records) {
    SchemaImage next = image;
    for (SchemaRecord record : records) {
      next = next.with(record);
    }
    if (next.sizeBytes() <= image.sizeBytes()) {
      return null;
    }
    // With all that the follower has not seen yet.
    long bytes = next.sizeBytes() - memory.bytes(StateMemory.Kind.SCHEMAS);
    return request instanceof SchemaRequest.Register
        ? memory.refuseNew(StateMemory.Kind.SCHEMAS, bytes)
        : memory.refuseGrowth(StateMemory.Kind.SCHEMAS, bytes);
  }

  @Override
  public void replay(SchemaRecord record) {
    image = image.with(record);
  }

  /** Replays what a tool that copies topics has written in a transaction. */
  @Override
  public void replayTransaction(TransactionEntry<SchemaRecord> entry) {
    switch (entry) {
      case TransactionEntry.Pending<SchemaRecord> pending ->
          openTransactions
              .computeIfAbsent(pending.producerId(), id -> new ArrayList<>())
              .addAll(pending.records());
      case TransactionEntry.End<SchemaRecord> end -> {
        List<SchemaRecord> ended = openTransactions.remove(end.producerId());
        if (ended != null && end.isCommit()) {
          ended.forEach(this::replay);
        }
      }
    }
  }

  @Override
  public void loaded(long nowNanos) {
    // Nothing waits and nothing expires.
  }

  @Override
  public CoordinatorResult<SchemaRecord, SchemaReply> onImage(
      ClusterImage newer, long nowNanos, long nowMs) {
    return CoordinatorResult.nothing();
  }

  @Override
  public CoordinatorResult<SchemaRecord, SchemaReply> tick(long nowNanos, long nowMs) {
    return CoordinatorResult.nothing();
  }

  @Override
  public long nextDeadlineNanos() {
    return Long.MAX_VALUE;
  }

  @Override
  public void forget(long requestId) {
    // Every request is answered at once.
  }
}
