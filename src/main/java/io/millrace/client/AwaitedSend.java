package io.millrace.client;

import io.vertx.core.Completable;
import org.jspecify.annotations.Nullable;

/**
 * The callback of a record for which a thread may wait. Its batch then stops lingering.
 *
 * <p>Threading: any.
 */
interface AwaitedSend extends Completable<RecordMetadata> {
  /**
   * Notes the record's batch, under the lock of its queue.
   *
   * @return true if a thread waits already
   */
  boolean onBatched(PartitionQueue queue, ProduceBatch batch);

  /** A callback that calls {@code outer}, and can be awaited if {@code inner} can. */
  static Completable<RecordMetadata> around(
      @Nullable Completable<RecordMetadata> inner, Completable<RecordMetadata> outer) {
    if (!(inner instanceof AwaitedSend awaited)) {
      return outer;
    }
    return new AwaitedSend() {
      @Override
      public boolean onBatched(PartitionQueue queue, ProduceBatch batch) {
        return awaited.onBatched(queue, batch);
      }

      @Override
      public void complete(RecordMetadata metadata, @Nullable Throwable failure) {
        outer.complete(metadata, failure);
      }
    };
  }
}
