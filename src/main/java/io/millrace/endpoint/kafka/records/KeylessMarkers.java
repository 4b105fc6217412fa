package io.millrace.endpoint.kafka.records;

import io.millrace.model.config.LinkSettings;
import io.millrace.record.Erasure;
import io.millrace.record.ErasureMarker;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The erasure markers without a key that Kafka's consumers do not get, since tables and keyed sinks
 * fail at them. For a whole key they get the tombstone in its own partition instead. The marker of
 * one record has no such substitute, so a topic hides it only if it is compacted or set to.
 */
record KeylessMarkers(BooleanSupplier needsKeys) implements Predicate<ByteBuffer> {
  /** The test whether a marker's batch is hidden from a client. Links need every marker. */
  static Predicate<ByteBuffer> hiddenFrom(@Nullable String clientId, BooleanSupplier needsKeys) {
    return clientId != null && clientId.startsWith(LinkSettings.CLIENT_ID_PREFIX)
        ? marker -> false
        : new KeylessMarkers(needsKeys);
  }

  @Override
  public boolean test(ByteBuffer marker) {
    Erasure erasure = ErasureMarker.read(marker, 0);
    return erasure != null
        && ErasureMarker.isKeyless(marker, 0)
        && (erasure.isOfWholeKey() || needsKeys.getAsBoolean());
  }
}
