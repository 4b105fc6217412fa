package io.millrace.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.BusLimits;
import io.millrace.bus.LoopBus;
import io.millrace.bus.client.BusHelloClient;
import io.millrace.model.NodeId;
import io.millrace.model.TimeSource;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.control.NodeIdentity;
import io.millrace.testing.FreePorts;
import io.millrace.verticle.HelloVerticle;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Nodes with empty directories that ask each other over a real bus who founds. */
class ClusterJoinerIT {
  private final List<BusNode> nodes = new ArrayList<>();
  private final AtomicReference<String> founded = new AtomicReference<>("");

  private BusNode start(int id, String seeds, int port) {
    List<HostPort> known = nodes.stream().map(BusNode::discovery).toList();
    BusNode node =
        new BusNode(
            id, 1, known, Map.of("cluster.seeds", seeds, "cluster.port", Integer.toString(port)));
    nodes.add(node);
    BusNode.await(
        node.vertx()
            .deployVerticle(
                new HelloVerticle(
                    node.bus(), "d-" + node.node().self().directoryId(), this::answer)));
    return node;
  }

  private NodeIdentity answer() {
    return new NodeIdentity(
        Optional.of(founded.get()).filter(id -> !id.isEmpty()),
        Optional.of(new NodeId(1)),
        "dir",
        Optional.of(new NodeId(1)),
        Set.of(new NodeId(1)),
        "1@dir",
        List.of());
  }

  private static ClusterJoiner joining(BusNode node, ClusterJoiner.Pause pause) {
    return new ClusterJoiner(
        node.node(), new Founding(false, false, 0), key -> ask(node, key), pause);
  }

  private static Optional<NodeIdentity> ask(BusNode node, String key) {
    Promise<NodeIdentity> answer = Promise.promise();
    node.vertx()
        .getOrCreateContext()
        .runOnContext(
            now -> {
              LoopBus loop =
                  LoopBus.open(
                      node.vertx(),
                      node.bus(),
                      TimeSource.SYSTEM,
                      BusLimits.of(BrokerSettings.of(Map.of())));
              new BusHelloClient(loop)
                  .ask(key, TimeSource.SYSTEM.monotonicNanos() + TimeUnit.SECONDS.toNanos(5))
                  .onComplete(done -> loop.close())
                  .onComplete(answer);
            });
    return Optional.of(BusNode.await(answer.future()));
  }

  @AfterEach
  void stop() {
    nodes.forEach(BusNode::close);
  }

  @Test
  void shouldJoinAMemberThatIsNoSeedRatherThanFound() throws Exception {
    // given
    List<Integer> ports = FreePorts.next(2);
    String seeds = "127.0.0.1:" + ports.get(0);
    BusNode replaced = start(1, seeds, ports.get(0));
    start(2, seeds, ports.get(1));
    founded.set("running");
    BusNode.until(() -> replaced.node().routes().hasRoute("d-dir-2"));

    // when
    JoinDecision decision = joining(replaced, () -> {}).decide(false);

    // then
    assertThat(decision).isInstanceOf(JoinDecision.Join.class);
  }

  @Test
  void shouldLetTheFirstSeedFoundAndTheOtherJoin() throws Exception {
    // given
    List<Integer> ports = FreePorts.next(2).stream().sorted().toList();
    int first = ports.get(0);
    int second = ports.get(1);
    String seeds = "127.0.0.1:" + second + ",127.0.0.1:" + first;
    BusNode one = start(1, seeds, first);
    CompletableFuture<String> waited = new CompletableFuture<>();
    assertThat(
            JoinDecision.decide(
                Optional.empty(), false, one.discovery(), one.node().config().seeds(), Map.of()))
        .as("the other seed is silent")
        .isInstanceOf(JoinDecision.Wait.class);
    BusNode two = start(2, seeds, second);

    // when
    JoinDecision ofOne =
        joining(one, () -> BusNode.await(one.vertx().timer(50, TimeUnit.MILLISECONDS)))
            .decide(false);
    CompletableFuture<JoinDecision> ofTwo =
        CompletableFuture.supplyAsync(
            () -> {
              try {
                return joining(
                        two,
                        () -> {
                          waited.complete("once");
                          BusNode.await(two.vertx().timer(50, TimeUnit.MILLISECONDS));
                        })
                    .decide(false);
              } catch (Exception e) {
                throw new AssertionError(e);
              }
            });
    waited.get(BusNode.PATIENCE_SECONDS, TimeUnit.SECONDS);
    founded.set("cluster-of-one");

    // then
    assertThat(ofOne).isEqualTo(new JoinDecision.Found());
    assertThat(ofTwo.get(BusNode.PATIENCE_SECONDS, TimeUnit.SECONDS))
        .isInstanceOfSatisfying(
            JoinDecision.Join.class,
            join -> {
              assertThat(join.clusterId()).isEqualTo("cluster-of-one");
              assertThat(join.via().controller()).contains(new NodeId(1));
            });
  }
}
