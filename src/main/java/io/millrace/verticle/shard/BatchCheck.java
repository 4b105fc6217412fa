package io.millrace.verticle.shard;

import io.millrace.model.BatchResult;
import io.millrace.model.TopicName;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A check of a client's batch, beyond what the log itself demands; for any thread. */
@FunctionalInterface
public interface BatchCheck {
  /** Accepts every batch. */
  BatchCheck NONE = (topic, settings, batch) -> null;

  /** Whether the check reads the records of a topic with these settings. */
  static boolean readsRecords(SettingValues settings) {
    return settings.get(TopicSettings.KEY_SCHEMA_VALIDATION)
        || settings.get(TopicSettings.VALUE_SCHEMA_VALIDATION);
  }

  /**
   * Why the batch cannot be appended; null if it can. THROTTLED means that only the {@link
   * #settled} check can tell.
   *
   * @param settings the topic's
   */
  @Nullable BatchResult refuse(TopicName topic, SettingValues settings, ByteBuffer batch);

  /** A check whose verdict is final for the batches that arrived before this call. */
  default CompletableFuture<BatchCheck> settled() {
    return CompletableFuture.completedFuture(this);
  }

  /** The check {@code first}, which {@code last} settles once {@code catchUp} has completed. */
  static BatchCheck of(BatchCheck first, Supplier<CompletableFuture<?>> catchUp, BatchCheck last) {
    return new BatchCheck() {
      @Override
      public @Nullable BatchResult refuse(
          TopicName topic, SettingValues settings, ByteBuffer batch) {
        return first.refuse(topic, settings, batch);
      }

      @Override
      public CompletableFuture<BatchCheck> settled() {
        return catchUp.get().thenApply(done -> last);
      }
    };
  }
}
