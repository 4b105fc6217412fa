package io.millrace.endpoint.http;

import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.Operation.DESCRIBE_CONFIGS;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.bus.report.RateReport;
import io.millrace.bus.report.Reports;
import io.millrace.bus.report.TopicReport;
import io.millrace.bus.report.Traffic;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.model.ByteRates;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.StateTopics;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.config.TopicSettings.CleanupPolicy;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.ReplicationSummary;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.MirrorImage;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The list of topics with their sizes and rates, which all nodes report; searched, sorted and cut
 * here, so that a page can show some of thousands.
 *
 * <p>Threading: one event loop.
 */
final class TopicListing {
  private static final int DEFAULT_LIMIT = 100;
  private static final int MAX_LIMIT = 10_000;

  private static final Map<String, Comparator<Row>> ORDERS =
      Map.of(
          "name", Comparator.comparing(Row::name),
          "partitionCount", Comparator.comparingInt(row -> row.topic().partitions().size()),
          "sizeBytes", Comparator.comparingLong(row -> row.load().sizeBytes()),
          "recordsInPerSecond", Comparator.comparingDouble(row -> row.load().recordsInPerSecond()),
          "bytesInPerSecond", Comparator.comparingDouble(row -> row.load().bytesInPerSecond()));

  private final NodeReportClient reports;
  private final NodeSettings node;

  TopicListing(NodeReportClient reports, NodeSettings node) {
    this.reports = reports;
    this.node = node;
  }

  private record Row(TopicImage topic, Traffic load) {
    static Row of(TopicImage topic, Reports<TopicReport> reports) {
      return new Row(topic, TopicReport.total(topic.name().value(), reports));
    }

    String name() {
      return topic.name().value();
    }
  }

  /** Whether a request asks for more than the names of all topics. */
  static boolean isAskedBy(HttpServerRequest request) {
    return List.of("search", "sort", "limit", "internal", "records").stream()
        .anyMatch(request.params()::contains);
  }

  /**
   * Lists topics.
   *
   * @param request {@code ?search=words&sort=-sizeBytes&limit=100&internal=false}
   * @throws StreamException INVALID_REQUEST for a parameter that is not valid
   */
  Future<JsonObject> list(HttpServerRequest request, ClientAccess access) {
    String sort = request.getParam("sort", "name");
    Comparator<Row> order = ORDERS.get(sort.replaceFirst("^-", ""));
    if (order == null) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "sort is '%s', expected one of %s, with a - before it for the largest first"
              .formatted(sort, ORDERS.keySet().stream().sorted().toList()));
    }
    int limit = ReadQuery.number(request, "limit", DEFAULT_LIMIT, MAX_LIMIT);
    boolean withInternal = Boolean.parseBoolean(request.getParam("internal", "false"));
    List<String> words =
        Arrays.asList(request.getParam("search", "").toLowerCase(Locale.ROOT).split("\\s+"));
    List<TopicImage> found =
        access.topics(DESCRIBE).stream()
            .filter(topic -> withInternal || !isInternal(topic))
            .filter(
                topic -> {
                  String name = topic.name().value().toLowerCase(Locale.ROOT);
                  return words.stream().allMatch(name::contains);
                })
            .toList();
    return TopicReport.ask(reports, "")
        .map(
            all -> {
              JsonArray rows = new JsonArray();
              found.stream()
                  .map(topic -> Row.of(topic, all))
                  .sorted(
                      (sort.startsWith("-") ? order.reversed() : order).thenComparing(Row::name))
                  .limit(limit)
                  .forEach(row -> rows.add(json(row, access)));
              return new JsonObject()
                  .put("count", found.size())
                  .put(
                      "partitionCount",
                      found.stream().mapToInt(topic -> topic.partitions().size()).sum())
                  .put("topics", rows)
                  .put("missing", JsonReply.nodes(all.missing()));
            });
  }

  /** A topic as it is listed. */
  Future<JsonObject> row(TopicImage topic, ClientAccess access) {
    return TopicReport.ask(reports, topic.name().value())
        .map(all -> json(Row.of(topic, all), access));
  }

  /** The traffic of a topic's partitions, from 0. */
  Future<List<ByteRates>> rates(TopicImage topic) {
    return RateReport.ofPartitions(reports, topic);
  }

  /** The registry's topic of schemas counts too, since only the server may change it. */
  private static boolean isInternal(TopicImage topic) {
    return StateTopics.holdsState(topic.name(), topic.settings());
  }

  private JsonObject json(Row row, ClientAccess access) {
    TopicImage topic = row.topic();
    List<PartitionImage> partitions = topic.partitions();
    JsonObject json =
        TopicDescriptions.summary(topic)
            .put("internal", isInternal(topic))
            .put("replicationFactor", topic.replicationFactor())
            .put("sizeBytes", JsonReply.number(row.load().sizeBytes()))
            .put("recordsInPerSecond", row.load().recordsInPerSecond())
            .put("bytesInPerSecond", row.load().bytesInPerSecond())
            .put(
                "underReplicated",
                partitions.stream()
                    .filter(each -> ReplicationSummary.isUnderReplicated(topic, each))
                    .count());
    if (!access.allows(DESCRIBE_CONFIGS, TOPIC, row.name())) {
      return json;
    }
    SettingValues own = node.ofTopic(topic);
    SettingValues settings = topic.mirror().map(mirror -> mirror.retaining(own)).orElse(own);
    // Other mirrors keep records for as long as their source does, which is not known here.
    if (topic.readOnlyMirror().map(MirrorImage::hasOwnRetention).orElse(true)) {
      json.put("retentionMs", JsonReply.number(settings.get(TopicSettings.RETENTION_MS)));
    }
    return json.put(
            "compact", settings.get(TopicSettings.CLEANUP_POLICY).contains(CleanupPolicy.COMPACT))
        .put("keyIndex", settings.get(TopicSettings.KEY_INDEX_ENABLE))
        .put("keyHistory", settings.get(TopicSettings.KEY_HISTORY_ENABLE))
        .put("erasable", settings.get(TopicSettings.ERASURE_ENABLE));
  }
}
