package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.ModelCluster.Fault;
import io.millrace.protocol.stream.Features;
import io.millrace.protocol.stream.message.Goaway;
import io.millrace.protocol.stream.message.Identify;
import io.millrace.protocol.stream.message.NodesReached;
import io.millrace.testing.SettingPairs;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that are configured with one node of three. */
class ManyNodesTest {
  private final SimulatedLoop loop = new SimulatedLoop();
  private final ModelBroker broker = new ModelBroker(loop, new Random(1));
  private final ModelCluster cluster = new ModelCluster(loop, broker);
  private final List<String> sent = new ArrayList<>();

  private Producer producer(String... settings) {
    broker.createTopic("t", 1);
    Map<String, String> given =
        SettingPairs.over(Map.of("bootstrap.servers", "n1", "linger.ms", "0"), settings);
    Producer producer =
        new Producer(ProducerSettings.of(given), Partitioners.BY_KEY, loop, cluster, new Random(2));
    loop.runFor(100);
    return producer;
  }

  private Future<RecordMetadata> send(Producer producer) {
    sent.add("r" + sent.size());
    return producer.send(ProducerRecord.ofText("t", null, sent.get(sent.size() - 1)));
  }

  private boolean sendsWithin(Producer producer, long ms) {
    return loop.runUntil(send(producer)::succeeded, ms);
  }

  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void shouldOutliveItsConfiguredNodeOnTheOneThatWorks(Fault ofSecond) {
    // given
    cluster.requiredAddress = "10.0.0.7";
    cluster.set(2, ofSecond);
    Producer producer = producer();
    loop.runFor(1_500);

    // when
    cluster.set(1, Fault.DOWN);

    // then
    assertThat(sendsWithin(producer, 200)).isTrue();
    assertThat(cluster.connected(Features.NODES)).containsExactly(3);
  }

  @Test
  void shouldTellAnotherClusterNothingAtAnAddressThatWasRightBefore() {
    // given
    cluster.set(3, Fault.DOWN);
    Producer producer = producer();
    loop.runFor(1_500);
    assertThat(cluster.wires.get(0).received).contains(new NodesReached(List.of(1, 2)));

    // when
    cluster.set(2, Fault.OTHER_CLUSTER);
    cluster.set(1, Fault.DOWN);

    // then
    assertThat(sendsWithin(producer, 10_000)).isFalse();
    assertThat(cluster.wiresTo(2))
        .hasSizeGreaterThan(1)
        .allSatisfy(wire -> assertThat(wire.received).containsExactly(new Identify(0L)));
  }

  @ParameterizedTest
  @CsvSource({"bootstrap.servers,localhost", "node.discovery.enable,false", "via,websocket"})
  void shouldKeepToItsConfiguredAddress(String setting, String value) {
    // when
    producer(setting, value);
    loop.runFor(10_000);

    // then
    assertThat(cluster.wires).hasSize(1);
  }

  private void sendSteadily(Producer producer) {
    for (int i = 0; i < 200; i++) {
      send(producer);
      loop.runFor(4);
    }
    loop.runFor(100);
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "all"})
  void shouldFollowTheLeaderInOrderAndCloseTheUnusedRoute(String acks) {
    // given
    Producer producer = producer("acks", acks);
    cluster.leaders.put(0, 2);
    sendSteadily(producer);
    assertThat(cluster.connected(Features.ROUTE)).containsExactly(2);

    // when
    cluster.leaders.put(0, 3);
    sendSteadily(producer);
    loop.runFor(120_000);
    sendSteadily(producer);
    loop.runFor(120_000);

    // then
    assertThat(broker.log("t", 0).values()).isEqualTo(sent);
    assertThat(producer.metrics().retries).hasValue(0);
    assertThat(cluster.batchesTo(1)).isLessThan(10);
    assertThat(cluster.batchesTo(3)).isGreaterThan(350);
    assertThat(cluster.connected(Features.ROUTE)).containsExactly(3);
  }

  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void shouldDelayNoSendForALeaderThatItCannotUse(Fault fault) {
    // given
    cluster.requiredAddress = "10.0.0.7";
    cluster.set(2, fault);
    cluster.leaders.put(0, 2);
    Producer producer = producer();

    // when // then
    for (int i = 0; i < 300; i++) {
      assertThat(sendsWithin(producer, 30)).isTrue();
      loop.runFor(100);
    }
    assertThat(cluster.batchesTo(2)).isZero();
    assertThat(cluster.wiresTo(2)).hasSizeLessThan(20);
  }

  @Test
  void shouldSendThroughItsFirstNodeWhenARouteFallsSilent() {
    // given
    Producer producer = producer();
    cluster.leaders.put(0, 2);
    sendSteadily(producer);

    // when
    cluster.set(2, Fault.SILENT);

    // then
    assertThat(sendsWithin(producer, 5_200)).isTrue();
    assertThat(sendsWithin(producer, 30)).isTrue();
    assertThat(broker.log("t", 0).values()).isEqualTo(sent);
  }

  @ParameterizedTest
  @CsvSource({"all, true", "1, false"})
  void shouldTakeOnlyNumberedBatchesFromAFencedLeader(String acks, boolean isResent) {
    // given
    Producer producer = producer("acks", acks);
    cluster.leaders.put(0, 2);
    sendSteadily(producer);
    cluster.set(2, Fault.SILENT);
    Future<RecordMetadata> waiting = send(producer);
    loop.runFor(100);

    // when
    cluster.fence(2);

    // then
    assertThat(loop.runUntil(waiting::succeeded, 300)).isEqualTo(isResent);
  }

  @ParameterizedTest
  @ValueSource(strings = {"acks", "retries"})
  void shouldUseNoRouteWithout(String setting) {
    // given
    cluster.leaders.put(0, 2);

    // when
    sendSteadily(producer(setting, "0"));

    // then
    assertThat(cluster.batchesTo(2)).isZero();
    assertThat(broker.log("t", 0).values()).isEqualTo(sent);
  }

  @ParameterizedTest
  @CsvSource({
    "n1, tcp, false, false",
    "'n1,n2,n3', websocket, false, false",
    "n1, tcp, true, true",
    "n1, websocket, false, true"
  })
  void shouldLeaveASilentNodeEarlyOnlyForABetterOne(
      String servers, String via, boolean isOnlyBusy, boolean stays) {
    // given
    Map<String, String> settings = Map.of("bootstrap.servers", servers, "via", via);
    broker.createTopic("t", 1);
    new Consumer(ConsumerSettings.of(settings), loop, cluster, new Random(2))
        .subscribe(Subscription.topics("t"));
    loop.runFor(2_200);
    var first = cluster.with(Features.MOVES).get(0);

    // when
    first.isStalled = true;
    cluster.set(cluster.connected(Features.MOVES).get(0), isOnlyBusy ? Fault.NONE : Fault.SILENT);
    loop.runFor(4_000);

    // then
    assertThat(cluster.with(Features.MOVES)).hasSize(1);
    assertThat(cluster.with(Features.MOVES).contains(first)).isEqualTo(stays);
  }

  @Test
  void shouldMoveAConsumerWithoutLossOrRepeat() {
    // given
    broker.createTopic("t", 1);
    List<String> read = new ArrayList<>();
    new Consumer(
            ConsumerSettings.of(Map.of("bootstrap.servers", "n1")), loop, cluster, new Random(2))
        .handler(record -> read.add(record.valueText()))
        .subscribe(Subscription.topics("t"));
    loop.runFor(1_500);

    // when
    cluster.askToMove(3);
    for (int i = 0; i < 100; i++) {
      sent.add("r" + i);
      broker.write("t", 0, List.of("r" + i));
      loop.runFor(1);
    }
    loop.runFor(1_000);

    // then
    assertThat(cluster.connected(Features.MOVES)).containsExactly(3);
    assertThat(read).isEqualTo(sent);
  }

  @ParameterizedTest
  @CsvSource({"1,2,3", "1,3,2", "2,1,3", "2,3,1", "3,1,2", "3,2,1"})
  void shouldStartBesideASilentAndAnIsolatedNode(int silent, int isolated, int healthy) {
    // given
    cluster.set(silent, Fault.SILENT);
    cluster.isolate(isolated, true);

    // when
    Producer producer = producer("bootstrap.servers", "n1,n2,n3");

    // then
    assertThat(sendsWithin(producer, 300)).isTrue();
    assertThat(cluster.batchesTo(healthy)).isOne();
    assertThat(cluster.connected(Features.NODES)).containsExactly(healthy);
  }

  @Test
  void shouldHaveAtMostTwoSlowHandshakes() {
    // given
    List.of(1, 2, 3).forEach(node -> cluster.set(node, Fault.SILENT));

    // when
    producer("bootstrap.servers", "n1,n2,n3");
    loop.runFor(9_000);

    // then
    assertThat(cluster.attempts).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"n1, tcp", "'n1,n2,n3', websocket"})
  void shouldStayOnAnIsolatedNodeUntilAnotherServes(String servers, String via) {
    // given
    List.of(1, 2, 3).forEach(node -> cluster.isolate(node, true));
    Producer producer = producer("bootstrap.servers", servers, "via", via);
    int other = cluster.connected(Features.MOVES).get(0) % 3 + 1;
    var first = cluster.with(Features.MOVES).get(0);
    loop.runFor(30_000);
    assertThat(cluster.with(Features.MOVES)).contains(first);

    // when
    cluster.isolate(other, false);
    loop.runFor(6_000);

    // then
    assertThat(cluster.connected(Features.MOVES)).containsExactly(other);
    assertThat(sendsWithin(producer, 100)).isTrue();
  }

  @Test
  void shouldMoveToANodeThatItHasNotProbedYet() {
    // given
    producer();

    // when
    cluster.askToMove(2);
    loop.runFor(100);

    // then
    assertThat(cluster.connected(Features.MOVES)).containsExactly(2);
  }

  @Test
  void shouldStayForAnHourBehindAStickyProxy() {
    // given
    producer("via", "websocket");

    // when
    for (int minute = 0; minute < 90; minute++) {
      cluster.askToMove(2);
      loop.runFor(60_000);
    }

    // then
    assertThat(cluster.wires).hasSize(3);
    assertThat(cluster.with(Features.MOVES)).containsExactly(cluster.wires.get(0));
  }

  @ParameterizedTest
  @CsvSource({"NONE, true", "OTHER_CLUSTER, true", "SILENT, false", "REFUSES_LOGIN, false"})
  void shouldTryItsConfiguredAddressFirstAfterALostConnection(Fault there, boolean isUsed) {
    // given
    Producer producer = producer("bootstrap.servers", "proxy");
    loop.runFor(1_500);
    cluster.behindProxy = 4;
    cluster.set(4, there);

    // when
    cluster.set(1, Fault.DOWN);

    // then
    assertThat(sendsWithin(producer, 1_200)).isTrue();
    assertThat(cluster.batchesTo(4)).isEqualTo(isUsed ? 1 : 0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldNotReturnToAConfiguredNodeThatWantsNoClients(boolean isDraining) {
    // given
    cluster.draining = isDraining ? 1 : 0;
    producer();
    loop.runFor(1_500);

    // when
    if (isDraining) {
      cluster.wires.get(0).inner.cut();
    } else {
      cluster.wires.get(0).inner.toClient(new Goaway(0, "isolated"), 0);
    }
    loop.runFor(500);

    // then
    assertThat(cluster.connected(Features.NODES)).singleElement().isIn(2, 3);
  }
}
