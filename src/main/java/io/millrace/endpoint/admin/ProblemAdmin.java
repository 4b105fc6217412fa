package io.millrace.endpoint.admin;

import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.CLUSTER;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;
import static io.millrace.model.access.ResourceType.TRANSACTIONAL_ID;

import io.millrace.bus.report.EventReport;
import io.millrace.bus.report.HistoryReport;
import io.millrace.bus.report.JournalReport;
import io.millrace.bus.report.ProblemReport;
import io.millrace.bus.report.ProblemReport.Entry;
import io.millrace.bus.report.RateReport;
import io.millrace.bus.report.Reports;
import io.millrace.bus.report.StartReport;
import io.millrace.diagnosis.BusyNodes;
import io.millrace.diagnosis.ClusterEvent;
import io.millrace.diagnosis.ClusterNotes;
import io.millrace.diagnosis.DefaultRetentionNotes;
import io.millrace.diagnosis.DifferingSettings;
import io.millrace.diagnosis.DiskBalanceNotes;
import io.millrace.diagnosis.GroupRules;
import io.millrace.diagnosis.LapsedLease;
import io.millrace.diagnosis.Omissions;
import io.millrace.diagnosis.PendingMoves;
import io.millrace.diagnosis.Problem;
import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.diagnosis.Resource;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.NamedResources;
import io.millrace.endpoint.access.Needs;
import io.millrace.model.ErrorCode;
import io.millrace.model.MovePlan;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.group.GroupType;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The questions about what is wrong in the cluster and what has changed, answered from the reports
 * that its nodes make on themselves. A node without a lease says that first, and every answer says
 * what was not examined.
 */
public final class ProblemAdmin {
  /** The rights of all these questions: an answer has only what the client may describe. */
  public static final Needs NEEDS =
      Needs.to(DESCRIBE, CLUSTER)
          .and(DESCRIBE, TOPIC)
          .and(DESCRIBE, GROUP)
          .and(DESCRIBE, TRANSACTIONAL_ID);

  /** Numbers name no topic, so the right to describe the cluster is enough for them. */
  private static final Needs TO_COUNT = Needs.to(DESCRIBE, TOPIC).or(DESCRIBE, CLUSTER);

  public static final int MAX_EVENTS = 1_000;
  private static final int MAX_PROBLEMS = 50;

  /**
   * The places in a full list that go to problems that reject clients, however severe others are.
   */
  private static final int RESERVED_FOR_REJECTIONS = 10;

  /** The kinds of problems during which requests of clients fail. */
  private static final Set<Kind> REJECTING =
      Set.of(
          Kind.NO_CONTROLLER,
          Kind.DECISION_FAILED,
          Kind.FAILOVER_UNFINISHED,
          Kind.NO_LEADER,
          Kind.SPLIT_WAITS,
          Kind.NO_LEASE,
          Kind.TOO_FEW_REPLICAS,
          Kind.CERTIFICATE_INVALID,
          Kind.KEY_INDEX_FULL,
          Kind.KEY_INDEX_INCOMPLETE,
          Kind.CLIENT_REFUSED,
          Kind.RECORDS_REFUSED);

  private final AdminServices services;
  private final ClientAccess access;

  public ProblemAdmin(AdminServices services, ClientAccess access) {
    this.services = services;
    this.access = access;
  }

  /**
   * The answer to a question about problems.
   *
   * @param sentence sums up the cluster
   * @param headline the same, beginning with the problems that reject clients
   * @param rejecting the ids of the problems that reject clients
   * @param findings the most severe first; exactly one if a subject was asked for
   * @param missing the nodes that did not answer
   */
  public record Diagnosis(
      String sentence,
      String headline,
      Set<String> rejecting,
      List<Finding> findings,
      List<NodeId> missing) {
    Diagnosis with(Finding answer) {
      return new Diagnosis(sentence, headline, rejecting, List.of(answer), missing);
    }
  }

  /**
   * A {@link Problem} as clients see it, or the statement that there is none.
   *
   * @param level {@code warn}, {@code note} or {@code none}
   */
  public record Finding(
      String id,
      String level,
      long sinceMs,
      String subject,
      String text,
      String cause,
      List<Evidence> evidence,
      String todo,
      String command) {
    static Finding of(Entry problem, List<Evidence> evidence) {
      return new Finding(
          problem.id(),
          problem.kind().level(),
          problem.sinceMs(),
          problem.subject(),
          problem.text(),
          problem.cause(),
          evidence,
          problem.todo(),
          problem.command());
    }
  }

  /** The rates that the nodes remember, and the events that concern them. */
  public record History(Reports<HistoryReport> rates, List<ClusterEvent> events) {}

  /**
   * Finds how rates, or the lag of a group, were in the last hour.
   *
   * @param of {@code records}, {@code bytes}, {@code topic:T} or {@code group:G}
   */
  public Future<History> history(String of) {
    String name = of.substring(of.indexOf(':') + 1);
    Predicate<ClusterEvent> concerns;
    if (of.startsWith("topic:")) {
      access.requireTopic(DESCRIBE, name);
      concerns = event -> event.resources().contains(Resource.topic(name));
    } else if (of.startsWith("group:")) {
      access.require(DESCRIBE, GROUP, name);
      concerns = event -> event.resources().contains(Resource.group(name));
    } else if (of.equals("records") || of.equals("bytes")) {
      access.require(DESCRIBE);
      concerns = event -> event.what().equals("node");
    } else {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "of is '" + of + "', expected records, bytes, topic:T or group:G");
    }
    Future<Reports<HistoryReport>> rates = HistoryReport.ask(services.clients().reports(), of);
    return events()
        .compose(
            events ->
                rates.map(all -> new History(all, events.stream().filter(concerns).toList())));
  }

  /** The changes that all nodes have seen, the newest first. */
  public Future<List<ClusterEvent>> events() {
    return EventReport.ask(services.clients().reports(), MAX_EVENTS)
        .map(
            all ->
                EventReport.merge(all).stream()
                    .filter(event -> NamedResources.areVisible(event.resources(), access))
                    .toList());
  }

  /**
   * Finds problems.
   *
   * @param subject such as {@code group G}, or the id of a problem; empty for everything
   */
  public Future<Diagnosis> problems(String subject) {
    // An id is the subject of its problem behind a prefix.
    String about = subject.strip().replaceFirst("^[a-z-]+:", "");
    if (about.startsWith("topic ") && services.lease().lapsedMs() == 0) {
      return aboutTopic(about.substring("topic ".length()).strip());
    }
    // Without a lease it is not known what exists, and no coordinator would answer.
    Future<?> exists =
        services.lease().lapsedMs() > 0
            ? Future.succeededFuture()
            : new ProblemSubject(about).require(services, access);
    return exists
        .compose(known -> examine(about))
        .compose(
            found ->
                about.startsWith("group ") && found.findings().get(0).level().equals("none")
                    ? withLag(about, found)
                    : Future.succeededFuture(found));
  }

  /** Tells a lag that is too young to be a problem, since whoever asks has noticed something. */
  private Future<Diagnosis> withLag(String about, Diagnosis healthy) {
    String group = about.substring("group ".length()).strip();
    GroupAdmin groups = new GroupAdmin(services, access);
    return groups
        .describe(group)
        .compose(
            known ->
                known.described().type() == GroupType.SHARE
                    ? Future.succeededFuture(Optional.<String>empty())
                    : groups
                        .progress(group)
                        .map(now -> GroupRules.youngLag(group, now.lag(), now.behindMs())))
        .map(
            lag ->
                lag.map(text -> new Finding("", "none", 0L, about, text, text, List.of(), "", ""))
                    .map(healthy::with)
                    .orElse(healthy));
  }

  private Future<Diagnosis> examine(String about) {
    Future<Reports<ProblemReport>> reports = ProblemReport.ask(services.clients().reports(), about);
    return notes(about).compose(notes -> reports.map(all -> diagnosis(about, all, notes)));
  }

  private Future<List<Entry>> notes(String about) {
    Future<List<Problem>> ofSettings = settingNotes(about);
    Future<List<Problem>> ofTraffic = trafficNotes(about);
    Future<Optional<MovePlan>> plan =
        about.isEmpty() || about.startsWith("node ") || PendingMoves.exist(services.image())
            ? new MaintenanceAdmin(services, access).planIfKnown(MovePlan.Action.CURRENT)
            : Future.succeededFuture(Optional.empty());
    Future<List<Problem>> ofDisks =
        plan.compose(
            known -> known.map(this::diskNotes).orElseGet(() -> Future.succeededFuture(List.of())));
    return MaintenanceAdmin.pending(services, () -> plan)
        .compose(moves -> Future.all(ofDisks, ofSettings, ofTraffic).map(moves))
        .map(
            moves ->
                Stream.concat(
                        Stream.of(
                                ofDisks.result(),
                                ofSettings.result(),
                                ofTraffic.result(),
                                DefaultRetentionNotes.ofTables(
                                    services.image(), services.settings()))
                            .flatMap(List::stream)
                            .filter(note -> about.isEmpty() || note.isAbout(about)),
                        ClusterNotes.about(about, services.image(), moves).stream())
                    .filter(note -> NamedResources.areVisible(note.resources(), access))
                    .map(note -> Entry.of(note.since(services.time().wallClockMs())))
                    .toList());
  }

  private Future<List<Problem>> settingNotes(String about) {
    if (services.image().brokers().size() < 2 || !(about.isEmpty() || about.startsWith("node "))) {
      return Future.succeededFuture(List.of());
    }
    return StartReport.ask(services.clients().reports())
        .map(
            starts -> {
              Map<NodeId, Map<String, String>> given = new LinkedHashMap<>();
              starts.byNode().forEach((node, start) -> given.put(node, start.given()));
              return DifferingSettings.of(services.image(), given);
            });
  }

  private Future<List<Problem>> trafficNotes(String about) {
    if (services.image().brokers().size() < 2 || !(about.isEmpty() || about.startsWith("node "))) {
      return Future.succeededFuture(List.of());
    }
    return RateReport.ofNodes(services.clients().reports())
        .map(
            rates -> {
              Map<NodeId, BusyNodes.Load> loads = new LinkedHashMap<>();
              rates
                  .byNode()
                  .forEach(
                      (node, report) ->
                          loads.put(node, new BusyNodes.Load(report.total(), report.partitions())));
              return BusyNodes.of(services.image(), loads);
            });
  }

  private Future<List<Problem>> diskNotes(MovePlan current) {
    return DiskBalanceNotes.isUneven(current)
        ? new MaintenanceAdmin(services, access)
            .planIfKnown(MovePlan.Action.REBALANCE)
            .map(rebalance -> DiskBalanceNotes.of(services.image(), current, rebalance))
        : Future.succeededFuture(DiskBalanceNotes.of(services.image(), current, Optional.empty()));
  }

  /** Adds the topic's removed records to its problems, and also knows a deleted topic. */
  private Future<Diagnosis> aboutTopic(String name) {
    access.require(DESCRIBE, TOPIC, name);
    String about = "topic " + new TopicName(name);
    Future<Reports<JournalReport>> journals = JournalReport.ask(services.clients().reports(), name);
    return examine(about).compose(found -> journals.map(all -> withRemovals(name, found, all)));
  }

  private Diagnosis withRemovals(String topic, Diagnosis found, Reports<JournalReport> journals) {
    TopicRemovals removals = new TopicRemovals(topic, journals, access);
    Finding answer;
    if (access.topic(DESCRIBE, topic) == null && removals.knowsFormerTopic()) {
      answer = removals.deleted(services.time().wallClockMs());
    } else {
      ProblemSubject.requireTopic(topic, access);
      answer = removals.addTo(found.findings().get(0));
    }
    return found.with(answer);
  }

  private Diagnosis diagnosis(String about, Reports<ProblemReport> reports, List<Entry> notes) {
    Optional<Entry> lapse = lapse(reports);
    List<Entry> problems = reported(reports);
    if (lapse.isPresent()) {
      String self = lapse.get().subject();
      problems.removeIf(found -> found.kind() == Kind.NO_LEASE && found.subject().equals(self));
      problems.add(lapse.get());
    } else {
      problems.addAll(silentNodes(about, reports));
      problems.addAll(notes);
    }
    problems.sort(Comparator.comparing(Entry::kind).thenComparingLong(Entry::sinceMs));
    Map<Kind, Integer> omitted = new TreeMap<>();
    reports
        .byNode()
        .values()
        .forEach(
            report ->
                report
                    .omitted()
                    .forEach((kind, count) -> omitted.merge(kind, count, Integer::sum)));
    // The nodes count all groups, also those that the client may not describe.
    boolean isUncounted =
        !omitted.isEmpty() && !NamedResources.areVisible(List.of(Resource.CLUSTER), access);
    Map<Kind, Integer> counted = isUncounted ? Map.of() : omitted;
    List<Entry> summed = GroupNotes.summed(problems, counted);
    boolean isCut =
        summed.size() > MAX_PROBLEMS
            || isUncounted
            || reports.byNode().values().stream().anyMatch(ProblemReport::truncated);
    Optional<String> stale =
        lapse.map(found -> found.text() + " Other information may be stale or missing.");
    String more = isCut ? " There are more problems than are shown." : "";
    return new Diagnosis(
        stale.orElseGet(() -> sentence(problems, counted, kind -> false) + more),
        stale.orElseGet(() -> sentence(problems, counted, REJECTING::contains) + more),
        problems.stream()
            .filter(each -> REJECTING.contains(each.kind()))
            .map(Entry::id)
            .collect(Collectors.toSet()),
        about.isEmpty()
            ? listed(summed).map(each -> Finding.of(each, each.evidence())).toList()
            : List.of(answer(about, problems)),
        reports.missing());
  }

  /** The sorted problems that fit into an answer. */
  private static Stream<Entry> listed(List<Entry> problems) {
    int first = MAX_PROBLEMS - RESERVED_FOR_REJECTIONS;
    return Stream.concat(
        problems.stream().limit(first),
        problems.stream()
            .skip(first)
            .sorted(Comparator.comparing(each -> !REJECTING.contains(each.kind())))
            .limit(RESERVED_FOR_REJECTIONS)
            .sorted(Comparator.comparing(Entry::kind)));
  }

  private Optional<Entry> lapse(Reports<ProblemReport> reports) {
    long lapsedMs = services.lease().lapsedMs();
    if (lapsedMs == 0) {
      return Optional.empty();
    }
    long nowMs = services.time().wallClockMs();
    LapsedLease lapse =
        new LapsedLease(
            new NodeId(services.nodeId().getAsInt()),
            nowMs - lapsedMs,
            services.image().voters(),
            reports.byNode().keySet());
    boolean namesNodes = NamedResources.areVisible(List.of(Resource.CLUSTER), access);
    return Optional.of(Entry.of(lapse.problem(namesNodes, nowMs)));
  }

  /** The nodes that should have answered; one that is fenced is reported as away. */
  private List<Entry> silentNodes(String about, Reports<ProblemReport> reports) {
    return reports.missing().stream()
        .filter(node -> services.image().broker(node).filter(BrokerImage::fenced).isEmpty())
        .map(node -> Omissions.unknownNode(node, about, "It did not respond within a second."))
        .map(problem -> Entry.of(problem.since(services.time().wallClockMs())))
        .toList();
  }

  /** The problems that the client may know, each once. */
  private List<Entry> reported(Reports<ProblemReport> reports) {
    Map<String, Entry> byId = new LinkedHashMap<>();
    for (ProblemReport report : reports.byNode().values()) {
      for (Entry problem : report.problems()) {
        if (NamedResources.areVisible(problem.resources(), access)) {
          byId.merge(
              problem.id(),
              problem,
              (one, other) -> one.sinceMs() <= other.sinceMs() ? one : other);
        }
      }
    }
    // A node with a hung disk sends no heartbeats, but it is not down.
    for (Entry problem : List.copyOf(byId.values())) {
      if (problem.kind() == Kind.DISK_HUNG) {
        byId.remove(Kind.NODE_AWAY.idPrefix() + problem.subject());
      }
    }
    return new ArrayList<>(byId.values());
  }

  /** The one answer about a subject: its worst problem, with what qualifies it. */
  private static Finding answer(String about, List<Entry> problems) {
    Entry first =
        problems.stream().min(Comparator.comparing(ProblemAdmin::isOmission)).orElse(null);
    if (first == null) {
      return nothing(about);
    }
    boolean isOld = first.kind() == Kind.NO_CONTROLLER;
    String others =
        problems.stream()
            .filter(other -> !other.equals(first) && isOmission(other) != isOld)
            .limit(3)
            .map(Entry::text)
            .collect(Collectors.joining(" "));
    List<Evidence> evidence = new ArrayList<>(first.evidence());
    if (first.kind() == Kind.TOO_FEW_REPLICAS) {
      problems.stream()
          .filter(other -> other.kind() == Kind.SLOW_NETWORK)
          .forEach(slow -> evidence.add(new Evidence("slow network", slow.text())));
    }
    if (!others.isEmpty()) {
      evidence.add(new Evidence(isOld ? "last known" : "not examined", others));
    }
    return Finding.of(first, evidence);
  }

  private static boolean isOmission(Entry problem) {
    return problem.kind() == Kind.NODE_UNKNOWN || problem.kind() == Kind.NOT_EXAMINED;
  }

  private static Finding nothing(String about) {
    String text =
        about.startsWith("client ")
            ? "There is no recent record of a " + about + " being rejected or throttled."
            : "Nothing is known to be wrong with " + about + ".";
    return new Finding("", "none", 0L, about, text, text, List.of(), "", "");
  }

  /**
   * @param leads chooses the kinds that come before the state of the partitions, unless one is
   *     offline
   */
  private String sentence(List<Entry> problems, Map<Kind, Integer> omitted, Predicate<Kind> leads) {
    Collection<TopicImage> topics = access.with(TO_COUNT, "DescribeProblems").topics(DESCRIBE);
    Map<Kind, Integer> counts = new TreeMap<>(omitted);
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
                : counts.containsKey(Kind.NODE_UNKNOWN)
                        || counts.containsKey(Kind.NO_LEASE)
                        || counts.containsKey(Kind.DISK_HUNG)
                        || counts.containsKey(Kind.DECISION_FAILED)
                        || counts.containsKey(Kind.FAILOVER_UNFINISHED)
                    ? "Every partition has a leader"
                    : "Every partition is served";
    List<String> leading = new ArrayList<>();
    List<String> others = new ArrayList<>();
    counts.forEach((kind, count) -> (leads.test(kind) ? leading : others).add(kind.phrase(count)));
    String lead = String.join(", ", leading);
    return Stream.of(
            unserved > 0 ? first : lead, unserved > 0 ? lead : first, String.join(", ", others))
        .filter(part -> !part.isEmpty())
        .map(part -> capital(part) + ".")
        .collect(Collectors.joining(" "));
  }

  private static String capital(String phrase) {
    return Character.toUpperCase(phrase.charAt(0)) + phrase.substring(1);
  }
}
