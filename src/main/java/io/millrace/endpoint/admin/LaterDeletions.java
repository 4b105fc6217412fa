package io.millrace.endpoint.admin;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.bus.report.Reports;
import io.millrace.bus.report.SegmentReport;
import io.millrace.model.DeletionPreview;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The records of a preview that do not go at once. Retention deletes whole segments, so those wait
 * that share a segment with a record that is kept.
 */
final class LaterDeletions {
  private record Cut(String topic, NodeId leader, PartitionExtent extent, long firstKept) {}

  private final Map<PartitionId, Cut> cuts = new HashMap<>();

  /**
   * @param firstKept may lie beyond the end, since no limit of size deletes the active segment
   */
  void add(String topic, PartitionId id, NodeId leader, PartitionExtent extent, long firstKept) {
    if (extent.recordsBefore(firstKept) > 0 && firstKept > extent.local().startOffset()) {
      cuts.put(id, new Cut(topic, leader, extent, firstKept));
    }
  }

  /** The previews with their number, except for a topic of which a leader does not answer. */
  Future<List<DeletionPreview>> addTo(List<DeletionPreview> previews, NodeReportClient nodes) {
    return count(nodes)
        .map(
            later ->
                previews.stream()
                    .map(each -> each.withLaterRecords(later.getOrDefault(each.topic(), 0L)))
                    .toList());
  }

  private Future<Map<String, Long>> count(NodeReportClient nodes) {
    Map<PartitionId, Long> offsets = new HashMap<>();
    cuts.forEach((id, cut) -> offsets.put(id, cut.firstKept()));
    return cuts.isEmpty()
        ? Future.succeededFuture(Map.of())
        : SegmentReport.ask(nodes, new SegmentReport(offsets)).map(this::sum);
  }

  private Map<String, Long> sum(Reports<SegmentReport> reports) {
    Map<String, Long> later = new HashMap<>();
    Set<String> unknown = new HashSet<>();
    cuts.forEach(
        (id, cut) -> {
          SegmentReport report = reports.byNode().get(cut.leader());
          Long base = report == null ? null : report.offsets().get(id);
          if (base == null) {
            unknown.add(cut.topic());
          } else {
            PartitionExtent extent = cut.extent();
            later.merge(
                cut.topic(),
                extent.recordsBefore(cut.firstKept()) - extent.recordsBefore(base),
                Long::sum);
          }
        });
    later.keySet().removeAll(unknown);
    return later;
  }
}
