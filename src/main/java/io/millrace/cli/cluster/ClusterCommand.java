package io.millrace.cli.cluster;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.CommandGroup;
import io.millrace.cli.common.Escapes;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.OutputOption;
import io.millrace.cli.common.Table;
import io.millrace.cli.common.TrafficColumns;
import io.millrace.cli.node.ClusterRecoverCommand;
import io.millrace.cli.restore.ClaimStoreCommand;
import io.millrace.cli.restore.ClusterBackupCommand;
import io.millrace.cli.restore.RestoreCommand;
import io.millrace.client.Admin;
import io.millrace.client.ClusterDetails;
import io.millrace.client.ClusterDetails.NodeDetails;
import io.millrace.model.PlannedTraffic;
import io.millrace.model.RemovalReport;
import io.millrace.model.access.Acl;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The {@code cluster} command, with a method for each of its subcommands. */
@Command(
    name = "cluster",
    description =
        "Set up a cluster, check its health, remove nodes, rebalance, back up and recover.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      ClusterCanStopCommand.class,
      ClusterMovesCommand.class,
      ClusterAcceptLossCommand.class,
      ClusterRecoverCommand.class,
      ClusterBackupCommand.class,
      RestoreCommand.OfCluster.class,
      ClaimStoreCommand.class
    },
    sortOptions = false)
public final class ClusterCommand extends CommandGroup {
  public ClusterCommand() {
    super(
        "setup, status, nodes, can-stop, drain, moves, forget, rebalance, accept-loss, recover, backup, restore, require-login or"
            + " renew-ticket-key");
  }

  @Command(
      name = "status",
      aliases = "info",
      description =
          "Show cluster health: controller, voters, offline and under-replicated partitions.",
      sortOptions = false)
  int status(
      @Mixin ClientOptions client,
      @Mixin OutputOption output,
      @Option(
              names = "--check",
              description = "Exit with code 5 unless all nodes, disks and replicas are healthy.")
          boolean check)
      throws InterruptedException {
    ClusterHealth health = ClusterHealth.ask(client, check);
    List<String> faults = health.faults();
    ConnectedClients clients = clients(client, health.cluster());
    if (output.isJson()) {
      JsonObject json = json(health.cluster());
      json.getJsonArray("nodes").forEach(node -> clients.addTo((JsonObject) node));
      health.warning().ifPresent(warning -> json.put("warning", warning));
      health.backupMs().ifPresent(ms -> json.put("backupMs", ms));
      json.put("upgradeVersion", health.upgradeVersion());
      if (!health.expiring().isEmpty()) {
        json.put("expiring", new JsonArray(health.expiring()));
      }
      print((check ? json.put("faults", new JsonArray(faults)) : json).encode());
    } else {
      health.warning().ifPresent(this::print);
      lines(health.cluster()).forEach(this::print);
      print("metadata version for upgrades: " + health.upgradeVersion());
      clients
          .summary(
              health.cluster().nodes().stream()
                  .filter(node -> !node.fenced())
                  .map(NodeDetails::nodeId)
                  .toList())
          .ifPresent(this::print);
      health.backupMs().ifPresent(ms -> print("last backup: " + ClusterBackupCommand.time(ms)));
      if (health.cluster().controller() >= 0 && health.cluster().nodes().size() > 1) {
        ClusterMovesCommand.status(client).forEach(this::print);
      }
      if (check) {
        health.expiring().forEach(text -> print("warning: " + Escapes.show(text)));
        print(faults.isEmpty() ? "all is well" : "not well; 'millrace why' has causes and advice:");
        faults.forEach(fault -> print("  " + Escapes.show(fault)));
      }
    }
    return check && !faults.isEmpty() ? ExitCode.UNHEALTHY : ExitCode.OK;
  }

  private static ConnectedClients clients(ClientOptions client, ClusterDetails cluster)
      throws InterruptedException {
    if (cluster.controller() < 0 || cluster.nodes().size() < 2) {
      return new ConnectedClients(List.of());
    }
    try (AdminSession session = new AdminSession(client)) {
      return ConnectedClients.ask(session.admin());
    }
  }

  @Command(name = "nodes", description = "List the nodes.", sortOptions = false)
  void nodes(@Mixin ClientOptions client, @Mixin OutputOption output) throws InterruptedException {
    ClusterHealth health = ClusterHealth.ask(client, false);
    health.warning().ifPresent(err()::println);
    ClusterDetails cluster = health.cluster();
    TrafficColumns traffic =
        new TrafficColumns(AdminSession.ask(client, admin -> admin.cluster().nodeTraffic()));
    if (output.isJson()) {
      print(traffic.addTo(json(cluster).getJsonArray("nodes"), "nodeId").encode());
    } else {
      table(cluster, traffic).lines().forEach(this::print);
    }
  }

  @Command(
      name = "drain",
      description = {
        "Move a node's replicas to other nodes, so that it can be decommissioned.",
        "'cluster moves' shows the progress."
      },
      sortOptions = false)
  void drain(
      @Mixin ClientOptions client,
      @Parameters(paramLabel = "NODE", description = "The node id.") int node,
      @Option(
              names = "--cancel",
              description = "Cancel the drain, so that the node can host replicas again.")
          boolean cancel,
      @Option(names = "--dry-run", description = "Show what would happen, without making changes.")
          boolean dryRun)
      throws InterruptedException {
    if (cancel && dryRun) {
      throw new ParameterException(
          spec.subcommands().get("drain"), "give --cancel or --dry-run, not both");
    }
    try (AdminSession session = new AdminSession(client)) {
      if (cancel) {
        AdminSession.await(session.admin().cancelDrain(node));
        print("node " + node + " may have replicas again");
      } else {
        print(
            "node " + node + (dryRun ? " would be" : " is being") + " drained",
            AdminSession.await(session.admin().cluster().drain(node, dryRun)));
        List<PlannedTraffic> traffic =
            dryRun
                ? MovePlanText.ifKnown(session.admin().cluster().planDrainTraffic(node))
                    .orElse(List.of())
                : List.of();
        MovePlanText.ifKnown(session.admin().cluster().planDrain(node))
            .map(plan -> dryRun ? MovePlanText.preview(plan, traffic) : MovePlanText.warnings(plan))
            .ifPresent(lines -> lines.forEach(this::print));
        ConnectedClients.ask(session.admin()).beforeStop(node).ifPresent(this::print);
      }
    }
  }

  @Command(
      name = "forget",
      description = {
        "Permanently remove a stopped node from the cluster.",
        "Its replicas and its voter role move to other nodes, as in a drain."
      },
      sortOptions = false)
  void forget(
      @Mixin ClientOptions client,
      @Parameters(paramLabel = "NODE", description = "The node id.") int node,
      @Option(names = "--dry-run", description = "Show what would happen, without making changes.")
          boolean dryRun)
      throws InterruptedException {
    print(
        "node " + node + (dryRun ? " would be" : " is") + " forgotten",
        AdminSession.ask(client, admin -> admin.cluster().forget(node, dryRun)));
  }

  @Command(
      name = "rebalance",
      description = "Balance disk use, traffic, replicas and leaders across the nodes.",
      sortOptions = false)
  void rebalance(
      @Mixin ClientOptions client,
      @Option(
              names = "--dry-run",
              description =
                  "Show each node's disk use and traffic before and after, without making changes.")
          boolean dryRun)
      throws InterruptedException {
    if (dryRun) {
      try (AdminSession session = new AdminSession(client)) {
        MovePlanText.preview(
                AdminSession.await(session.admin().cluster().planRebalance()),
                AdminSession.await(session.admin().cluster().planRebalanceTraffic()))
            .forEach(this::print);
      }
    } else {
      print("partitions that move: " + AdminSession.ask(client, Admin::rebalanceCluster));
    }
  }

  @Command(
      name = "require-login",
      description = {
        "Require authentication: nodes start only with security.mode=enforce.",
        "Run this once all nodes use that mode. It is stored as an ACL, which 'acl list' shows."
      },
      sortOptions = false)
  void requireLogin(
      @Mixin ClientOptions client,
      @Option(
              names = "--cancel",
              description = "Allow nodes to start with any security.mode again.")
          boolean cancel)
      throws InterruptedException {
    List<Acl> required = List.of(Acl.LOGIN_REQUIRED);
    AdminSession.ask(
        client, admin -> cancel ? admin.deleteAcls(required) : admin.addAcls(required));
    print(
        cancel
            ? "nodes start with any security.mode"
            : "nodes start only with security.mode=enforce; restart those that run with another");
  }

  @Command(
      name = "renew-ticket-key",
      description = {
        "Rotate the key that signs the tickets of web pages.",
        "Tickets signed with the previous key expire soon, which closes their connections."
      },
      sortOptions = false)
  void renewTicketKey(
      @Mixin ClientOptions client,
      @Option(
              names = "--old-tickets",
              paramLabel = "SECONDS",
              defaultValue = "3600",
              description =
                  "Grace period for old tickets, up to ${DEFAULT-VALUE}; 0 revokes them"
                      + " immediately.")
          int seconds)
      throws InterruptedException {
    AdminSession.ask(client, admin -> admin.renewTicketKey(seconds));
    print("renewed; old tickets " + (seconds == 0 ? "have ended" : "end within " + seconds + " s"));
  }

  private void print(String outcome, RemovalReport report) {
    print(outcome + ", replicas that it has: " + report.replicas());
    report.warnings().forEach(warning -> print("warning: " + warning));
  }

  /** A summary of the cluster, as lines of text. */
  static List<String> lines(ClusterDetails cluster) {
    List<Integer> fenced =
        cluster.nodes().stream().filter(NodeDetails::fenced).map(NodeDetails::nodeId).toList();
    List<String> lines = new ArrayList<>();
    lines.add("cluster " + cluster.clusterId() + ", metadata version " + cluster.metadataVersion());
    lines.add(
        "nodes: "
            + cluster.nodes().size()
            + (fenced.isEmpty()
                ? cluster.controller() < 0 ? ", state unknown" : ", all alive"
                : ", not heard of: " + fenced));
    lines.add(
        "controller: %s%s%s"
            .formatted(
                cluster.controller() < 0 ? "none" : "node " + cluster.controller(),
                cluster.voters().isEmpty() ? "" : ", voters " + cluster.voters(),
                cluster.learners().isEmpty() ? "" : ", learners " + cluster.learners()));
    lines.add(
        "topics: %s, partitions: %s, without a leader: %s, under-replicated: %s"
            .formatted(
                cluster.topics(),
                cluster.partitions(),
                cluster.offlinePartitions(),
                cluster.underReplicatedPartitions()));
    cluster.nodes().stream()
        .filter(node -> node.draining() && node.replicas() > 0)
        .forEach(
            node ->
                lines.add(
                    "node %s is being drained, replicas left: %s"
                        .formatted(node.nodeId(), node.replicas())));
    if (ClusterHealth.isPair(cluster)) {
      lines.add(
          "note: two nodes have one voter, so the cluster stops whenever node %s does; three nodes survive the failure of any one"
              .formatted(cluster.voters().get(0)));
    }
    return lines;
  }

  private static Table table(ClusterDetails cluster, TrafficColumns traffic) {
    Table table =
        new Table(
            "NODE",
            "STATE",
            "ROLE",
            "RACK",
            "LEADS",
            "REPLICAS",
            "OUT OF SYNC",
            "ADDRESSES",
            TrafficColumns.IN,
            TrafficColumns.OUT);
    for (NodeDetails node : cluster.nodes()) {
      table.row(
          node.nodeId(),
          cluster.controller() < 0 ? "unknown" : state(node),
          role(cluster, node.nodeId()),
          node.rack().isEmpty() ? "-" : node.rack(),
          node.leads(),
          node.replicas(),
          node.outOfSync(),
          node.endpoints().isEmpty() ? "-" : new TreeMap<>(node.endpoints()),
          traffic.in(node.nodeId()),
          traffic.out(node.nodeId()));
    }
    return table;
  }

  static String state(NodeDetails node) {
    if (node.fenced()) {
      return "fenced";
    }
    return node.draining() ? "draining" : "alive";
  }

  static String role(ClusterDetails cluster, int node) {
    if (cluster.controller() == node) {
      return "controller";
    } else if (cluster.voters().contains(node)) {
      return "voter";
    }
    return cluster.learners().contains(node) ? "learner" : "observer";
  }

  private static JsonObject json(ClusterDetails cluster) {
    JsonArray nodes = new JsonArray();
    for (NodeDetails node : cluster.nodes()) {
      nodes.add(
          new JsonObject()
              .put("nodeId", node.nodeId())
              .put("state", state(node))
              .put("role", role(cluster, node.nodeId()))
              .put("rack", node.rack())
              .put("endpoints", new JsonObject(new TreeMap<>(node.endpoints())))
              .put("leads", node.leads())
              .put("replicas", node.replicas())
              .put("outOfSync", node.outOfSync()));
    }
    return new JsonObject()
        .put("clusterId", cluster.clusterId())
        .put("controller", cluster.controller())
        .put("metadataVersion", cluster.metadataVersion())
        .put("voters", new JsonArray(cluster.voters()))
        .put("learners", new JsonArray(cluster.learners()))
        .put("topics", cluster.topics())
        .put("partitions", cluster.partitions())
        .put("offlinePartitions", cluster.offlinePartitions())
        .put("underReplicatedPartitions", cluster.underReplicatedPartitions())
        .put("nodes", nodes);
  }
}
