package io.millrace.endpoint.http;

import io.millrace.bus.request.OffsetsRequest;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Topics;
import io.millrace.endpoint.session.ReaderVersions;
import io.millrace.filter.Query;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.ResumeToken;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The parameters of a search: {@code
 * ?from=newest&match=&partition=&limit=50&next=&decode=none&where=&select=}.
 *
 * @param isBackward whether it goes from the newest record to the oldest
 * @param fromTimestampMs where it begins, or one of the values of {@link OffsetsRequest}
 * @param fromOffset where it begins in each partition, unless it begins by time; 0 then
 * @param positions where it goes on, in partitions in which it has begun
 */
record SearchQuery(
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
  private static final int DEFAULT_LIMIT = 50;
  private static final int MAX_LIMIT = 1_000;
  private static final String TIMESTAMP = "timestamp:";
  private static final String OFFSET = "offset:";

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

  /**
   * @throws StreamException if a parameter is invalid, or there is no such topic or partition
   */
  static SearchQuery of(RoutingContext context, ClientAccess access, int schemaVersion) {
    HttpServerRequest request = context.request();
    TopicImage topic = TopicRoutes.topic(context, Operation.READ, access);
    String from = request.getParam("from", "newest");
    boolean isByTime = from.startsWith(TIMESTAMP);
    long fromOffset = from.startsWith(OFFSET) ? number(from, OFFSET) : 0;
    if (!isByTime && !from.startsWith(OFFSET) && !List.of("newest", "earliest").contains(from)) {
      throw new StreamException(
          ErrorCode.INVALID_START_OFFSET,
          "from is '" + from + "', expected newest, earliest, timestamp:<ms> or offset:<number>");
    }
    return new SearchQuery(
        topic,
        partitions(request, topic),
        from.equals("newest"),
        isByTime ? number(from, TIMESTAMP) : OffsetsRequest.EARLIEST,
        fromOffset,
        SearchText.of(request.getParam("match", "")),
        Math.max(1, ReadQuery.number(request, "limit", DEFAULT_LIMIT, MAX_LIMIT)),
        positions(request.getParam("next", "")),
        ReaderVersions.decodes(request::getParam),
        schemaVersion,
        ReadQuery.filter(request, access, topic).readingAs(schemaVersion));
  }

  private static long number(String from, String kind) {
    return ReadQuery.natural(from.substring(kind.length()))
        .orElseThrow(() -> notANumber(from, kind));
  }

  private static StreamException notANumber(String from, String kind) {
    return new StreamException(
        ErrorCode.INVALID_START_OFFSET,
        "from is '" + from + "', expected a number of 0 or more after " + kind);
  }

  private static List<PartitionId> partitions(HttpServerRequest request, TopicImage topic) {
    return request.getParam("partition", "").isEmpty()
        ? topic.partitions().stream().map(each -> topic.partitionId(each.partition())).toList()
        : List.of(
            Topics.requirePartition(
                topic, ReadQuery.number(request, "partition", 0, Integer.MAX_VALUE)));
  }

  private static Map<PartitionId, ResumeToken.Position> positions(String next) {
    Map<PartitionId, ResumeToken.Position> positions = new HashMap<>();
    if (!next.isEmpty()) {
      ResumeToken.parse(next).positions().forEach(each -> positions.put(each.partition(), each));
    }
    return positions;
  }
}
