package io.millrace.endpoint.session.presence;

import io.millrace.bus.presence.RowOwner;
import io.millrace.bus.presence.RowWrites;
import io.millrace.model.PartitionId;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A row that this node has to delete. Its value is not kept, since the client can send it again.
 */
final class HeldRow {
  private static final int OVERHEAD_BYTES = 512;

  final RowName name;
  final TopicImage topic;
  final PartitionId partition;
  final RowOwner owner;

  /** The person in whose share the row counts; empty for an anonymous client. */
  final String person;

  /** The last change, with its offset. Each change waits for the one before it. */
  private Future<Long> last = Future.succeededFuture(-1L);

  private boolean isInDoubt;

  HeldRow(RowName name, TopicImage topic, RowOwner owner, boolean isAnonymous) {
    this.person = isAnonymous ? "" : name.person();
    this.name = name;
    this.topic = topic;
    this.partition = name.partitionIn(topic);
    this.owner = owner;
  }

  long sizeBytes() {
    return OVERHEAD_BYTES + name.topic().length() + 2L * name.key().remaining();
  }

  /** Writes a value, or a tombstone for null. */
  Future<Long> write(RowWrites writes, @Nullable ByteBuffer value) {
    last =
        last.transform(
                before ->
                    writes.put(
                        partition,
                        name.key(),
                        value,
                        value == null ? List.of() : name.headers(owner)))
            .andThen(done -> isInDoubt |= done.failed());
    return last;
  }

  Future<Long> lastChange() {
    return last;
  }

  /** Whether a write has failed, so that the log may have it, or may still get it. */
  boolean isInDoubt() {
    return isInDoubt;
  }

  /** Deletes the row unless another connection has rewritten it. */
  Future<Boolean> delete(RowWrites writes) {
    return last.transform(
        written ->
            isInDoubt
                ? writes.deleteOwn(topic, partition, name.key(), owner)
                : writes.deleteAt(partition, name.key(), written.result()));
  }
}
