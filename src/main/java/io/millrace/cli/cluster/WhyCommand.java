package io.millrace.cli.cluster;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.Escapes;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.OutputOption;
import io.millrace.cli.common.Subcommand;
import io.millrace.client.ClusterProblems;
import io.millrace.client.ClusterProblems.ProblemDetails;
import io.millrace.diagnosis.ProblemSections;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code why} command: says what is wrong, why, and what to do. */
@Command(
    name = "why",
    description = {
      "Diagnose the cluster: list its problems, their causes and how to fix them.",
      "To diagnose one resource, name it: group G, topic T, partition T 3, node 2, client C."
    },
    sortOptions = false)
public final class WhyCommand extends Subcommand implements Callable<Integer> {
  @Mixin private ClientOptions client;
  @Mixin private OutputOption output;

  @Parameters(
      arity = "0..*",
      paramLabel = "SUBJECT",
      description = "The resource to diagnose. Default: the whole cluster.")
  private List<String> subject = List.of();

  @Override
  public Integer call() throws InterruptedException {
    ClusterProblems found =
        AdminSession.ask(client, admin -> admin.problems(String.join(" ", subject)));
    PrintWriter out = out();
    if (output.isJson()) {
      JsonArray problems = new JsonArray(found.problems().stream().map(WhyCommand::json).toList());
      out.println(
          subject.isEmpty()
              ? new JsonObject()
                  .put("sentence", found.sentence())
                  .put("problems", problems)
                  .put("missing", new JsonArray(found.missing()))
                  .encode()
              : problems.getJsonObject(0).encode());
      return ExitCode.OK;
    }
    if (subject.isEmpty()) {
      out.println(found.sentence());
    }
    for (ProblemDetails problem : found.problems()) {
      if (subject.isEmpty()) {
        out.println();
      }
      print(problem, out);
    }
    if (!found.missing().isEmpty()) {
      out.println();
      out.println("These nodes did not respond: " + found.missing());
    }
    return ExitCode.OK;
  }

  private void print(ProblemDetails problem, PrintWriter out) {
    out.println(Escapes.show(problem.text()));
    Map<String, String> evidence = new LinkedHashMap<>(problem.evidence());
    if (!problem.level().equals("none")) {
      out.println("Why: " + Escapes.show(problem.cause()));
      evidence.put("since", since(problem.sinceMs()));
    }
    int width = evidence.keySet().stream().mapToInt(String::length).max().orElse(0);
    evidence.forEach(
        (name, value) ->
            out.println(
                "  "
                    + Escapes.show(name)
                    + " ".repeat(width - name.length() + 2)
                    + Escapes.show(value)));
    ProblemSections.ofId(problem.id())
        .ifPresent(path -> out.println("Manual: " + path + " on any node's HTTP port"));
    if (!problem.todo().isEmpty()) {
      out.println("To do: " + Escapes.show(problem.todo()));
    }
    if (!problem.command().isEmpty()) {
      out.println("  " + Escapes.show(client.forCopying(problem.command())));
    }
  }

  private static String since(long ms) {
    return Instant.ofEpochMilli(ms)
        .atZone(ZoneId.systemDefault())
        .format(DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT));
  }

  private static JsonObject json(ProblemDetails problem) {
    JsonArray evidence = new JsonArray();
    problem.evidence().forEach((name, value) -> evidence.add(new JsonArray().add(name).add(value)));
    JsonObject json =
        new JsonObject()
            .put("id", problem.id())
            .put("level", problem.level())
            .put("sinceMs", problem.sinceMs())
            .put("subject", problem.subject())
            .put("text", problem.text())
            .put("cause", problem.cause())
            .put("evidence", evidence)
            .put("todo", problem.todo())
            .put("command", problem.command());
    ProblemSections.ofId(problem.id()).ifPresent(path -> json.put("manual", path));
    return json;
  }
}
