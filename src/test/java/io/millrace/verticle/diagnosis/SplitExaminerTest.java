package io.millrace.verticle.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.bus.report.TopicClientsReport;
import io.millrace.diagnosis.Problem;
import io.millrace.diagnosis.TrafficHistory;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.OffsetResult;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits;
import io.millrace.testing.TestImage;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SplitExaminerTest {
  private static final TopicImage TOPIC = TestImage.topic(new TopicId(1, 2), "orders", 2, Map.of());
  private static final TopicClientsReport NONE =
      new TopicClientsReport(List.of(), List.of(), List.of(), true);

  private static ClusterImage cluster(int nodes, TopicImage topic) {
    return TestImage.of(
        1,
        "c",
        IntStream.rangeClosed(1, nodes)
            .mapToObj(id -> TestImage.broker(new NodeId(id), 1, false))
            .toList(),
        List.of(topic));
  }

  private static List<String> commands(
      int nodes, int busyMinutes, Future<?> plan, TopicClientsReport clients) {
    TrafficHistory traffic = new TrafficHistory();
    for (long minute = 1; minute <= busyMinutes + 1; minute++) {
      traffic.add(
          minute * 60_000, Map.of("orders", new TrafficHistory.Counts(minute * 600_000, 0, 0, 0)));
    }
    SplitExaminer examiner =
        new SplitExaminer(
            command -> {
              assertThat(command.validateOnly()).isTrue();
              return plan;
            },
            (name, about) ->
                Future.succeededFuture(
                    new NodeReportClient.NodeReports(
                        Map.of(new NodeId(1), clients.toJson()), List.of())));
    examiner.onBusy(traffic.busyTopics(), cluster(nodes, TOPIC));
    return examiner.notes(cluster(nodes, TOPIC)).stream().map(Problem::command).toList();
  }

  @Test
  void shouldSuggestOnlyASplitThatHelpsAndWouldBeAccepted() {
    // given
    Future<?> valid = Future.succeededFuture();
    Future<?> refused = Future.failedFuture(new StreamException(ErrorCode.POLICY_VIOLATION));

    // when / then
    assertThat(commands(3, 3, valid, NONE)).containsExactly("millrace topic split orders");
    assertThat(commands(2, 3, valid, NONE)).isEmpty();
    assertThat(commands(3, 2, valid, NONE)).isEmpty();
    assertThat(commands(3, 3, refused, NONE))
        .containsExactly("millrace topic split --dry-run orders");
    assertThat(
            commands(3, 3, valid, new TopicClientsReport(List.of(), List.of(), List.of("q"), true)))
        .containsExactly("millrace topic split --dry-run orders");
    assertThat(
            commands(3, 3, valid, new TopicClientsReport(List.of(), List.of("g"), List.of(), true)))
        .containsExactly("millrace topic split --dry-run orders");
  }

  @Test
  void shouldNameThePartitionThatASplitWaitsFor() {
    // given
    ClusterImage image = cluster(3, TOPIC.withSplit(new TopicSplits.Split(2, List.of(), 0)));
    List<OffsetResult> ends =
        List.of(
            new OffsetResult(ErrorCode.NONE, "", 0, -1, 0, 0, 0),
            OffsetResult.failed(ErrorCode.OFFSET_NOT_AVAILABLE, ""));

    // when
    List<Problem> problems =
        SplitExaminer.stuck(image, asked -> Future.succeededFuture(ends)).result();

    // then
    assertThat(problems).hasSize(1);
    assertThat(problems.get(0).kind()).isLessThan(Problem.Kind.NO_LEADER);
    assertThat(problems.get(0).text()).contains("orders waits for partition 1");
  }
}
