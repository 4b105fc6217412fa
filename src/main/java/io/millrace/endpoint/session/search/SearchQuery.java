package io.millrace.endpoint.session.search;

import io.millrace.bus.request.OffsetsRequest;
import io.millrace.filter.Query;
import io.millrace.model.PartitionId;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.ResumeToken;
import java.util.List;
import java.util.Map;

/**
 * The parameters of a {@link RecordSearch}.
 *
 * @param isBackward whether it goes from the newest record to the oldest
 * @param fromTimestampMs where it begins, or one of the values of {@link OffsetsRequest}
 * @param fromOffset where it begins in each partition, unless it begins by time; 0 then
 * @param positions where it goes on, in partitions in which it has begun
 */
public record SearchQuery(
    TopicImage topic,
    List<PartitionId> partitions,
    boolean isBackward,
    long fromTimestampMs,
    long fromOffset,
    SearchText match,
    int limit,
    Map<PartitionId, ResumeToken.Position> positions,
    boolean decodesSchemas,
    int schemaVersion,
    Query filter) {
  /**
   * The order of a record with this timestamp among those of all partitions: the smaller, the
   * sooner the search meets it. The order of an order is the timestamp again.
   */
  long order(long timestampMs) {
    return isBackward ? -timestampMs : timestampMs;
  }

  /** Whether every record is a hit. */
  boolean findsAll() {
    return match.isEmpty() && filter.isEverything();
  }
}
