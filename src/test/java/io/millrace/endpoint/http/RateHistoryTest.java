package io.millrace.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.report.HistoryReport;
import io.millrace.bus.report.Reports;
import io.millrace.diagnosis.ClusterEvent;
import io.millrace.model.NodeId;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The history that is put together from what each node remembers. */
class RateHistoryTest {
  @Test
  void shouldAddUpTheRatesOfAllNodes() {
    // given
    Reports<HistoryReport> reports =
        new Reports<>(
            Map.of(
                new NodeId(1),
                    new HistoryReport(
                        Map.of(
                            "read",
                            Map.of(120L, 1.5),
                            "written",
                            Map.of(100L, 9.0, 120L, 2.0, 140L, 3.0))),
                new NodeId(2),
                    new HistoryReport(Map.of("read", Map.of(), "written", Map.of(120L, 5.0)))),
            List.of(new NodeId(3)));
    ClusterEvent away = new ClusterEvent(130_000, "node", "node 3 is away", List.of());

    // when
    JsonObject history = new RateHistory(reports, 110).mark(List.of(away)).json();

    // then
    assertThat(history)
        .isEqualTo(
            new JsonObject(
                "{\"times\":[120,140],\"series\":[{\"label\":\"written\",\"values\":[7.0,3.0]},"
                    + "{\"label\":\"read\",\"values\":[1.5,null]}],"
                    + "\"marks\":[{\"time\":130,\"text\":\"node 3 is away\"}],\"missing\":[3]}"));
  }
}
