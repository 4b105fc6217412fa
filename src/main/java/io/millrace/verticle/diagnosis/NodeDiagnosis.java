package io.millrace.verticle.diagnosis;

import io.millrace.bus.report.EventReport;
import io.millrace.bus.report.GroupReport;
import io.millrace.bus.report.HistoryReport;
import io.millrace.bus.report.ProblemReport;
import io.millrace.bus.report.ReaderReport;
import io.millrace.bus.report.TopicClientsReport;
import io.millrace.diagnosis.DefaultRetentionNotes;
import io.millrace.diagnosis.DiskStatus;
import io.millrace.diagnosis.GroupRules;
import io.millrace.diagnosis.GroupStatus;
import io.millrace.diagnosis.History;
import io.millrace.diagnosis.History.Series;
import io.millrace.diagnosis.Omissions;
import io.millrace.diagnosis.OpenTransaction;
import io.millrace.diagnosis.Problem;
import io.millrace.diagnosis.ProblemLog;
import io.millrace.diagnosis.ProblemSource;
import io.millrace.diagnosis.QuotaRule;
import io.millrace.diagnosis.ReplicationRules;
import io.millrace.diagnosis.TrafficHistory;
import io.millrace.diagnosis.TrafficHistory.Counts;
import io.millrace.diagnosis.TransactionRules;
import io.millrace.model.Lease;
import io.millrace.model.Metrics;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.verticle.NodeReportVerticle.Source;
import io.millrace.verticle.diagnosis.GroupExaminer.Examined;
import io.vertx.core.Future;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The maker of this node's reports on problems, events, groups, history and readers.
 *
 * <p>Every minute it looks at everything once, so that it knows since when something is wrong.
 *
 * <p>Threading: the event loop that made it.
 */
public final class NodeDiagnosis {
  private static final Logger LOG = LoggerFactory.getLogger(NodeDiagnosis.class);
  private static final int MAX_PROBLEMS = 50;
  private static final String GROUP = "group ";

  /** Less than endpoints wait for a report. */
  private static final long EXAMINATION_NANOS = TimeUnit.MILLISECONDS.toNanos(800);

  /** Lags that take longer are unknown, so that the metrics never show much older ones. */
  private static final long LAGS_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final int GROUP_SECONDS = 60;

  private final DiagnosisEnvironment node;
  private final NodeSettings settings;
  private final long delayMs;
  private final GroupExaminer groups;
  private final ReaderFinder readers;
  private final TransactionExaminer transactions;
  private final HangingTransactionFinder hanging;
  private final MirroredTransactionFinder mirrored;
  private final GroupRules groupRules;
  private final TransactionRules transactionRules;
  private final ProblemLog known;
  private final SplitExaminer splits;
  private final TrafficHistory traffic = new TrafficHistory();
  private final History groupLags = new History(GROUP_SECONDS);
  private @Nullable Future<Findings> examination;

  /**
   * The result of an examination.
   *
   * @param omissions the parts that were not examined, each with the cause
   */
  private record Findings(
      List<GroupStatus> groups, List<Problem> problems, Map<String, String> omissions) {}

  /** Makes the reports, and samples the node from now on until the verticle of its loop stops. */
  public NodeDiagnosis(DiagnosisEnvironment node) {
    this.node = node;
    this.delayMs = node.settings().get(ServerSettings.PROBLEM_DELAY_MS);
    this.settings = node.nodeSettings();
    this.groups = new GroupExaminer(node);
    this.readers = new ReaderFinder(node);
    this.groupRules = new GroupRules(delayMs);
    this.transactionRules = new TransactionRules(delayMs);
    this.transactions = new TransactionExaminer(node, transactionRules);
    this.hanging =
        new HangingTransactionFinder(
            node.self(), node.clients().partitions(), node.clients().transactions()::listAll);
    this.mirrored = new MirroredTransactionFinder(node, transactionRules);
    this.known = new ProblemLog(delayMs);
    this.splits =
        new SplitExaminer(
            command -> node.clients().metadata().execute(command), node.clients().reports());
    node.clients().metadata().onImage(node.events()::onImage);
    sampleTraffic();
    node.vertx()
        .setPeriodic(
            TimeUnit.SECONDS.toMillis(TrafficHistory.SAMPLE_SECONDS), tick -> sampleTraffic());
    node.vertx().setPeriodic(TimeUnit.SECONDS.toMillis(GROUP_SECONDS), tick -> problems(""));
  }

  /**
   * Adds the metrics of the disk and of the groups that this node coordinates while it has a lease.
   */
  public void measure(Metrics metrics, Lease lease) {
    metrics.gauges(
        "millrace.disk.free.bytes",
        "Available space on the file system of the data directory.",
        () -> ofDisk(File::getUsableSpace));
    metrics.gauges(
        "millrace.disk.total.bytes",
        "Size of the file system of the data directory.",
        () -> ofDisk(File::getTotalSpace));
    int maxLags = node.settings().get(ServerSettings.METRICS_MAX_GROUP_LAGS);
    if (maxLags > 0) {
      findLagsLater(
          new GroupLagMeters(
              metrics, maxLags, group -> lease.lapsedMs() == 0 && groups.isHere(group)));
    }
  }

  /** A file system that cannot be asked has the size 0. */
  private List<Metrics.Sample> ofDisk(ToLongFunction<File> bytes) {
    File data = node.data().toFile();
    return data.getTotalSpace() == 0
        ? List.of()
        : List.of(Metrics.Sample.of((double) bytes.applyAsLong(data)));
  }

  private void findLagsLater(GroupLagMeters meters) {
    node.vertx()
        .setTimer(
            node.settings().get(ServerSettings.METRICS_GROUP_INTERVAL_MS),
            due ->
                groups
                    .findLags(node.time().monotonicNanos() + LAGS_NANOS)
                    .onSuccess(meters::show)
                    .onFailure(
                        cause -> {
                          LOG.debug("cannot list the groups for their metrics", cause);
                          meters.showNothing();
                        })
                    .onComplete(done -> findLagsLater(meters)));
  }

  /** The reports by their names. */
  public Map<String, Source> reports() {
    return Map.of(
        ReaderReport.NAME,
        about -> readers.report(about).map(ReaderReport::toJson),
        ProblemReport.NAME,
        about -> problems(about).map(ProblemReport::toJson),
        EventReport.NAME,
        limit -> Future.succeededFuture(events(limit).toJson()),
        GroupReport.NAME,
        any -> groups().map(GroupReport::toJson),
        TopicClientsReport.NAME,
        id -> groups.clientsOf(TopicId.parse(id)).map(TopicClientsReport::toJson),
        HistoryReport.NAME,
        of -> Future.succeededFuture(history(of).toJson()));
  }

  private void sampleTraffic() {
    Map<String, Counts> counts = new HashMap<>();
    node.topics()
        .totals()
        .forEach(
            (topic, all) ->
                counts.put(
                    topic.value(),
                    new Counts(all.recordsIn(), all.recordsOut(), all.bytesIn(), all.bytesOut())));
    traffic.add(node.time().wallClockMs(), counts);

    splits.onBusy(traffic.busyTopics(), node.clients().image());
    node.refusals().unfencedWriters().expire(node.time().monotonicNanos());
  }

  private Future<ProblemReport> problems(String about) {
    ClusterImage image = node.clients().image();
    return (about.startsWith(GROUP) ? examineGroup(about.substring(GROUP.length())) : examine())
        .map(
            found -> {
              List<Problem> all = new ArrayList<>(found.problems());
              all.addAll(
                  node.refusals().problems(about, name -> image.access().user(name).isPresent()));
              all.addAll(node.refusals().expiredWrites().problems(image, settings));
              all.addAll(node.rebalances().problems(delayMs));
              all.addAll(splits.notes(image));
              long nowMs = node.time().wallClockMs();
              node.pauses().get().forEach(each -> all.add(QuotaRule.slowed(each, nowMs)));
              all.addAll(
                  new ReplicationRules(
                          image, node.clients().metadata().unserved(), settings, MAX_PROBLEMS + 1)
                      .examine(about));
              ProblemReport report =
                  ProblemReport.limited(known.lasting(all, about, nowMs), MAX_PROBLEMS);
              return omission(found, about)
                  .map(left -> report.with(left.since(nowMs)))
                  .orElse(report);
            });
  }

  /**
   * The problem that says what was left out; groups and transactions explain nothing about a node.
   */
  private Optional<Problem> omission(Findings found, String about) {
    Map<String, String> omissions = found.omissions();
    return omissions.isEmpty() || about.startsWith("node ")
        ? Optional.empty()
        : Optional.of(
            Omissions.notExamined(
                node.self(),
                about,
                String.join(" and ", omissions.keySet()),
                omissions.values().stream().distinct().collect(Collectors.joining(" "))));
  }

  /**
   * Looks at all groups, the transactions and the node; those who ask meanwhile share the result.
   */
  private Future<Findings> examine() {
    Future<Findings> running = examination;
    if (running != null) {
      return running;
    }
    long deadlineNanos = node.time().monotonicNanos() + EXAMINATION_NANOS;
    Future<Examined> statuses = withReaders(groups.examineAll(deadlineNanos));
    Future<List<OpenTransaction>> open = transactions.examine(deadlineNanos);
    Future<List<Problem>> endless = hanging.find(node.clients().image(), deadlineNanos);
    Future<List<Problem>> ofSources = mirrored.find(node.clients().image(), deadlineNanos);
    Future<List<Problem>> own = node.vertx().executeBlocking(this::problemsOfNode, false);
    Future<List<Problem>> stuck = stuckSplits(deadlineNanos);
    Future<Findings> result =
        Future.join(statuses, open, endless, ofSources, own, stuck)
            .transform(
                done -> {
                  examination = null;
                  long nowMs = node.time().wallClockMs();
                  Examined examined = statuses.result();
                  remember(examined.statuses(), nowMs);
                  List<Problem> problems = problemsOf(examined);
                  Map<String, String> omissions = new LinkedHashMap<>();
                  examined
                      .omission()
                      .ifPresent(cause -> omissions.put("some of its groups", cause));
                  if (open.succeeded()) {
                    open.result()
                        .forEach(
                            each -> transactionRules.examine(each, nowMs).ifPresent(problems::add));
                  } else {
                    omissions.put("its transactions", GroupExaminer.reason(open.cause()));
                  }
                  for (Future<List<Problem>> found : List.of(endless, ofSources)) {
                    if (found.succeeded()) {
                      problems.addAll(found.result());
                    } else {
                      omissions.put(
                          "the transactions in its partitions",
                          GroupExaminer.reason(found.cause()));
                    }
                  }
                  if (stuck.succeeded()) {
                    problems.addAll(stuck.result());
                  } else {
                    omissions.put("unfinished splits", GroupExaminer.reason(stuck.cause()));
                  }
                  problems.addAll(
                      own.succeeded() ? own.result() : List.of(unknownSelf(own.cause())));
                  return Future.succeededFuture(
                      new Findings(examined.statuses(), problems, omissions));
                });
    examination = result.isComplete() ? null : result;
    return result;
  }

  private Future<List<Problem>> stuckSplits(long deadlineNanos) {
    ClusterImage image = node.clients().image();
    return image.controller().equals(Optional.of(node.self()))
        ? SplitExaminer.stuck(
            image,
            asked -> node.clients().offsets(asked, deadlineNanos).map(reply -> reply.results()))
        : Future.succeededFuture(List.of());
  }

  /** Looks at one group alone, so that it is reached however many there are. */
  private Future<Findings> examineGroup(String groupId) {
    return withReaders(groups.examineOne(groupId, node.time().monotonicNanos() + EXAMINATION_NANOS))
        .map(
            examined ->
                new Findings(
                    examined.statuses(),
                    problemsOf(examined),
                    examined
                        .omission()
                        .map(cause -> Map.of("this group", cause))
                        .orElse(Map.of())));
  }

  private Future<Examined> withReaders(Future<Examined> examination) {
    long beganMs = node.time().wallClockMs();
    return examination
        .compose(
            examined ->
                readers
                    .addReaders(
                        examined.statuses(), group -> groupRules.isSuspicious(group, beganMs))
                    .map(statuses -> new Examined(statuses, examined.omission())))
        .otherwise(Examined::failed);
  }

  private List<Problem> problemsOf(Examined examined) {
    long nowMs = node.time().wallClockMs();
    List<Problem> problems = new ArrayList<>();
    for (GroupStatus group : examined.statuses()) {
      problems.addAll(groupRules.examine(group, nowMs));
      DefaultRetentionNotes.ofQueue(group, node.clients().image(), settings)
          .ifPresent(problems::add);
    }
    problems.replaceAll(node.certificates()::explain);
    return problems;
  }

  /** Asks the disk and the other sources; blocks. A source that fails hides none of the others. */
  private List<Problem> problemsOfNode() {
    List<ProblemSource> sources = new ArrayList<>(node.sources());
    sources.add(image -> disk().problems(node.self()));
    List<Problem> problems = new ArrayList<>();
    for (ProblemSource source : sources) {
      try {
        problems.addAll(source.problems(node.clients().image()));
      } catch (IOException | RuntimeException e) {
        problems.add(unknownSelf(e));
      }
    }
    return problems;
  }

  private Problem unknownSelf(Throwable cause) {
    LOG.warn("cannot examine this node: {}", cause.toString());
    return Omissions.unknownNode(node.self(), "", "Its self-check failed. Its log has the error.");
  }

  private Future<GroupReport> groups() {
    return examine()
        .map(
            found -> {
              long nowMs = node.time().wallClockMs();
              Map<String, GroupReport.Group> groups = new LinkedHashMap<>();
              found
                  .groups()
                  .forEach(
                      group -> groups.put(group.groupId(), GroupReport.Group.of(group, nowMs)));
              return new GroupReport(groups);
            });
  }

  private void remember(List<GroupStatus> statuses, long nowMs) {
    Map<Series, Double> behind = new HashMap<>();
    statuses.forEach(
        group ->
            behind.put(
                new Series("group:" + group.groupId(), "behind"), group.behindMs(nowMs) / 1_000.0));
    groupLags.add(nowMs, behind);
  }

  private DiskStatus disk() throws IOException {
    FileStore store = Files.getFileStore(node.data());
    Map<TopicName, Long> topicBytes = new HashMap<>();
    node.topics().totals().forEach((topic, totals) -> topicBytes.put(topic, totals.sizeBytes()));
    ClusterImage image = node.clients().image();
    Map<TopicPartition, String> offline = new HashMap<>();
    node.offline()
        .get()
        .forEach(
            (id, reason) ->
                image
                    .topic(id.topicId())
                    .ifPresent(
                        topic ->
                            offline.put(new TopicPartition(topic.name(), id.partition()), reason)));
    return new DiskStatus(
        node.data().toAbsolutePath().toString(),
        store.getTotalSpace(),
        store.getUsableSpace(),
        topicBytes,
        offline);
  }

  private EventReport events(String limit) {
    return new EventReport(node.events().newest(Integer.parseInt(limit)));
  }

  private HistoryReport history(String of) {
    return new HistoryReport(
        new LinkedHashMap<>(of.startsWith("group:") ? groupLags.of(of) : traffic.of(of)));
  }
}
