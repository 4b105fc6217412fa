package io.millrace.endpoint.access;

import static io.millrace.model.access.Operation.ALTER;
import static io.millrace.model.access.Operation.ALTER_CONFIGS;
import static io.millrace.model.access.Operation.CREATE;
import static io.millrace.model.access.Operation.DELETE;
import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.Operation.IDEMPOTENT_WRITE;
import static io.millrace.model.access.ResourceType.CLUSTER;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.bus.client.CommandClient;
import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.LossReport;
import io.millrace.model.MovePlan;
import io.millrace.model.NodeId;
import io.millrace.model.PlannedTraffic;
import io.millrace.model.RemovalReport;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.access.Identity;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.config.AutomaticIdWindow;
import io.millrace.model.config.LiveSettings;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.control.PartitionResult;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.Disconnects;
import io.millrace.model.image.NodeRemoval;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A client's access to the controller: the commands that it may give, within its quota of changed
 * partitions. Others fail with the error of {@link ClientAccess#require}.
 *
 * <p>Threading: the client's event loop.
 */
public final class ControllerAccess implements CommandClient {
  private final ClientAccess access;
  private final AccessControl control;

  ControllerAccess(ClientAccess access, AccessControl control) {
    this.access = access;
    this.control = control;
  }

  @Override
  public <R extends ControllerResult> Future<R> execute(ControllerCommand<R> command) {
    try {
      require(command);
      int partitions = partitionsChangedBy(command);
      if (partitions > 0) {
        access.quotas().changeTopics(partitions);
      }
    } catch (StreamException e) {
      return Future.failedFuture(e);
    }
    RemovalOrders orders = access.orders();
    return control
        .metadata()
        .execute(command)
        .andThen(done -> orders.note(command, done))
        .onSuccess(done -> access.auditChange(command, true));
  }

  /**
   * Drains or forgets a node.
   *
   * @param dryRun whether to only check it, against this node's image
   * @return the consequences, as they were before the change
   */
  public Future<RemovalReport> removeNode(NodeId node, boolean forget, boolean dryRun) {
    access.require(ALTER);
    ClusterImage image = control.image();
    NodeRemoval removal = new NodeRemoval(image, node);
    RemovalReport report = removal.report(topic -> access.allows(DESCRIBE, TOPIC, topic.value()));
    if (dryRun) {
      return (forget ? removal.forgetRefusal() : removal.drainRefusal())
          .map(Future::<RemovalReport>failedFuture)
          .orElseGet(() -> Future.succeededFuture(report));
    }
    return execute(
            forget
                ? new ControllerCommand.ForgetBroker(node)
                : new ControllerCommand.DrainBroker(node, true))
        .map(report);
  }

  /** Counts a disconnect for the client's rate, and returns how many milliseconds it must wait. */
  public int countDisconnect() {
    return access.quotas().countDisconnect();
  }

  /**
   * Stores that a subject was disconnected now.
   *
   * @param isOwn true for only the tickets that the client has issued, which needs no permission
   */
  public Future<Void> storeDisconnect(String subject, boolean isOwn) {
    if (!isOwn) {
      access.require(ALTER);
    }
    return store(isOwn ? access.identity().principal().name() : Disconnects.ANY_ISSUER, subject);
  }

  /** Stores that the client's own ticket has ended, which needs no permission. */
  public Future<Void> storeEndOfTicket() {
    Identity own = access.identity();
    return store(Disconnects.issuerOfTicket(own.principal().name()), own.ticketId());
  }

  private Future<Void> store(String issuer, String subject) {
    return control
        .metadata()
        .execute(
            new ControllerCommand.StoreDisconnect(issuer, subject, control.time().wallClockMs()))
        .mapEmpty();
  }

  /**
   * Gives the {@link AutomaticIdWindow} to a topic that the client may write to. That needs no
   * further permission.
   */
  public Future<?> giveIdWindow(TopicImage topic) {
    return control.metadata().alterTopic(topic.name(), AutomaticIdWindow.REQUEST);
  }

  /** Asks for the effect of moves on disks, which changes nothing. */
  public Future<MovePlan> planMoves(MovePlan.Action action, Optional<NodeId> node) {
    access.require(DESCRIBE);
    return control
        .metadata()
        .execute(new ControllerCommand.PlanMoves(action, node))
        .map(ControllerResult.MovesPlanned::plan);
  }

  /** Asks for the effect of the same moves on traffic. */
  public Future<List<PlannedTraffic>> planTraffic(MovePlan.Action action, Optional<NodeId> node) {
    access.require(DESCRIBE);
    return control
        .metadata()
        .execute(new ControllerCommand.PlanTraffic(action, node))
        .map(ControllerResult.TrafficPlanned::nodes);
  }

  /**
   * Checks a new replication factor against this node's image.
   *
   * @throws StreamException the refusal
   */
  public void checkReplicationFactor(TopicName name, int factor) {
    access.requireTopic(ALTER, name.value()).checkReplicationFactor(factor, control.image());
  }

  /** Changes the replication factor of a topic; its replicas are added and removed afterwards. */
  public Future<TopicImage> alterReplicationFactor(TopicName name, int factor) {
    TopicImage before = access.requireTopic(ALTER, name.value());
    return execute(new ControllerCommand.AlterReplicationFactor(name, factor))
        .map(done -> control.image().topic(name).orElse(before));
  }

  /**
   * Changes broker settings; see {@link ControllerCommand.AlterBrokerSettings}.
   *
   * @return the number of values that change
   */
  public Future<Integer> alterBrokerSettings(
      Optional<NodeId> node, Map<String, String> changes, boolean validateOnly) {
    access.require(ALTER_CONFIGS);
    // Before they are sent, so that only a few short values travel and reach the audit log.
    Map<String, String> checked = LiveSettings.checked(changes, node.isPresent());
    return execute(new ControllerCommand.AlterBrokerSettings(node, checked, validateOnly))
        .map(ControllerResult.Done::count);
  }

  /** Lets partitions continue without lost records; see {@link ControllerCommand.AcceptLoss}. */
  public Future<List<LossReport>> acceptLoss(
      TopicName name, List<Integer> partitions, boolean dryRun) {
    return execute(new ControllerCommand.AcceptLoss(name, partitions, dryRun))
        .map(done -> done.results().stream().map(ControllerAccess::report).toList());
  }

  private static LossReport report(PartitionResult result) {
    boolean accepted = result.error() == ErrorCode.NONE;
    return new LossReport(
        result.partition().partition(),
        accepted,
        accepted || result.error() == ErrorCode.ELECTION_NOT_NEEDED,
        result.reason());
  }

  private void require(ControllerCommand<?> command) {
    if (command instanceof ControllerCommand.CreateTopic create) {
      if (!access.mayCreate(create.name().value())) {
        throw access.refusal(CREATE, TOPIC, create.name().value());
      } else if (create.settings().containsKey(TopicSettings.OUTPUT_ENABLE.name())) {
        // A controller of an older release would only call the setting unknown.
        access.require(Feature.OUTPUTS, "create a topic for outputs");
      }
    } else if (command instanceof ControllerCommand.DeleteTopic delete) {
      access.require(DELETE, TOPIC, delete.name().value());
    } else if (command instanceof ControllerCommand.AlterTopic alter) {
      access.require(ALTER_CONFIGS, TOPIC, alter.name().value());
    } else if (command instanceof ControllerCommand.CreatePartitions create) {
      access.require(ALTER, TOPIC, create.name().value());
    } else if (command instanceof ControllerCommand.BeginSplit split) {
      access.require(ALTER, TOPIC, split.name().value());
    } else if (command instanceof ControllerCommand.AlterReplicationFactor alter) {
      access.require(ALTER, TOPIC, alter.name().value());
    } else if (command instanceof ControllerCommand.AlterGroup alter) {
      access.require(ALTER_CONFIGS, GROUP, alter.groupId());
    } else if (command instanceof ControllerCommand.AlterBrokerSettings) {
      access.require(ALTER_CONFIGS);
    } else if (!(command instanceof ControllerCommand.ReassignPartitions
        && access.createsPartitions())) {
      access.require(ALTER);
    }
  }

  private int partitionsChangedBy(ControllerCommand<?> command) {
    return switch (command) {
      case ControllerCommand.CreateTopic create ->
          control.image().topic(create.name()).isPresent()
              ? 0
              : create.partitions() == ControllerCommand.CreateTopic.DEFAULT
                  ? control.defaultPartitions()
                  : create.partitions();
      case ControllerCommand.DeleteTopic delete -> partitionsOf(delete.name());
      case ControllerCommand.CreatePartitions create ->
          create.totalPartitions() - partitionsOf(create.name());
      case ControllerCommand.BeginSplit split when !split.validateOnly() -> split.parents();
      default -> 0;
    };
  }

  private int partitionsOf(TopicName topic) {
    return control.image().topic(topic).map(known -> known.partitions().size()).orElse(0);
  }

  /**
   * Allocates a producer id for a client that may write to some topic; fails with
   * CLUSTER_AUTHORIZATION_FAILED for others.
   */
  public Future<Long> allocateProducerId() {
    return access.mayWriteAny()
        ? control.metadata().allocateProducerId()
        : Future.failedFuture(
            access.refusal(IDEMPOTENT_WRITE, CLUSTER, ResourcePattern.CLUSTER_NAME));
  }
}
