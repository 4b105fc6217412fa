package io.millrace.endpoint.session.handler;

import io.millrace.bus.client.NodeReportClient.NodeReports;
import io.millrace.diagnosis.LapsedLease;
import io.millrace.diagnosis.Omissions;
import io.millrace.diagnosis.Problem;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.diagnosis.Resource;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.NamedResources;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.model.NodeId;
import io.millrace.model.access.Operation;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.message.DescribeProblems;
import io.millrace.protocol.stream.message.ProblemDescription;
import io.millrace.protocol.stream.message.ProblemEvidence;
import io.millrace.protocol.stream.message.ProblemsDescribed;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Describes what is wrong in the cluster, from the reports that its nodes make on themselves. A
 * node without a lease says that first, and every answer says what was not examined.
 */
final class DescribeProblemsHandler implements MessageHandler<DescribeProblems> {
  private static final int MAX_PROBLEMS = 50;

  private record Found(Kind kind, ProblemDescription description) {
    static Found of(Problem problem) {
      return new Found(
          problem.kind(),
          new ProblemDescription(
              problem.id(),
              problem.kind().level(),
              problem.sinceMs(),
              problem.subjects().get(0),
              problem.text(),
              problem.cause(),
              problem.evidence().stream()
                  .map(each -> new ProblemEvidence(each.name(), each.value()))
                  .toList(),
              problem.todo(),
              problem.command()));
    }

    boolean isOmission() {
      return kind == Kind.NODE_UNKNOWN || kind == Kind.NOT_EXAMINED;
    }
  }

  @Override
  public void handle(
      StreamSession session, DescribeProblems message, ByteBuf frame, ClientAccess access) {
    SessionLoop loop = session.loop();
    // An id is the subject of its problem behind a prefix.
    String about = message.getAbout().strip().replaceFirst("^[a-z-]+:", "");
    Request request = Request.begin(session, message, frame.readableBytes());
    // Without a lease it is not known what exists, and no coordinator would answer.
    Future<?> exists =
        loop.services().lease().lapsedMs() > 0
            ? Future.succeededFuture()
            : new ProblemSubject(about).require(loop, access);
    request.answer(
        exists.compose(known -> loop.services().reports().ask("problems", about)),
        reports -> reply(message.getRequestId(), about, reports, loop, access));
  }

  private static ProblemsDescribed reply(
      long requestId, String about, NodeReports reports, SessionLoop loop, ClientAccess access) {
    Optional<Found> lapse = lapse(reports, loop, access);
    List<Found> problems = reported(reports, access);
    if (lapse.isPresent()) {
      String self = lapse.get().description().getSubject();
      problems.removeIf(
          found -> found.kind() == Kind.NO_LEASE && found.description().getSubject().equals(self));
      problems.add(lapse.get());
    } else {
      problems.addAll(silentNodes(about, reports, loop));
    }
    problems.sort(
        Comparator.comparing(Found::kind).thenComparing(found -> found.description().getSinceMs()));
    boolean isCut =
        problems.size() > MAX_PROBLEMS
            || reports.byNode().values().stream()
                .anyMatch(report -> report.getBoolean("truncated", false));
    String sentence =
        lapse
            .map(found -> found.description().getText() + " All else is old or unknown.")
            .orElseGet(
                () ->
                    sentence(problems, access)
                        + (isCut ? " There are more problems than are shown." : ""));
    return new ProblemsDescribed(
        requestId,
        sentence,
        about.isEmpty()
            ? problems.stream().limit(MAX_PROBLEMS).map(Found::description).toList()
            : List.of(answer(about, problems)),
        reports.missing().stream().map(NodeId::value).toList());
  }

  private static Optional<Found> lapse(NodeReports reports, SessionLoop loop, ClientAccess access) {
    long lapsedMs = loop.services().lease().lapsedMs();
    if (lapsedMs == 0) {
      return Optional.empty();
    }
    long nowMs = loop.time().wallClockMs();
    LapsedLease lapse =
        new LapsedLease(
            new NodeId(loop.services().nodeId().getAsInt()),
            nowMs - lapsedMs,
            loop.image().voters(),
            reports.byNode().keySet());
    boolean namesNodes =
        NamedResources.isVisible(Resource.CLUSTER.type(), Resource.CLUSTER.name(), access);
    return Optional.of(Found.of(lapse.problem(namesNodes, nowMs)));
  }

  /** The nodes that should have answered; one that is fenced is reported as away. */
  private static List<Found> silentNodes(String about, NodeReports reports, SessionLoop loop) {
    return reports.missing().stream()
        .filter(node -> loop.image().broker(node).filter(BrokerImage::fenced).isEmpty())
        .map(node -> Omissions.unknownNode(node, about, "It did not answer within a second."))
        .map(problem -> Found.of(problem.since(loop.time().wallClockMs())))
        .toList();
  }

  /** The problems that the client may know, each once. */
  private static List<Found> reported(NodeReports reports, ClientAccess access) {
    Map<String, JsonObject> byId = new LinkedHashMap<>();
    for (JsonObject report : reports.byNode().values()) {
      for (Object each : report.getJsonArray("problems")) {
        JsonObject problem = (JsonObject) each;
        if (NamedResources.areVisible(problem.getJsonArray("resources"), access)) {
          byId.merge(
              problem.getString("id"),
              problem,
              (one, other) -> one.getLong("sinceMs") <= other.getLong("sinceMs") ? one : other);
        }
      }
    }
    List<Found> problems = new ArrayList<>();
    byId.values().forEach(problem -> problems.add(new Found(kind(problem), description(problem))));
    return problems;
  }

  /** The one answer about a subject: its worst problem, with what qualifies it. */
  private static ProblemDescription answer(String about, List<Found> problems) {
    Found first = problems.stream().min(Comparator.comparing(Found::isOmission)).orElse(null);
    if (first == null) {
      return nothing(about);
    }
    boolean isOld = first.kind() == Kind.NO_CONTROLLER;
    String others =
        problems.stream()
            .filter(other -> !other.equals(first) && other.isOmission() != isOld)
            .limit(3)
            .map(other -> other.description().getText())
            .collect(Collectors.joining(" "));
    List<ProblemEvidence> evidence = new ArrayList<>(first.description().getEvidence());
    if (!others.isEmpty()) {
      evidence.add(new ProblemEvidence(isOld ? "last known" : "not examined", others));
    }
    ProblemDescription told = first.description();
    return new ProblemDescription(
        told.getId(),
        told.getLevel(),
        told.getSinceMs(),
        told.getSubject(),
        told.getText(),
        told.getCause(),
        evidence,
        told.getTodo(),
        told.getCommand());
  }

  /** A node of a later release may know more kinds. */
  private static Kind kind(JsonObject problem) {
    for (Kind kind : Kind.values()) {
      if (kind.name().equals(problem.getString("kind"))) {
        return kind;
      }
    }
    return Kind.CLIENT_REFUSED;
  }

  private static ProblemDescription description(JsonObject problem) {
    List<ProblemEvidence> evidence = new ArrayList<>();
    for (Object each : problem.getJsonArray("evidence")) {
      JsonArray pair = (JsonArray) each;
      evidence.add(new ProblemEvidence(pair.getString(0), pair.getString(1)));
    }
    return new ProblemDescription(
        problem.getString("id"),
        kind(problem).level(),
        problem.getLong("sinceMs"),
        problem.getString("subject"),
        problem.getString("text"),
        problem.getString("cause"),
        evidence,
        problem.getString("todo"),
        problem.getString("command"));
  }

  private static ProblemDescription nothing(String about) {
    String text =
        about.startsWith("client ")
            ? "Nothing is known of a " + about + " that was refused or slowed down lately."
            : "Nothing is known to be wrong with " + about + ".";
    return new ProblemDescription("", "none", 0L, about, text, text, List.of(), "", "");
  }

  private static String sentence(List<Found> problems, ClientAccess access) {
    Collection<TopicImage> topics = access.topics(Operation.DESCRIBE);
    Map<Kind, Integer> counts = new TreeMap<>();
    problems.forEach(problem -> counts.merge(problem.kind(), 1, Integer::sum));
    int leaderless = 0;
    for (TopicImage topic : topics) {
      for (PartitionImage partition : topic.partitions()) {
        leaderless += partition.leader().isEmpty() ? 1 : 0;
      }
    }
    int unserved = Math.max(leaderless, counts.getOrDefault(Kind.NO_LEADER, 0));
    counts.remove(Kind.NO_LEADER);
    String first =
        unserved > 0
            ? capital(Kind.NO_LEADER.phrase(unserved))
            : topics.isEmpty()
                ? "Ready, there is no topic to show yet"
                : counts.containsKey(Kind.NODE_UNKNOWN) || counts.containsKey(Kind.NO_LEASE)
                    ? "Every partition has a leader"
                    : "Every partition is served";
    List<String> others = new ArrayList<>();
    counts.forEach((kind, count) -> others.add(kind.phrase(count)));
    return first + (others.isEmpty() ? "." : ". " + capital(String.join(", ", others)) + ".");
  }

  private static String capital(String phrase) {
    return Character.toUpperCase(phrase.charAt(0)) + phrase.substring(1);
  }
}
