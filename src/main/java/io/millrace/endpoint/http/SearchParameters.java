package io.millrace.endpoint.http;

import io.millrace.bus.request.OffsetsRequest;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Topics;
import io.millrace.endpoint.session.ReaderVersions;
import io.millrace.endpoint.session.search.SearchQuery;
import io.millrace.endpoint.session.search.SearchText;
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
 */
final class SearchParameters {
  private static final int DEFAULT_LIMIT = 50;
  private static final int MAX_LIMIT = 1_000;
  private static final String TIMESTAMP = "timestamp:";
  private static final String OFFSET = "offset:";

  private SearchParameters() {}

  /**
   * @throws StreamException if a parameter is invalid, or there is no such topic or partition
   */
  static SearchQuery parse(RoutingContext context, ClientAccess access, int schemaVersion) {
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
