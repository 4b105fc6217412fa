package io.millrace.endpoint.admin;

import io.millrace.bus.client.Retry;
import io.millrace.bus.report.Reports;
import io.millrace.bus.report.TopicClientsReport;
import io.millrace.diagnosis.SplitRisk;
import io.millrace.diagnosis.UnfencedWriters;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.NamedResources;
import io.millrace.endpoint.access.Needs;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.SplitReport;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.SplitObstacle;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The operation that splits a topic: it checks the topic's clients, begins the split, and waits for
 * its end.
 */
public final class SplitAdmin {
  public static final Needs NEEDS =
      Needs.to(Operation.ALTER, ResourceType.TOPIC).and(Operation.DESCRIBE, ResourceType.GROUP);

  private static final long POLL_MS = 20;
  private static final long EXAMINE_AGAIN_MS = 200;
  private static final int MAX_NAMED = 50;

  private static final List<String> NEVER_SEEN =
      List.of(
          "producers that have not written in the last %s minutes, or since their node started"
              .formatted(UnfencedWriters.REMEMBERED_MINUTES),
          "Java producers that name partitions, and forwarders that read and write on different connections",
          "applications that keep state for each partition, or join topics by partition: a key that moves leaves its state behind",
          "Kafka consumers that are stopped or have no group, and readers of chosen partitions that are not connected now",
          "consumers of earlier releases");

  private final AdminServices services;
  private final NodeSettings settings;
  private final ClientAccess access;

  public SplitAdmin(AdminServices services, NodeSettings settings, ClientAccess access) {
    this.services = services;
    this.settings = settings;
    this.access = access;
  }

  /**
   * Splits a topic, or joins the split from this count if that has begun. Unless it is a dry run,
   * the future completes once this node knows the new partitions.
   *
   * @param parents the partition count before the split
   * @param timeoutMs the longest wait, within the node's limit for a request
   */
  public Future<SplitReport> split(
      String name, int parents, boolean dryRun, boolean force, int timeoutMs) {
    TopicImage topic = access.requireTopic(Operation.ALTER, name);
    long waitMs = Math.min(timeoutMs, services.requestTimeoutMs().getAsLong());
    long deadlineNanos = services.inMs(waitMs);
    Future<TopicImage> planned = begin(topic, parents, true);
    return planned
        .compose(valid -> examine(topic, waitMs / 3))
        .compose(
            clients -> {
              boolean hasBegun = latest(topic).splits().outdating(parents).isPresent();
              if (!hasBegun) {
                check(topic, clients, dryRun || force);
              }
              Future<TopicImage> begun =
                  hasBegun || dryRun ? planned : begin(topic, parents, false);
              return (dryRun
                      ? planned
                      : begun.compose(done -> awaitEnd(topic, parents, deadlineNanos)))
                  .map(result -> report(result, parents, clients));
            });
  }

  private Future<Reports<TopicClientsReport>> examine(TopicImage topic, long waitMs) {
    return TopicClientsReport.askUntilComplete(
        services.clients().reports(),
        topic.id(),
        new Retry(EXAMINE_AGAIN_MS, services.time()::monotonicNanos, services::later),
        services.inMs(waitMs));
  }

  private Future<TopicImage> begin(TopicImage topic, int parents, boolean validateOnly) {
    return access
        .controller()
        .execute(new ControllerCommand.BeginSplit(topic.name(), parents, validateOnly))
        .map(ControllerResult.TopicChanged::topic)
        .recover(cause -> Future.failedFuture(withAlternative(topic, cause)));
  }

  /** Adds the other way to the controller's refusal, since only this node knows who is asking. */
  private Throwable withAlternative(TopicImage topic, Throwable cause) {
    SplitObstacle obstacle = SplitObstacle.of(topic, settings.ofTopic(topic)).orElse(null);
    return obstacle == null || StreamException.of(cause).code() != ErrorCode.POLICY_VIOLATION
        ? cause
        : new StreamException(
            ErrorCode.POLICY_VIOLATION,
            obstacle.refusal(topic) + ". " + alternatives(topic).around(obstacle));
  }

  private SplitAlternatives alternatives(TopicImage topic) {
    return new SplitAlternatives(
        topic,
        settings.ofTopic(topic),
        !access
            .allowed(List.of(Operation.DESCRIBE_CONFIGS), ResourceType.TOPIC, topic.name().value())
            .isEmpty());
  }

  private TopicImage latest(TopicImage topic) {
    return Optional.ofNullable(access.topic(Operation.ALTER, topic.id()))
        .orElseThrow(
            () ->
                new StreamException(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "topic '%s' was deleted, or you may no longer alter it"
                        .formatted(topic.name())));
  }

  private void check(
      TopicImage topic, Reports<TopicClientsReport> clients, boolean acceptsUnordered) {
    Optional<String> queue =
        clients.byNode().values().stream()
            .flatMap(node -> node.orderedQueues().stream())
            .findFirst();
    if (queue.isPresent()) {
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION,
          "topic '%s' cannot be split: the ordered queue %s could run two jobs of a key at once. %s"
              .formatted(
                  topic.name(), groupName(queue.get()), alternatives(topic).aroundOrderedQueue()));
    }
    List<String> unordered = unordered(clients);
    if (!acceptsUnordered && !unordered.isEmpty()) {
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION,
          "topic '%s' was not split, since these clients cannot take part: %s. %s"
              .formatted(
                  topic.name(), String.join("; ", unordered), alternatives(topic).byForce()));
    }
  }

  /** A node that is up and was not examined counts too, since it may have such clients. */
  private List<String> unordered(Reports<TopicClientsReport> clients) {
    Set<String> worst = new LinkedHashSet<>();
    Set<String> all = new LinkedHashSet<>();
    String unknown = "any clients and ordered queues of node %s, which could not be examined";
    clients.missing().stream()
        .filter(node -> !isDown(node))
        .forEach(node -> all.add(unknown.formatted(node.value())));
    clients
        .byNode()
        .forEach(
            (node, report) -> {
              if (!report.isComplete()) {
                all.add(unknown.formatted(node.value()));
              }
              for (String group : report.kafkaGroups()) {
                SplitRisk risk = report.riskOf(group);
                (risk == SplitRisk.KAFKA_STREAMS ? worst : all)
                    .add(risk.describe(groupName(group)));
              }
              all.addAll(report.writers());
            });
    return limited(Stream.concat(worst.stream(), all.stream()).toList());
  }

  private static List<String> limited(List<String> all) {
    return all.size() <= MAX_NAMED
        ? all
        : Stream.concat(
                all.stream().limit(MAX_NAMED),
                Stream.of("%s more".formatted(all.size() - MAX_NAMED)))
            .toList();
  }

  private List<String> notChecked(TopicImage topic, Reports<TopicClientsReport> clients) {
    List<String> all = new ArrayList<>(NEVER_SEEN);
    clients.missing().stream()
        .filter(this::isDown)
        .forEach(node -> all.add("the clients of node %s, which is down".formatted(node.value())));
    Set<String> warnings = new LinkedHashSet<>();
    if (topic.settings().get(TopicSettings.MESSAGE_ID_WINDOW_MS) > 0) {
      warnings.add(
          "writers with message ids: a write from before the split that is retried after it can be"
              + " stored again, or fail with MESSAGE_ID_REUSED");
    }
    clients.byNode().values().forEach(report -> warnings.addAll(report.details().warnings()));
    limited(List.copyOf(warnings)).forEach(each -> all.add(SplitReport.WARNING + each));
    return all;
  }

  private boolean isDown(NodeId node) {
    return services.image().broker(node).filter(BrokerImage::fenced).isPresent();
  }

  private String groupName(String group) {
    return NamedResources.isVisible(ResourceType.GROUP, group, access)
        ? "'" + group + "'"
        : "(which you may not describe)";
  }

  private Future<TopicImage> awaitEnd(TopicImage topic, int parents, long deadlineNanos) {
    StreamException unfinished =
        new StreamException(
            ErrorCode.REQUEST_TIMED_OUT,
            "the split of '%s' has begun and continues; writers with keys wait for it. 'millrace why' names the partition that delays it"
                .formatted(topic.name()));
    return new Retry(POLL_MS, services.time()::monotonicNanos, services::later)
        .until(
            deadlineNanos,
            ErrorCode.REQUEST_TIMED_OUT::equals,
            () -> {
              TopicImage now = latest(topic);
              return now.splits().isStale(parents)
                  ? Future.succeededFuture(now)
                  : Future.failedFuture(unfinished);
            });
  }

  private SplitReport report(TopicImage topic, int parents, Reports<TopicClientsReport> clients) {
    return new SplitReport(
        latest(topic).splits().isStale(parents),
        IntStream.range(parents, 2 * parents)
            .mapToObj(
                child ->
                    topic.hasPartition(child)
                        ? topic.partitions().get(child).leader().map(NodeId::value).orElse(-1)
                        : -1)
            .toList(),
        unordered(clients),
        notChecked(topic, clients));
  }
}
