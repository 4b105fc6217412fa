package io.millrace.verticle.controller;

import io.millrace.metadata.BrokerSupervisor;
import io.millrace.metadata.Controller;
import io.millrace.metadata.ControllerDriver;
import io.millrace.metadata.Decision;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.util.function.Function;

/**
 * The service that executes commands on this node's controller, whichever node sent them.
 *
 * <p>Threading: the metadata verticle's context.
 */
final class ControllerService {
  private final ControllerDriver driver;
  private final BrokerSupervisor supervisor;
  private final TimeSource time;
  private final Function<ControllerCommand.AlterTopic, Future<?>> replicaCheck;

  /** Creates a service that refuses all commands until this node is the controller. */
  ControllerService(ControllerDriver driver, BrokerSupervisor supervisor, TimeSource time) {
    this(driver, supervisor, time, alter -> Future.succeededFuture());
  }

  /**
   * @param replicaCheck fails if the logs of a topic's replicas forbid a change of its settings
   */
  ControllerService(
      ControllerDriver driver,
      BrokerSupervisor supervisor,
      TimeSource time,
      Function<ControllerCommand.AlterTopic, Future<?>> replicaCheck) {
    this.replicaCheck = replicaCheck;
    this.driver = driver;
    this.supervisor = supervisor;
    this.time = time;
  }

  boolean isLeading() {
    return driver.isLeading();
  }

  /** Executes a command; completes once its changes are committed, fails with StreamException. */
  Future<ControllerResult> execute(ControllerCommand command) {
    if (!driver.isLeading()) {
      return Future.failedFuture(
          new StreamException(
              ErrorCode.NOT_CONTROLLER, "this node is not the controller; retry shortly"));
    }
    try {
      return executeForPartitions(command);
    } catch (StreamException e) {
      return Future.failedFuture(e);
    }
  }

  private Future<ControllerResult> executeForPartitions(ControllerCommand command) {
    if (command instanceof ControllerCommand.BrokerHeartbeat beat) {
      return StageFuture.of(supervisor.onHeartbeat(beat.request(), time.monotonicNanos()))
          .map(ControllerResult.BrokerHeartbeat::new);
    } else if (command instanceof ControllerCommand.BrokerStatus status) {
      return StageFuture.of(
              supervisor.onStatus(status.request(), time.monotonicNanos(), time.wallClockMs()))
          .map(ControllerResult.BrokerStatus::new);
    } else if (command instanceof ControllerCommand.AcceptLoss accept) {
      return decide(c -> c.brokers().acceptLoss(accept))
          .map(results -> new ControllerResult.PartitionsDone(results, version()));
    } else if (command instanceof ControllerCommand.AlterPartition alter) {
      return decide(c -> c.brokers().alterIsr(alter.nodeId(), alter.incarnation(), alter.changes()))
          .map(results -> new ControllerResult.PartitionsDone(results, version()));
    } else if (command instanceof ControllerCommand.ConfirmReplicas confirm) {
      return decide(c -> c.brokers().confirmReplicas(confirm.nodeId(), confirm.replicas()))
          .map(count -> new ControllerResult.Done(count, version()));
    } else if (command instanceof ControllerCommand.CommitTier commit) {
      return decide(c -> c.commitTier(commit.commits()))
          .map(results -> new ControllerResult.PartitionsDone(results, version()));
    } else if (command instanceof ControllerCommand.ReassignPartitions reassign) {
      return decide(c -> c.brokers().reassign(reassign.targets()))
          .map(results -> new ControllerResult.PartitionsDone(results, version()));
    } else if (command instanceof ControllerCommand.ElectLeaders elect) {
      return decide(c -> c.brokers().elect(elect.partitions(), elect.unclean()))
          .map(results -> new ControllerResult.PartitionsDone(results, version()));
    }
    return executeForBroker(command);
  }

  private Future<ControllerResult> executeForBroker(ControllerCommand command) {
    if (command instanceof ControllerCommand.RegisterBroker register) {
      checkCluster(register.clusterId());
      return decide(c -> c.brokers().register(register.registration()))
          .map(broker -> new ControllerResult.Registered(broker.incarnation(), version()));
    } else if (command instanceof ControllerCommand.NameListeners name) {
      return decide(
              c -> c.brokers().nameListeners(name.nodeId(), name.incarnation(), name.endpoints()))
          .map(broker -> new ControllerResult.Done(1, version()));
    } else if (command instanceof ControllerCommand.AllocateNodeId allocate) {
      checkCluster(allocate.clusterId());
      return decide(c -> c.brokers().allocateNodeId(allocate.directoryId(), allocate.wanted()))
          .map(ControllerResult.NodeIdAllocated::new);
    } else if (command instanceof ControllerCommand.AllocateProducerIds allocate) {
      return decide(c -> c.allocateProducerIds(allocate.nodeId()))
          .map(
              block ->
                  new ControllerResult.ProducerIdsAllocated(
                      block.firstProducerId(), block.endProducerId()));
    } else if (command instanceof ControllerCommand.DrainBroker drain) {
      return decide(c -> c.brokers().drain(drain.nodeId(), drain.draining()))
          .map(broker -> new ControllerResult.Done(1, version()));
    } else if (command instanceof ControllerCommand.ForgetBroker forget) {
      return decide(c -> c.brokers().forget(forget.nodeId()))
          .map(node -> new ControllerResult.Done(1, version()));
    } else if (command instanceof ControllerCommand.AlterBrokerSettings alter) {
      return decide(c -> c.alterBrokerSettings(alter.node(), alter.changes(), alter.validateOnly()))
          .compose(
              count ->
                  alter.validateOnly()
                      ? Future.succeededFuture(new ControllerResult.Done(count, 0))
                      : onceApplied(count));
    } else if (command instanceof ControllerCommand.Rebalance) {
      return decide(c -> c.brokers().rebalance())
          .map(count -> new ControllerResult.Done(count, version()));
    }
    return executeForTopic(command);
  }

  private Future<ControllerResult> executeForTopic(ControllerCommand command) {
    if (command instanceof ControllerCommand.CreateTopic create) {
      return topic(
          c ->
              c.createTopic(
                  create.name(),
                  create.partitions(),
                  create.replicationFactor(),
                  create.settings(),
                  create.validateOnly()));
    } else if (command instanceof ControllerCommand.AlterTopic alter) {
      return replicaCheck
          .apply(alter)
          .compose(allowed -> topic(c -> c.alterTopic(alter.name(), alter.changes())));
    } else if (command instanceof ControllerCommand.CreatePartitions more) {
      return topic(c -> c.createPartitions(more.name(), more.totalPartitions()));
    } else if (command instanceof ControllerCommand.AlterReplicationFactor alter) {
      return decide(
              c -> c.brokers().alterReplicationFactor(alter.name(), alter.replicationFactor()))
          .map(topic -> new ControllerResult.Done(1, version()));
    } else if (command instanceof ControllerCommand.DeleteTopic delete) {
      return decide(c -> c.deleteTopic(delete.name()))
          .map(gone -> new ControllerResult.Done(1, version()));
    } else if (command instanceof ControllerCommand.AlterGroup alter) {
      return decide(c -> c.alterGroup(alter.groupId(), alter.changes()))
          .map(group -> new ControllerResult.Done(1, version()));
    } else if (command instanceof ControllerCommand.ChangeAccess access) {
      return decide(c -> c.changeAccess(access.change())).compose(this::onceApplied);
    } else if (command instanceof ControllerCommand.ChangeTier tier) {
      return decide(c -> c.changeTier(tier.change()))
          .map(count -> new ControllerResult.Done(count, version()));
    } else if (command instanceof ControllerCommand.AwaitStore) {
      return decide(Controller::awaitStore).map(n -> new ControllerResult.Done(n, version()));
    } else if (command instanceof ControllerCommand.AdoptTopic adopt) {
      return decide(c -> c.adoptTopic(adopt))
          .map(count -> new ControllerResult.Done(count, version()));
    } else if (command instanceof ControllerCommand.PromoteLink link) {
      return decide(c -> c.promoteLink(link)).map(n -> new ControllerResult.Done(n, version()));
    } else if (command instanceof ControllerCommand.ChangeLink link) {
      return decide(c -> c.changeLink(link.name(), link.change()))
          .map(count -> new ControllerResult.Done(count, version()));
    }
    throw new IllegalStateException("no handler for " + command);
  }

  /**
   * Answers when all brokers have applied the change, so that a new user can log in anywhere and a
   * revoked one nowhere, and a new setting holds on every node.
   */
  private Future<ControllerResult> onceApplied(int count) {
    long version = version();
    return StageFuture.of(supervisor.applied(version, time.monotonicNanos()))
        .map(applied -> new ControllerResult.Done(count, version));
  }

  /** Refuses nodes that belong to another cluster. */
  private void checkCluster(String clusterId) {
    String here = driver.committed().clusterId();
    if (here.isEmpty()) {
      throw new StreamException(
          ErrorCode.LEADER_NOT_AVAILABLE, "the cluster is being created; retry shortly");
    }
    if (!clusterId.isEmpty() && !clusterId.equals(here)) {
      throw new StreamException(
          ErrorCode.CLUSTER_ID_MISMATCH,
          "the node's data directory belongs to cluster "
              + clusterId
              + ", but this is cluster "
              + here
              + "; check cluster.seeds, or, if it is to join this cluster, stop it and run 'millrace node rejoin --data DIR'");
    }
  }

  private long version() {
    return driver.committed().version();
  }

  private Future<ControllerResult> topic(Function<Controller, Decision<TopicImage>> request) {
    return decide(request).map(topic -> new ControllerResult.TopicChanged(topic, version()));
  }

  private <T> Future<T> decide(Function<Controller, Decision<T>> request) {
    return StageFuture.of(driver.execute(request));
  }
}
