package io.millrace.cli.cluster;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.Subcommand;
import io.millrace.cli.topic.TopicAcceptLossCommand;
import io.millrace.client.Admin;
import io.millrace.client.ClusterDetails;
import io.millrace.client.ClusterDetails.NodeDetails;
import io.millrace.model.ErrorCode;
import io.millrace.model.LossReport;
import io.millrace.model.StreamException;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code cluster accept-loss} command: {@code topic accept-loss} for all that wait for a node.
 */
@Command(
    name = "accept-loss",
    description = {
      "Accept the loss of a node's data in all topics (unclean leader election).",
      "Each partition that is waiting for the node elects the running replica with the longest"
          + " log. Records that exist only on that node are lost, so try --dry-run first."
    },
    sortOptions = false)
final class ClusterAcceptLossCommand extends Subcommand implements Callable<Integer> {
  private static final int REQUESTS_IN_FLIGHT = 16;

  @Mixin private ClientOptions client;

  @Parameters(paramLabel = "NODE", arity = "1..*", description = "The ids of the lost nodes.")
  private Set<Integer> lost = new LinkedHashSet<>();

  @Option(names = "--dry-run", description = "Show what would be lost, without making changes.")
  private boolean dryRun;

  @Override
  public Integer call() throws InterruptedException {
    try (AdminSession session = AdminSession.waitingUpTo(Duration.ofMinutes(1), client)) {
      Admin admin = session.admin();
      ClusterDetails cluster = AdminSession.await(admin.describeCluster());
      Set<Integer> down = requireDown(cluster);
      LossPlan plan = LossPlan.of(AdminSession.await(admin.listTopics()), lost, down);
      long served = 0;
      for (int from = 0; from < plan.requests().size(); from += REQUESTS_IN_FLIGHT) {
        int to = Math.min(plan.requests().size(), from + REQUESTS_IN_FLIGHT);
        served += send(admin, plan.requests().subList(from, to));
      }
      plan.skipped().forEach(this::print);
      print("partitions that %s a leader: %s".formatted(dryRun ? "would get" : "got", served));
      // The cluster's count includes the topics that this user cannot see.
      if (served < cluster.offlinePartitions()) {
        throw new StreamException(
            ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE,
            "partitions that stay without a leader: %s; see 'millrace why'"
                .formatted(cluster.offlinePartitions() - served));
      }
    }
    return ExitCode.OK;
  }

  /** Checks that the named nodes are down, and returns all that are. */
  private Set<Integer> requireDown(ClusterDetails cluster) {
    if (cluster.controller() < 0) {
      throw new StreamException(
          ErrorCode.LEADER_NOT_AVAILABLE, "the cluster has no controller; see 'millrace why'");
    }
    Set<Integer> down =
        cluster.nodes().stream()
            .filter(NodeDetails::fenced)
            .map(NodeDetails::nodeId)
            .collect(Collectors.toCollection(TreeSet::new));
    if (!down.containsAll(lost)) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "only nodes that are down can be given up; you named %s, and down are %s"
              .formatted(lost, down));
    }
    return down;
  }

  /** Prints every reply, even if another request fails; returns the number of served partitions. */
  private long send(Admin admin, List<LossPlan.Request> requests) throws InterruptedException {
    List<Future<List<LossReport>>> replies =
        requests.stream()
            .map(each -> admin.cluster().acceptLoss(each.topic(), each.partitions(), dryRun))
            .toList();
    long served = 0;
    StreamException failure = null;
    for (int i = 0; i < requests.size(); i++) {
      try {
        for (LossReport report : AdminSession.await(replies.get(i))) {
          print(TopicAcceptLossCommand.describe(requests.get(i).topic().value(), report, dryRun));
          served += report.served() ? 1 : 0;
        }
      } catch (StreamException e) {
        failure = e;
      }
    }
    if (failure != null) {
      throw new StreamException(
          failure.code(),
          failure.getMessage() + "; the command can be repeated for the remaining partitions",
          failure);
    }
    return served;
  }
}
