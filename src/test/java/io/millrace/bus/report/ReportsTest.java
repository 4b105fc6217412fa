package io.millrace.bus.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.bus.client.NodeReportClient.NodeReports;
import io.millrace.diagnosis.ClusterEvent;
import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.diagnosis.Reader;
import io.millrace.diagnosis.Resource;
import io.millrace.model.NodeId;
import io.millrace.model.TopicPartition;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Holds the reports to the JSON that released nodes send and read. */
class ReportsTest {
  private static final NodeId NODE = new NodeId(1);

  /** Asks a node that sends this JSON for this question, and writes its report back. */
  private static <T> T read(
      String question,
      String json,
      Function<NodeReportClient, Future<Reports<T>>> ask,
      Function<T, JsonObject> write) {
    NodeReportClient node =
        (name, about) -> {
          assertThat(name + " " + about).isEqualTo(question);
          return Future.succeededFuture(
              new NodeReports(Map.of(NODE, new JsonObject(json)), List.of()));
        };
    T report = ask.apply(node).result().byNode().get(NODE);
    assertThat(write.apply(report).encode()).isEqualTo(new JsonObject(json).encode());
    return report;
  }

  @Test
  void shouldKeepTheJsonOfProblems() {
    // given
    String json =
        """
        {"problems":[{"id":"no-members:group g","kind":"NO_MEMBERS","sinceMs":7,"subject":"group g",
          "text":"t","cause":"c","evidence":[["unread","5"]],"todo":"d","command":"m",
          "resources":["GROUP a g"]}],"truncated":true}
        """;

    // when
    ProblemReport report =
        read(
            "problems group g",
            json,
            node -> ProblemReport.ask(node, "group g"),
            ProblemReport::toJson);

    // then
    assertThat(report.problems())
        .containsExactly(
            new ProblemReport.Entry(
                "no-members:group g",
                Kind.NO_MEMBERS,
                7,
                "group g",
                "t",
                "c",
                List.of(new Evidence("unread", "5")),
                "d",
                "m",
                List.of(Resource.group("a g"))));
  }

  @Test
  void shouldKeepTheJsonOfEventsAndHistory() {
    // given
    String events =
        """
        {"events":[{"timeMs":9,"what":"topic","text":"made","resources":["TOPIC t"]}]}
        """;

    // when // then
    assertThat(
            read("events 5", events, node -> EventReport.ask(node, 5), EventReport::toJson)
                .events())
        .containsExactly(new ClusterEvent(9, "topic", "made", List.of(Resource.topic("t"))));
    assertThat(
            read(
                    "history bytes",
                    "{\"read\":{\"120\":1.5}}",
                    node -> HistoryReport.ask(node, "bytes"),
                    HistoryReport::toJson)
                .series())
        .isEqualTo(Map.of("read", Map.of(120L, 1.5)));
  }

  @Test
  void shouldKeepTheJsonOfReaders() {
    // given
    List<TopicPartition> asked = List.of(TopicPartition.of("t", 3));
    String json =
        """
        {"readers":[{"clientId":"c","host":"::1","offset":4,"silentMs":5,"quota":"q","at":0}]}
        """;

    // when
    ReaderReport report =
        read(
            "readers [[\"t\",3]]",
            json,
            node -> ReaderReport.ask(node, asked),
            ReaderReport::toJson);

    // then
    assertThat(report.readers())
        .containsExactly(new ReaderReport.Entry(0, new Reader("c", "::1", 4, 5, "q")));
    assertThat(ReaderReport.asked("[[\"t\",3]]")).isEqualTo(asked);
  }

  @Test
  void shouldKeepTheJsonOfLoads() {
    // given
    String topics = "{\"idle\":{},\"t\":{\"sizeBytes\":8,\"bytesInPerSecond\":2.5}}";
    String load =
        """
        {"sizeBytes":8,"recordsInPerSecond":1.0,"bytesInPerSecond":2.0,"recordsOutPerSecond":3.0,
         "bytesOutPerSecond":4.0,"recordsBytes":8,"startedMs":5,"cpu":0.5,"diskBytes":7,"usedBytes":6}
        """;

    // when // then
    assertThat(
            read("topics ", topics, node -> TopicReport.ask(node, ""), TopicReport::toJson)
                .topics())
        .isEqualTo(Map.of("idle", Traffic.NONE, "t", new Traffic(8, 0, 2.5, 0, 0, 0, 0)));
    assertThat(read("load ", load, LoadReport::ask, LoadReport::toJson))
        .isEqualTo(
            new LoadReport(
                new Traffic(8, 1, 2, 3, 4, 0, 0), 5, 0.5, 7, 6, -1, -1, MemoryUse.UNKNOWN));
  }

  @Test
  void shouldKeepTheJsonOfClients() {
    // given
    String json = "{\"tcp\":3,\"http\":5,\"following\":2}";

    // when // then
    assertThat(read("clients ", json, ClientReport::ask, ClientReport::toJson))
        .isEqualTo(new ClientReport(3, 5, 2));
  }

  @Test
  void shouldKeepTheJsonOfGroups() {
    // given
    String json =
        """
        {"g":{"memberCount":2,"topics":{"a":{"unread":5,"behindMs":7},
                                        "b":{"unread":0,"behindMs":0,"behindTransaction":3}}}}
        """;

    // when // then
    assertThat(read("groups ", json, GroupReport::ask, GroupReport::toJson).groups())
        .isEqualTo(
            Map.of(
                "g",
                new GroupReport.Group(
                    2,
                    Map.of(
                        "a",
                        new GroupReport.TopicLag(5, 7, 0),
                        "b",
                        new GroupReport.TopicLag(0, 0, 3)))));
  }

  @Test
  void shouldShowOnceWhatSeveralNodesHaveSeen() {
    // given
    Reports<EventReport> reports =
        new Reports<>(
            Map.of(
                NODE,
                new EventReport(List.of(away(150_000), away(130_000))),
                new NodeId(2),
                new EventReport(List.of(away(130_400)))),
            List.of());

    // when // then
    assertThat(EventReport.merge(reports)).containsExactly(away(150_000), away(130_000));
  }

  private static ClusterEvent away(long timeMs) {
    return new ClusterEvent(timeMs, "node", "node 3 is away", List.of());
  }
}
