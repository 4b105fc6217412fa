package io.millrace.endpoint.admin;

import io.millrace.bus.report.Reports;
import io.millrace.bus.report.SegmentReport;
import io.millrace.bus.report.UndoReport;
import io.millrace.bus.request.LogsReply;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.PartitionExtent.Span;
import io.millrace.model.DeletionPreview;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.config.LiveSettings;
import io.millrace.model.config.RetentionChange;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicHints;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterRetention;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.status.LogDescription;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntToLongFunction;
import java.util.stream.Stream;

/**
 * The previews of all changes that delete records. Each needs the right to make its change, and
 * lists only topics that would lose something.
 *
 * <p>Threading: one event loop.
 */
public final class PreviewAdmin {
  /** Shorter than clients wait, so that a partition without a leader fails no preview. */
  private static final long TIMEOUT_MS = 5_000;

  private static final RetentionChange NO_CHANGE = new RetentionChange(-1, -1, false, false);

  private final AdminServices services;
  private final NodeSettings settings;
  private final ClientAccess access;

  /** A change of one topic: of its settings, or by the offset at which each partition begins. */
  private record Change(
      TopicImage topic,
      RetentionChange retention,
      boolean agesFromAppend,
      IntToLongFunction start) {}

  public PreviewAdmin(AdminServices services, NodeSettings settings, ClientAccess access) {
    this.services = services;
    this.settings = settings;
    this.access = access;
  }

  /**
   * Previews the deletion of records, or of their topic.
   *
   * @param beforeOffsets the new start by partition, or -1 for its end; empty for all records
   */
  public Future<List<DeletionPreview>> ofRecords(String name, Map<Integer, Long> beforeOffsets) {
    TopicImage topic = access.requireTopic(Operation.DELETE, name);
    topic.requireUnprotected();
    long otherwise = beforeOffsets.isEmpty() ? -1 : 0;
    return count(
        List.of(
            new Change(
                topic,
                NO_CHANGE,
                false,
                partition -> orEnd(beforeOffsets.getOrDefault(partition, otherwise)))));
  }

  /** Previews a change of a topic's settings; an empty text is back to the default. */
  public Future<List<DeletionPreview>> ofTopicSettings(String name, Map<String, String> changes) {
    TopicImage topic = access.requireTopic(Operation.ALTER_CONFIGS, name);
    return count(
        shortening(topic, settings.ofTopic(topic.name(), topic.settings().with(changes))).toList());
  }

  /** Previews a change of the cluster's settings, which has the defaults of topics. */
  public Future<List<DeletionPreview>> ofClusterSettings(Map<String, String> changes) {
    access.require(Operation.ALTER_CONFIGS);
    NodeSettings next =
        settings.at(
            new ClusterRetention(services.image())
                .afterChange(LiveSettings.checked(changes, false)));
    return count(
            access.topics(Operation.ALTER_CONFIGS).stream()
                .flatMap(topic -> shortening(topic, next.ofTopic(topic)))
                .toList())
        .map(this::withoutHiddenNames);
  }

  /** Finds the reasons why the trash would not keep records of a topic that are deleted now. */
  public Future<List<String>> undoWarnings(String name, Operation right) {
    return undoWarnings(access.requireTopic(right, name));
  }

  /** One replica's trash is enough for a restore. */
  private Future<List<String>> undoWarnings(TopicImage topic) {
    String start = "a deletion from %s cannot be undone from the trash: ".formatted(topic.name());
    if (TopicHints.ownDeleteDelayMs(topic.settings().given()) <= 0) {
      return Future.succeededFuture(List.of(start + "its file.delete.delay.ms is 0"));
    }
    return UndoReport.ask(services.clients().reports())
        .map(
            reports -> {
              Map<NodeId, String> obstacles = new HashMap<>();
              reports.byNode().forEach((node, report) -> obstacles.put(node, report.obstacle()));
              obstacles.values().removeIf(String::isEmpty);
              return topic.partitions().stream()
                  .map(PartitionImage::inSyncReplicas)
                  .filter(obstacles.keySet()::containsAll)
                  .flatMap(List::stream)
                  .map(node -> start + obstacles.get(node))
                  .distinct()
                  .toList();
            });
  }

  private List<DeletionPreview> withoutHiddenNames(List<DeletionPreview> previews) {
    Set<DeletionPreview> shown =
        Set.copyOf(
            access.filter(
                Operation.DESCRIBE, ResourceType.TOPIC, previews, DeletionPreview::topic));
    return previews.stream()
        .map(
            each ->
                shown.contains(each)
                    ? each
                    : new DeletionPreview(
                        "",
                        each.records(),
                        each.localBytes(),
                        each.storedBytes(),
                        each.compacts(),
                        each.uncountedPartitions(),
                        each.laterRecords()))
        .sorted(Comparator.comparing(DeletionPreview::topic))
        .toList();
  }

  private Stream<Change> shortening(TopicImage topic, SettingValues next) {
    RetentionChange retention =
        settings.checkRetention(topic, next).withOldTimestamps(settings.ofTopic(topic), next);
    return retention.keepsLess()
        ? Stream.of(
            new Change(topic, retention, TopicSettings.agesFromAppend(next), partition -> 0))
        : Stream.empty();
  }

  private static long orEnd(long offset) {
    return offset < 0 ? Long.MAX_VALUE : offset;
  }

  private Future<List<DeletionPreview>> count(List<Change> changes) {
    if (changes.isEmpty()) {
      return Future.succeededFuture(List.of());
    }
    List<PartitionId> ids = new ArrayList<>();
    List<OffsetsRequest.Entry> localStarts = new ArrayList<>();
    List<OffsetsRequest.Entry> youngEnough = new ArrayList<>();
    Map<PartitionId, Long> appendedSince = new HashMap<>();
    for (Change change : changes) {
      long maxAgeMs = change.retention().maxAgeMs();
      long firstKeptMs =
          maxAgeMs < 0
              ? OffsetsRequest.EARLIEST
              : Math.max(0, services.time().wallClockMs() - maxAgeMs);
      for (PartitionImage partition : change.topic().partitions()) {
        PartitionId id = change.topic().partitionId(partition.partition());
        ids.add(id);
        localStarts.add(
            new OffsetsRequest.Entry(
                id,
                services.image().tier(id).isPresent()
                    ? OffsetsRequest.EARLIEST_LOCAL
                    : OffsetsRequest.EARLIEST));
        youngEnough.add(new OffsetsRequest.Entry(id, firstKeptMs));
        if (maxAgeMs >= 0 && change.agesFromAppend()) {
          appendedSince.put(id, firstKeptMs);
        }
      }
    }
    Future<LogsReply> logs =
        services.clients().partitions().describeLogs(ids, services.inMs(TIMEOUT_MS));
    Future<Iterator<OffsetResult>> starts = offsets(localStarts);
    Future<Iterator<OffsetResult>> young = offsets(youngEnough);
    Future<Map<NodeId, SegmentReport>> appends = appends(appendedSince);
    return Future.all(logs, starts, young, appends)
        .compose(
            answered -> {
              LaterDeletions later = new LaterDeletions();
              Iterator<LogsReply.Result> described = logs.result().results().iterator();
              List<DeletionPreview> previews = new ArrayList<>();
              for (Change change : changes) {
                DeletionPreview preview =
                    sum(
                        change,
                        described,
                        starts.result(),
                        young.result(),
                        appends.result(),
                        later);
                if (preview.records() > 0 || preview.storedBytes() > 0 || preview.isIncomplete()) {
                  previews.add(preview);
                }
              }
              return later.addTo(previews, services.clients().reports());
            });
  }

  private Future<Map<NodeId, SegmentReport>> appends(Map<PartitionId, Long> sinceMs) {
    return sinceMs.isEmpty()
        ? Future.succeededFuture(Map.of())
        : SegmentReport.ask(
                services.clients().reports(), SegmentReport.APPENDS, new SegmentReport(sinceMs))
            .map(Reports::byNode);
  }

  private Future<Iterator<OffsetResult>> offsets(List<OffsetsRequest.Entry> entries) {
    return services
        .clients()
        .offsets(entries, services.inMs(TIMEOUT_MS))
        .map(reply -> reply.results().iterator());
  }

  /** Adds up a topic's partitions, whose answers come next in the iterators. */
  private DeletionPreview sum(
      Change change,
      Iterator<LogsReply.Result> logs,
      Iterator<OffsetResult> localStarts,
      Iterator<OffsetResult> youngEnough,
      Map<NodeId, SegmentReport> appends,
      LaterDeletions later) {
    RetentionChange retention = change.retention();
    long records = 0;
    long localBytes = 0;
    long storedBytes = 0;
    int uncounted = 0;
    for (PartitionImage partition : change.topic().partitions()) {
      LogsReply.Result log = logs.next();
      OffsetResult localStart = localStarts.next();
      OffsetResult young = youngEnough.next();
      if (!Stream.of(log.error(), localStart.error(), young.error())
          .allMatch(ErrorCode.NONE::equals)) {
        uncounted++;
        continue;
      }
      PartitionId id = change.topic().partitionId(partition.partition());
      PartitionExtent extent = extent(id, log.log(), localStart.offset());
      // Without the leader's word on its appends, the timestamps give an upper bound.
      long firstAppended =
          partition
              .leader()
              .map(appends::get)
              .map(report -> report.offsets().get(id))
              .orElse(Long.MAX_VALUE);
      long start =
          Math.max(
              change.start().applyAsLong(partition.partition()),
              Math.min(orEnd(young.offset()), firstAppended));
      if (retention.maxBytes() >= 0) {
        start = Math.max(start, extent.firstWithin(retention.maxBytes()));
      }
      if (retention.leavesStore()) {
        start = Math.max(start, localStart.offset());
      }
      // Retention by age also deletes the active segment, once all of its records are too old.
      if (retention.keepsLess() && young.offset() >= 0 && partition.leader().isPresent()) {
        TopicImage topic = change.topic();
        later.add(
            topic.name().value(),
            topic.partitionId(partition.partition()),
            partition.leader().get(),
            extent,
            start);
      }
      records += extent.recordsBefore(start);
      localBytes += partition.replicas().size() * extent.local().bytesBefore(start);
      storedBytes += extent.stored().bytesBefore(retention.leavesStore() ? Long.MAX_VALUE : start);
    }
    return new DeletionPreview(
        change.topic().name().value(),
        records,
        localBytes,
        storedBytes,
        retention.compacts(),
        uncounted);
  }

  private PartitionExtent extent(PartitionId id, LogDescription log, long localStartOffset) {
    return new PartitionExtent(
        log.logStartOffset(),
        new Span(localStartOffset, log.logEndOffset(), log.sizeBytes()),
        services
            .image()
            .tier(id)
            .map(tier -> new Span(tier.startOffset(), tier.endOffset(), tier.sizeBytes()))
            .orElse(Span.NONE));
  }
}
