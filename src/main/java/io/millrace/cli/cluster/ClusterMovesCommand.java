package io.millrace.cli.cluster;

import static io.millrace.cli.cluster.MovePlanText.number;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.OutputOption;
import io.millrace.cli.common.Subcommand;
import io.millrace.cli.common.Table;
import io.millrace.model.ErrorCode;
import io.millrace.model.MovePlan;
import io.millrace.model.MoveProgress;
import io.millrace.model.StreamException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code cluster moves} command: shows the progress of drains and other moves of replicas. */
@Command(
    name = "moves",
    description =
        "Show the progress of drains and reassignments: remaining bytes, rate, time left, and what blocks"
            + " them.",
    sortOptions = false)
final class ClusterMovesCommand extends Subcommand implements Callable<Integer> {
  @Mixin private ClientOptions client;
  @Mixin private OutputOption output;

  @Override
  public Integer call() throws InterruptedException {
    MoveProgress all;
    Optional<MovePlan> plan;
    try (AdminSession session = new AdminSession(client)) {
      all = AdminSession.await(session.admin().cluster().moves());
      plan =
          MovePlanText.ifKnown(session.admin().cluster().currentPlan())
              .filter(known -> known.moves() + known.blocked() > 0);
    }
    if (output.isJson()) {
      JsonObject json =
          new JsonObject()
              .put("count", all.count())
              .put("bytesLeft", all.bytesLeft())
              .put("bytesPerSecond", all.bytesPerSecond())
              .put(
                  "moves",
                  new JsonArray(all.moves().stream().map(ClusterMovesCommand::json).toList()));
      plan.ifPresent(known -> json.put("plan", MovePlanText.json(known)));
      print(json.encode());
      return ExitCode.OK;
    }
    print(summary(all));
    if (!all.moves().isEmpty()) {
      table(all).lines().forEach(this::print);
    }
    // On standard error, because scripts read the summary and the table.
    plan.ifPresent(known -> MovePlanText.progress(known).forEach(err()::println));
    return ExitCode.OK;
  }

  /** The lines of {@code cluster status}; none if nothing moves, or the broker cannot tell. */
  static List<String> status(ClientOptions client) throws InterruptedException {
    try (AdminSession session = new AdminSession(client)) {
      MoveProgress all = AdminSession.await(session.admin().cluster().moves());
      return all.count() == 0
          ? List.of()
          : List.of(summary(all) + "; see 'millrace cluster moves'");
    } catch (StreamException e) {
      if (e.code() != ErrorCode.LEADER_NOT_AVAILABLE) {
        throw e;
      }
      return List.of();
    }
  }

  private static String summary(MoveProgress all) {
    boolean isKnown = all.moves().stream().allMatch(move -> move.bytesLeft() >= 0);
    return all.count() == 0
        ? "no partition moves"
        : "partitions to move: %s, bytes left: %s%s, bytes per second: %s"
            .formatted(
                all.count(),
                isKnown ? "" : "at least ",
                number(all.bytesLeft()),
                number(all.bytesPerSecond()));
  }

  private static Table table(MoveProgress all) {
    Table table =
        new Table(
            "TOPIC",
            "PARTITION",
            "ADDING",
            "REMOVING",
            "STATE",
            "BYTES LEFT",
            "BYTES/S",
            "WAITS FOR");
    for (MoveProgress.Move move : all.moves()) {
      table.row(
          move.topic(),
          move.partition(),
          move.adding(),
          move.removing(),
          move.state(),
          number(move.bytesLeft()),
          number(move.bytesPerSecond()),
          move.waitsFor());
    }
    return table;
  }

  private static JsonObject json(MoveProgress.Move move) {
    return new JsonObject()
        .put("topic", move.topic())
        .put("partition", move.partition())
        .put("adding", new JsonArray(move.adding()))
        .put("removing", new JsonArray(move.removing()))
        .put("state", move.state())
        .put("bytesLeft", move.bytesLeft())
        .put("bytesPerSecond", move.bytesPerSecond())
        .put("waitsFor", move.waitsFor());
  }
}
