package io.millrace.partition;

import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.config.ErasableTopics;
import io.millrace.model.config.TopicSettings;
import io.millrace.record.Erasure;
import io.millrace.record.ErasureMarker;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The leader's check of an erasure marker, by the settings that the topic has at its append. */
public final class ErasureRules {
  /** A topic may have keys from before its limit was lowered, and a marker has headers. */
  private static final int SPARE_BYTES = 1 << 20;

  private ErasureRules() {}

  /**
   * Why the marker is not appended; null if it is.
   *
   * @param maxPendingBytes the value of {@code log.erasure.pending.bytes}
   */
  public static @Nullable BatchResult refuse(
      Partition partition, ByteBuffer marker, long maxPendingBytes) {
    Erasure erasure = ErasureMarker.read(marker, marker.position());
    boolean isOfWholeKey = erasure != null && erasure.isOfWholeKey();
    Optional<String> obstacle =
        ErasableTopics.obstacle(partition.name().topic(), partition.settings(), isOfWholeKey);
    if (obstacle.isPresent()) {
      return BatchResult.failed(ErrorCode.INVALID_REQUEST, obstacle.get());
    }
    if (marker.remaining() - SPARE_BYTES
        > partition.settings().get(TopicSettings.MAX_MESSAGE_BYTES)) {
      return BatchResult.failed(
          ErrorCode.MESSAGE_TOO_LARGE,
          "the key is larger than the topic's max.message.bytes; if a record has it, raise that first");
    }
    return partition.log().erasures().pendingBytes() < maxPendingBytes
        ? null
        : BatchResult.failed(
            ErrorCode.THROTTLED,
            "too many erasures of %s wait for its rewrite (log.erasure.pending.bytes); retry later"
                .formatted(partition.name()));
  }
}
