package io.millrace.endpoint.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.report.ProblemReport;
import io.millrace.diagnosis.Problem;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.diagnosis.Resource;
import io.millrace.model.NodeId;
import io.millrace.protocol.stream.WireFormat;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DescribeProblemsTest {
  private static JsonObject report(long sinceMs, String... kinds) {
    JsonArray problems = new JsonArray();
    for (String kind : kinds) {
      problems.add(
          new JsonObject()
              .put("id", kind)
              .put("kind", kind)
              .put("sinceMs", sinceMs)
              .put("subject", "group g")
              .put("text", "It lags.")
              .put("cause", "It is slow.")
              .put("evidence", new JsonArray().add(new JsonArray().add("unread").add("5")))
              .put("todo", "")
              .put("command", "")
              .put("resources", new JsonArray().add("GROUP g").add("TOPIC t")));
    }
    return new JsonObject().put("problems", problems);
  }

  private static JsonObject describe(String... settings) {
    try (SessionFixture fixture = new SessionFixture(WireFormat.JSON, settings)) {
      fixture.broker.topic("t", 1);
      fixture.reports.put(new NodeId(1), report(7, "NO_MEMBERS", "GROUP_BEHIND"));
      fixture.reports.put(new NodeId(2), report(5, "GROUP_BEHIND"));
      fixture.sendWithoutHello(
          "{\"type\":\"describeProblems\",\"requestId\":\"1\",\"about\":\"\"}");
      return new JsonObject(fixture.transport.takeText().get(0));
    }
  }

  @Test
  void shouldPutTheReportsOfAllNodesTogether() {
    // when
    JsonObject described = describe();

    // then
    assertThat(described.getString("sentence"))
        .isEqualTo("Every partition is served. A group is lagging, a group has no members.");
    assertThat(described.getJsonArray("problems").stream().map(JsonObject.class::cast))
        .extracting(problem -> problem.getString("id") + " " + problem.getString("sinceMs"))
        .containsExactly("GROUP_BEHIND 5", "NO_MEMBERS 7");
  }

  @Test
  void shouldListARejectedClientHoweverManyProblemsAreMoreSevere() {
    // given
    JsonObject report = report(7, "CLIENT_REFUSED");
    for (int i = 0; i < 60; i++) {
      report.getJsonArray("problems").add(first(report(7, "GROUP_BEHIND")).put("id", "group " + i));
    }

    // when
    JsonArray problems =
        ask("", fixture -> fixture.reports.put(new NodeId(1), report)).getJsonArray("problems");

    // then
    assertThat(problems).hasSize(50);
    assertThat(problems.getJsonObject(49).getString("id")).isEqualTo("CLIENT_REFUSED");
  }

  private static Problem problem(Kind kind, int number) {
    String group = "g" + number;
    return new Problem(
        kind,
        List.of("group " + group),
        1 + number,
        "t",
        "c",
        List.of(),
        "",
        "",
        List.of(Resource.group(group)));
  }

  @Test
  void shouldSumUpManyGroupsWithoutMembers() {
    // given
    List<Problem> found = new ArrayList<>(List.of(problem(Kind.GROUP_BEHIND, 0)));
    for (int number = 1; number <= 2_100; number++) {
      found.add(problem(Kind.NO_MEMBERS, number));
    }
    found.add(problem(Kind.NO_WORKERS, 0));
    JsonObject report = ProblemReport.limited(found, 50).toJson();

    // when
    JsonObject described = ask("", fixture -> fixture.reports.put(new NodeId(1), report));

    // then
    assertThat(described.getString("sentence"))
        .endsWith("A group is lagging, 2100 groups have no members, a queue has no workers.");
    JsonArray problems = described.getJsonArray("problems");
    assertThat(problems).hasSize(3);
    assertThat(problems.getJsonObject(1).encode())
        .contains("2100 groups have no members.", "group g2100", "group g2096")
        .doesNotContain("group g2095");
  }

  @Test
  void shouldHideWhatTheClientMayNotDescribe() {
    // when // then
    assertThat(describe("security.mode", "enforce").getJsonArray("problems")).isEmpty();
  }

  private static JsonObject ask(String about, Consumer<SessionFixture> situation) {
    try (SessionFixture fixture = new SessionFixture(WireFormat.JSON)) {
      fixture.broker.topic("t", 1);
      situation.accept(fixture);
      fixture.sendWithoutHello(
          new JsonObject()
              .put("type", "describeProblems")
              .put("requestId", "1")
              .put("about", about)
              .encode());
      return new JsonObject(fixture.transport.takeText().get(0));
    }
  }

  private static JsonObject first(JsonObject described) {
    return described.getJsonArray("problems").getJsonObject(0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "topic t", "group that-no-coordinator-knows"})
  void shouldSayFirstThatItHasNoLease(String about) {
    // when
    JsonObject described =
        ask(
            about,
            fixture -> {
              fixture.leaseLapsedMs = 5_000;
              fixture.reports.put(new NodeId(5), report(7, "NO_LEADER"));
            });

    // then
    assertThat(described.getString("sentence"))
        .contains("controller since")
        .endsWith("Other information may be stale or missing.");
    assertThat(first(described).getString("id")).isEqualTo("no-controller:node 5");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "topic t"})
  void shouldNotCallAllWellWhileANodeIsSilent(String about) {
    // when
    JsonObject described = ask(about, fixture -> fixture.silentNodes.add(new NodeId(2)));

    // then
    assertThat(described.getString("sentence"))
        .isEqualTo("Every partition has a leader. A node was not examined.");
    assertThat(first(described).getString("text")).isEqualTo("The state of node 2 is unknown.");
  }

  @Test
  void shouldAnswerWithTheProblemAndAddWhatWasNotExamined() {
    // when
    JsonObject described =
        ask(
            "topic t",
            fixture -> {
              fixture.silentNodes.add(new NodeId(2));
              fixture.reports.put(new NodeId(1), report(7, "GROUP_BEHIND"));
            });

    // then
    assertThat(first(described).getString("id")).isEqualTo("GROUP_BEHIND");
    assertThat(first(described).getJsonArray("evidence").getJsonObject(1).getString("value"))
        .isEqualTo("The state of node 2 is unknown.");
  }

  @Test
  void shouldSayThatANodeHasMoreProblemsThanItReports() {
    // when
    JsonObject described =
        ask(
            "",
            fixture ->
                fixture.reports.put(
                    new NodeId(1), report(7, "GROUP_BEHIND").put("truncated", true)));

    // then
    assertThat(described.getString("sentence")).endsWith("There are more problems than are shown.");
  }

  @Test
  void shouldNotCallThePartitionsOfALeaderWithoutALeaseServed() {
    // when
    JsonObject described =
        ask("", fixture -> fixture.reports.put(new NodeId(1), report(7, "NO_LEASE")));

    // then
    assertThat(described.getString("sentence"))
        .isEqualTo("Every partition has a leader. A leader has no lease and is unavailable.");
  }
}
