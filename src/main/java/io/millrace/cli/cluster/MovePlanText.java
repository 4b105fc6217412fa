package io.millrace.cli.cluster;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.Table;
import io.millrace.model.ErrorCode;
import io.millrace.model.MovePlan;
import io.millrace.model.PlannedTraffic;
import io.millrace.model.StreamException;
import io.millrace.model.config.ReplicationSettings;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** The output of commands that show a {@link MovePlan}. */
final class MovePlanText {
  /** The refusals of a single node, a cluster without a controller, and ACLs. */
  private static final Set<ErrorCode> NO_PLAN =
      Set.of(
          ErrorCode.POLICY_VIOLATION,
          ErrorCode.LEADER_NOT_AVAILABLE,
          ErrorCode.NOT_CONTROLLER,
          ErrorCode.REQUEST_TIMED_OUT,
          ErrorCode.CLUSTER_AUTHORIZATION_FAILED);

  private static final int FULL_PERCENT = 90;

  private MovePlanText() {}

  /** Waits for a plan that only adds to a command's output; empty if the cluster has none. */
  static <T> Optional<T> ifKnown(Future<T> plan) throws InterruptedException {
    try {
      return Optional.of(AdminSession.await(plan));
    } catch (StreamException e) {
      if (!NO_PLAN.contains(e.code())) {
        throw e;
      }
      return Optional.empty();
    }
  }

  static JsonObject json(MovePlan plan) {
    return new JsonObject(plan.fields(Long::valueOf));
  }

  /** The lines of a dry run. */
  static List<String> preview(MovePlan plan, List<PlannedTraffic> traffic) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "partitions that would move: %s, bytes to copy: %s"
            .formatted(plan.moves(), number(plan.bytesToCopy())));
    Table table =
        new Table(
            "NODE",
            "CAPACITY",
            "DISK NOW",
            "DISK AFTER",
            "REPLICAS NOW",
            "REPLICAS AFTER",
            "BYTES TO COPY",
            "TRAFFIC NOW",
            "TRAFFIC AFTER");
    for (MovePlan.Node node : plan.nodes()) {
      boolean isKnown = node.capacityBytes() > 0;
      Optional<PlannedTraffic> led =
          traffic.stream().filter(each -> each.nodeId() == node.nodeId()).findAny();
      table.row(
          node.nodeId(),
          isKnown ? number(node.capacityBytes()) : "-",
          isKnown ? node.percent(node.usedBytes()) + "%" : "-",
          isKnown ? node.percent(node.usedBytesAfter()) + "%" : "-",
          node.replicas(),
          node.replicasAfter(),
          number(node.bytesToCopy()),
          number(led.map(PlannedTraffic::bytesPerSecond).orElse(-1L)),
          number(led.map(PlannedTraffic::bytesPerSecondAfter).orElse(-1L)));
    }
    table.lines().forEach(lines::add);
    lines.addAll(time("time", plan));
    List<Integer> byCount =
        plan.nodes().stream()
            .filter(
                node ->
                    node.sharesVolume()
                        || (node.capacityBytes() == 0 && node.throttleBytesPerSecond() > 0))
            .map(MovePlan.Node::nodeId)
            .toList();
    if (!byCount.isEmpty()) {
      lines.add(
          "note: nodes "
              + byCount
              + " share a volume or report no size, so they are balanced by count");
    }
    List<Integer> full =
        plan.nodes().stream()
            .filter(
                node -> !node.sharesVolume() && node.percent(node.usedBytesAfter()) >= FULL_PERCENT)
            .map(MovePlan.Node::nodeId)
            .toList();
    if (!full.isEmpty() && plan.blocked() == 0) {
      lines.add(
          "note: nodes "
              + full
              + " would be nearly full, because other files cannot move, and racks and replica counts stay even; free or add disk space");
    }
    lines.addAll(warnings(plan));
    return lines;
  }

  /** The lines about the moves that remain; none if nothing does. */
  static List<String> progress(MovePlan plan) {
    List<String> lines = new ArrayList<>();
    if (plan.moves() > 0) {
      lines.add(
          "whole plan: partitions left: %s, bytes to copy: %s"
              .formatted(plan.moves(), number(plan.bytesToCopy())));
    }
    lines.addAll(time("time left", plan));
    plan.nodes().stream()
        .filter(node -> plan.moves() > 0 && node.throttleBytesPerSecond() == 0)
        .forEach(
            node ->
                lines.add(
                    "waiting for node "
                        + node.nodeId()
                        + ", which is down or has not reported its disk use"));
    lines.addAll(warnings(plan));
    return lines;
  }

  private static List<String> time(String label, MovePlan plan) {
    if (plan.secondsLeft() == 0) {
      return List.of();
    }
    Duration left = Duration.ofSeconds(plan.secondsLeft());
    String time =
        left.toHours() > 0
            ? left.toHours() + " h " + left.toMinutesPart() + " min"
            : left.toMinutes() > 1 ? left.toMinutes() + " min" : left.toSeconds() + " s";
    return List.of(
        label
            + (plan.isRateMeasured() ? ": about " : ": at least ")
            + time
            + plan.throttledNode()
                .map(
                    node ->
                        ", %s the throttle of node %s (%s=%s)"
                            .formatted(
                                plan.isRateMeasured() ? "limited by" : "at",
                                node.nodeId(),
                                ReplicationSettings.REPLICATION_THROTTLE_BYTES_PER_SEC.name(),
                                node.throttleBytesPerSecond()))
                .orElse(""));
  }

  static List<String> warnings(MovePlan plan) {
    return plan.nodes().stream()
        .filter(node -> node.missingBytes() > 0)
        .map(
            node ->
                "warning: not all replicas fit; node %s needs %s more bytes of disk space"
                    .formatted(node.nodeId(), number(node.missingBytes())))
        .toList();
  }

  static String number(long bytes) {
    return bytes < 0 ? "-" : String.format(Locale.ROOT, "%,d", bytes);
  }
}
