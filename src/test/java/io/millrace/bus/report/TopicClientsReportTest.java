package io.millrace.bus.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.bus.client.Retry;
import io.millrace.model.NodeId;
import io.millrace.model.TopicId;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class TopicClientsReportTest {
  private static final NodeId NODE = new NodeId(1);
  private static final long DEADLINE_NANOS = 10;

  /** The report of a node whose groups are loaded at this time. Each pause takes a nanosecond. */
  private static TopicClientsReport reportIfLoadedAt(long loadedNanos) {
    AtomicLong now = new AtomicLong();
    NodeReportClient nodes =
        (name, about) -> {
          boolean isLoaded = now.get() >= loadedNanos;
          TopicClientsReport report =
              new TopicClientsReport(List.of(), List.of(), List.of(), isLoaded);
          return Future.succeededFuture(
              new NodeReportClient.NodeReports(Map.of(NODE, report.toJson()), List.of()));
        };
    Retry retry = new Retry(1, now::get, ms -> Future.succeededFuture(now.incrementAndGet()));
    return TopicClientsReport.askUntilComplete(nodes, new TopicId(1, 2), retry, DEADLINE_NANOS)
        .result()
        .byNode()
        .get(NODE);
  }

  @Test
  void shouldWaitForANodeThatLoadsItsGroupsUntilTheDeadline() {
    // when / then
    assertThat(reportIfLoadedAt(DEADLINE_NANOS - 1).isComplete()).isTrue();
    assertThat(reportIfLoadedAt(DEADLINE_NANOS + 1).isComplete()).isFalse();
  }
}
