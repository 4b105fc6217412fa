package io.millrace.endpoint.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.report.ClientReport;
import io.millrace.endpoint.ConnectionLimits;
import io.millrace.model.NodeId;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.BrokerListener;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.Features;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Hello;
import io.millrace.protocol.stream.message.Identified;
import io.millrace.protocol.stream.message.Identify;
import io.millrace.protocol.stream.message.LeaderHint;
import io.millrace.protocol.stream.message.ListedNode;
import io.millrace.protocol.stream.message.MoveHint;
import io.millrace.protocol.stream.message.NodeList;
import io.millrace.protocol.stream.message.Welcome;
import io.millrace.testing.TestImage;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The messages of node 5 about the other nodes. */
class SessionRoutingTest {
  private final ConnectionLimits limits =
      new ConnectionLimits(
          () -> BrokerSettings.of(Map.of("max.connections", "6", "max.connections.per.ip", "1")));

  private static BrokerImage node(int id) {
    return TestImage.broker(new NodeId(id), 1, false)
        .at(List.of(new BrokerEndpoint(BrokerListener.TCP, "n" + id, 7070)));
  }

  private SessionFixture overTcp(List<String> features, String... settings) {
    SessionFixture fixture = new SessionFixture(WireFormat.AVRO, settings);
    fixture.broker.setBrokers(List.of(node(1), node(5)));
    fixture.session.register(limits, "10.0.0.7");
    fixture.send(new Hello(1, 1, "test", features));
    return fixture;
  }

  @Test
  void shouldIdentifyItselfBeforeAuthenticationAndTellNoMore() {
    try (SessionFixture fixture = new SessionFixture(WireFormat.AVRO, "security.mode", "enforce")) {
      // when
      fixture.send(new Identify(3L));
      fixture.send(new Hello(1, 1, "test", List.of(Features.NODES)));

      // then
      assertThat(fixture.transport.take())
          .hasSize(2)
          .startsWith(new Identified(3L, "cluster", 5, "test"));
      assertThat(fixture.transport.closedWith).isEqualTo(CloseCode.AUTHENTICATION_FAILED);
    }
  }

  @Test
  void shouldListTheNodesWheneverTheyChange() {
    try (SessionFixture fixture = overTcp(List.of(Features.NODES))) {
      // given
      assertThat(fixture.transport.take()).last().isInstanceOf(NodeList.class);

      // when
      fixture.broker.topic("t", 1);
      fixture.broker.setBrokers(List.of(node(5).marked(false, true)));

      // then
      assertThat(fixture.transport.take())
          .containsExactly(new NodeList(List.of(new ListedNode(5, "n5", 7070, false, true)), ""));
    }
  }

  @Test
  void shouldListNoNodesToAReleasedClient() {
    try (SessionFixture fixture = overTcp(List.of())) {
      assertThat(fixture.transport.take()).singleElement().isInstanceOf(Welcome.class);
    }
  }

  @Test
  void shouldHintAtAnotherLeaderNowAndThen() {
    try (SessionFixture fixture = overTcp(List.of(Features.ROUTE))) {
      // given
      TopicImage topic = fixture.broker.topic("t", 1);
      fixture.transport.take();

      // when
      for (int second = 0; second < 8; second++) {
        fixture.session.routing.onProduce("t", topic.partitionId(0));
        fixture.pass(1_000);
      }

      // then
      assertThat(fixture.transport.take()).hasSize(2).hasOnlyElementsOfType(LeaderHint.class);
    }
  }

  @Test
  void shouldNameItselfAsTheLeaderOnAFirstConnection() {
    try (SessionFixture fixture = overTcp(List.of(Features.NODES))) {
      // given
      TopicImage topic = fixture.broker.topic("t", 1);
      fixture.broker.leadBy(new NodeId(5));
      fixture.transport.take();

      // when
      fixture.session.routing.onProduce("t", topic.partitionId(0));

      // then
      assertThat(fixture.transport.take()).containsExactly(new LeaderHint("t", 0, 5));
    }
  }

  @Test
  void shouldLimitRoutesAndLeaveTheirRoomToOtherConnections() {
    try (SessionFixture route = overTcp(List.of(Features.ROUTE));
        SessionFixture surplus = overTcp(List.of(Features.ROUTE))) {
      // given
      assertThat(surplus.transport.closedWith).isEqualTo(CloseCode.LIMIT_EXCEEDED);
      route.session.sweep(route.monotonicNanos());
      assertThat(route.transport.closedWith).isNull();

      // when
      limits.open("10.0.0.8");
      limits.open("10.0.0.9");
      route.session.sweep(route.monotonicNanos());

      // then
      assertThat(route.transport.closedWith).isEqualTo(CloseCode.GOING_AWAY);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "moves, true, 0, ready, 2",
    "moves, false, 0, ready, 0",
    "nodes, true, 0, ready, 0",
    "moves, true, 16, ready, 0",
    "moves, true, 0, full, 0",
    "moves, true, 0, starting, 0"
  })
  void shouldAskOnlyWillingClientsOfACrowdedNode(
      String feature, String isEnabled, int onOtherNode, String other, int hints) {
    try (SessionFixture fixture =
        overTcp(List.of(feature), "cluster.balance.clients.enable", isEnabled)) {
      // given
      fixture.transport.take();
      fixture.reports.put(new NodeId(5), new ClientReport(20, 0, 0).toJson());
      fixture.reports.put(
          new NodeId(1),
          new ClientReport(onOtherNode, 50, 0, other.equals("full"), other.equals("starting"))
              .toJson());
      NodeSessions sessions = new NodeSessions();
      sessions.add(fixture.loop);
      new ClientBalancer(sessions).add(fixture.loop);

      // when
      for (int round = 0; round < 10; round++) {
        fixture.pass(ClientBalancer.ROUND_MS);
        fixture.tasks.runAll();
      }

      // then
      assertThat(fixture.transport.take())
          .isEqualTo(Collections.nCopies(hints, new MoveHint(List.of(1))));
    }
  }

  @Test
  void shouldMoveTheClientsOfADrainedNodeEvenToAStartingOne() {
    try (SessionFixture fixture = overTcp(List.of("moves"))) {
      // given
      fixture.broker.setBrokers(List.of(node(1), node(5).marked(false, true)));
      fixture.reports.put(new NodeId(5), new ClientReport(1, 0, 0).toJson());
      fixture.reports.put(new NodeId(1), new ClientReport(0, 0, 0, false, true).toJson());
      NodeSessions sessions = new NodeSessions();
      sessions.add(fixture.loop);
      new ClientBalancer(sessions).add(fixture.loop);

      // when
      for (int round = 0; round < 10; round++) {
        fixture.pass(ClientBalancer.ROUND_MS);
        fixture.tasks.runAll();
      }

      // then
      assertThat(fixture.transport.take()).contains(new MoveHint(List.of(1)));
    }
  }

  @ParameterizedTest
  @CsvSource({"-1, true", "0, false"})
  void shouldReportThatItIsStartingOnlyAtFirst(long afterStartMs, boolean isStarting) {
    try (SessionFixture fixture = overTcp(List.of())) {
      // given
      NodeSessions sessions = new NodeSessions();
      sessions.add(fixture.loop);
      ClientBalancer balancer = new ClientBalancer(sessions);
      balancer.add(fixture.loop);
      fixture.pass(ClientBalancer.STARTING_MS + afterStartMs);

      // when
      CompletionStage<ClientReport> report = balancer.report();
      fixture.tasks.runAll();

      // then
      assertThat(report).isCompletedWithValueMatching(it -> it.isStarting() == isStarting);
    }
  }
}
