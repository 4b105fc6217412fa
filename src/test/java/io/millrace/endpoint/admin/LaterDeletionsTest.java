package io.millrace.endpoint.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.bus.report.SegmentReport;
import io.millrace.endpoint.admin.PartitionExtent.Span;
import io.millrace.model.DeletionPreview;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LaterDeletionsTest {
  private static final NodeId LEADER = new NodeId(1);

  private static PartitionId id(int topic, int partition) {
    return new PartitionId(new TopicId(1, topic), partition);
  }

  @Test
  void shouldCountTheRecordsThatShareASegmentWithKeptOnes() {
    // given
    PartitionExtent extent = new PartitionExtent(10, new Span(10, 100, 900), Span.NONE);
    LaterDeletions later = new LaterDeletions();
    later.add("orders", id(1, 0), LEADER, extent, 60);
    later.add("orders", id(1, 1), LEADER, extent, 60);
    later.add("silent", id(2, 0), LEADER, extent, 60);
    later.add("silent", id(2, 1), new NodeId(2), extent, 60);
    JsonObject bases =
        new SegmentReport(Map.of(id(1, 0), 0L, id(1, 1), 55L, id(2, 0), 0L)).toJson();
    NodeReportClient nodes =
        (report, about) ->
            Future.succeededFuture(
                new NodeReportClient.NodeReports(
                    Map.of(LEADER, new JsonObject(bases.encode())), List.of()));

    List<DeletionPreview> previews =
        List.of(
            new DeletionPreview("orders", 100, 0, 0, false, 0),
            new DeletionPreview("silent", 100, 0, 0, false, 0));

    // when // then
    assertThat(later.addTo(previews, nodes).result())
        .map(DeletionPreview::laterRecords)
        .containsExactly(50L + 5, 0L);
  }
}
