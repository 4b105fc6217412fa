package io.millrace.server;

import io.millrace.access.CurrentAuthorizer;
import io.millrace.group.GroupCoordinator;
import io.millrace.group.GroupDependencies;
import io.millrace.group.RebalanceListener;
import io.millrace.group.assignor.RangeAssignor;
import io.millrace.group.assignor.StickyTaskAssignor;
import io.millrace.group.assignor.UniformAssignor;
import io.millrace.model.access.Operation;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourceType;
import io.millrace.model.limit.StateMemory;
import io.millrace.protocol.kafka.ConsumerProtocolCodec;
import io.millrace.schema.LatestSchemas;
import io.millrace.verticle.coordinator.NodeEnvironment;
import io.millrace.verticle.group.GroupVerticle;
import io.millrace.verticle.schema.SchemaVerticle;
import io.millrace.verticle.share.ShareStateVerticle;
import io.millrace.verticle.transaction.TransactionVerticle;
import io.vertx.core.Deployable;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The start step of this node's coordinators of one type, which continue to load after the start.
 */
final class CoordinatorStep implements StartStep {
  private static final long TIMEOUT_MS = 10_000;

  private final String name;
  private final VertxStep loops;
  private final Supplier<Deployable> verticle;
  private @Nullable String deployment;

  private CoordinatorStep(String name, VertxStep loops, Supplier<Deployable> verticle) {
    this.name = name;
    this.loops = loops;
    this.verticle = verticle;
  }

  static CoordinatorStep ofGroups(
      VertxStep loops,
      Supplier<NodeEnvironment> node,
      RebalanceListener rebalances,
      StateMemory memory) {
    return new CoordinatorStep(
        "group coordinators", loops, () -> groupVerticle(node.get(), rebalances, memory));
  }

  static CoordinatorStep ofTransactions(
      VertxStep loops, Supplier<NodeEnvironment> node, StateMemory memory) {
    return new CoordinatorStep(
        "transaction coordinators", loops, () -> new TransactionVerticle(node.get(), memory));
  }

  static CoordinatorStep ofShares(
      VertxStep loops, Supplier<NodeEnvironment> node, StateMemory memory) {
    return new CoordinatorStep(
        "queue coordinators", loops, () -> new ShareStateVerticle(node.get(), memory));
  }

  static CoordinatorStep ofSchemas(
      VertxStep loops, Supplier<NodeEnvironment> node, LatestSchemas latest, StateMemory memory) {
    return new CoordinatorStep(
        "schema coordinator", loops, () -> new SchemaVerticle(node.get(), latest, memory));
  }

  private static GroupVerticle groupVerticle(
      NodeEnvironment node, RebalanceListener rebalances, StateMemory memory) {
    CurrentAuthorizer authorizers = new CurrentAuthorizer(node.settings());
    GroupDependencies dependencies =
        new GroupDependencies(
            node.settings(),
            new ConsumerProtocolCodec(),
            List.of(new UniformAssignor(), new RangeAssignor()),
            new StickyTaskAssignor(),
            UUID::randomUUID,
            (access, reader, topic) ->
                authorizers
                    .of(access)
                    .decide(
                        new Principal(reader.user()),
                        reader.groups().stream().map(Principal::new).collect(Collectors.toSet()),
                        reader.address(),
                        Operation.READ,
                        ResourceType.TOPIC,
                        topic)
                    .allowed(),
            rebalances,
            memory);
    return new GroupVerticle(node, () -> new GroupCoordinator(dependencies));
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public void start() throws Exception {
    deployment = loops.deploy(verticle.get(), "starting the " + name);
  }

  @Override
  public void stop() throws Exception {
    if (deployment != null) {
      Futures.await(loops.vertx().undeploy(deployment), TIMEOUT_MS, "stopping the " + name);
    }
  }
}
