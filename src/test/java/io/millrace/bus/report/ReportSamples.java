package io.millrace.bus.report;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.bus.client.NodeReportClient.NodeReports;
import io.millrace.diagnosis.ClusterEvent;
import io.millrace.diagnosis.JournalEntry;
import io.millrace.diagnosis.Problem;
import io.millrace.diagnosis.Reader;
import io.millrace.diagnosis.RecordOffset;
import io.millrace.diagnosis.Resource;
import io.millrace.diagnosis.StoreStatus;
import io.millrace.model.ErasureReceipt;
import io.millrace.model.ErasureStatus;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.TrashListing;
import io.millrace.model.image.MovingReplicas;
import io.millrace.model.link.ComparisonRequest;
import io.millrace.model.link.LagCause;
import io.millrace.model.link.LinkComparison;
import io.millrace.model.link.LinkStatus;
import io.millrace.model.link.MirrorImage;
import io.millrace.model.link.MirrorState;
import io.millrace.model.link.MirrorStatus;
import io.millrace.model.restore.CopiedLog;
import io.millrace.model.restore.CopyOrder;
import io.millrace.model.restore.KeptLog;
import io.millrace.model.restore.KeptTopic;
import io.millrace.model.restore.OffsetSpan;
import io.millrace.model.status.StoreStall;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * A sample of each report and question that nodes exchange as JSON. Members of one type have
 * different values, so that two cannot change places unnoticed.
 *
 * <p>With a release's jar on the class path, {@link #main} prints that release's {@code
 * reports.txt}.
 */
final class ReportSamples {
  private static final NodeId NODE = new NodeId(1);
  private static final TopicName TOPIC = new TopicName("orders");
  private static final TopicId ID = new TopicId(1, -2);
  private static final PartitionId PARTITION = new PartitionId(ID, 0);
  private static final long TIME_MS = 1_700_000_000_123L;

  private final List<Sample<?>> samples = new ArrayList<>();

  /** A value with its way to JSON and back. The name begins with the one that nodes ask for. */
  record Sample<T>(String name, T value, Function<T, String> write, Function<String, T> read) {
    String json() {
      return write.apply(value);
    }

    @Override
    public String toString() {
      return name;
    }
  }

  private ReportSamples() {}

  public static void main(String[] arguments) {
    all().forEach(sample -> System.out.println(sample.name() + "\t" + sample.json()));
  }

  static List<Sample<?>> all() {
    ReportSamples all = new ReportSamples();
    all.addDiagnosis();
    all.addLoads();
    all.addNode();
    all.addRemovals();
    all.addLinks();
    all.addComparisons();
    all.addRestores();
    return all.samples;
  }

  private void addDiagnosis() {
    List<Resource> resources = List.of(Resource.group("a g"), Resource.topic("orders"));
    TopicPartition partition = new TopicPartition(TOPIC, 3);
    List<Problem.Evidence> evidence =
        List.of(
            new Problem.Evidence("lag", "5"),
            new Problem.Evidence("first", "6", Optional.of(new RecordOffset(partition, TIME_MS))));
    report(
        ProblemReport.NAME,
        new ProblemReport(
            List.of(
                new ProblemReport.Entry(
                    "i",
                    Problem.Kind.NO_MEMBERS,
                    7,
                    "s",
                    "\"é\"\n",
                    "c",
                    evidence,
                    "d",
                    "",
                    resources)),
            true),
        ProblemReport::toJson,
        node -> ProblemReport.ask(node, ""));
    report(
        EventReport.NAME,
        new EventReport(List.of(new ClusterEvent(TIME_MS, "topic", "created", resources))),
        EventReport::toJson,
        node -> EventReport.ask(node, 5));
    report(
        HistoryReport.NAME,
        new HistoryReport(Map.of("read", new TreeMap<>(Map.of(90L, 1.5, 120L, 2e10)))),
        HistoryReport::toJson,
        node -> HistoryReport.ask(node, "bytes"));
    report(
        ReaderReport.NAME,
        new ReaderReport(List.of(new ReaderReport.Entry(1, new Reader("c", "::1", 4, 5, "q")))),
        ReaderReport::toJson,
        node -> ReaderReport.ask(node, List.of()));
    question(ReaderReport.NAME, List.of(partition), ReaderReport::ask, ReaderReport::asked);
    Map<String, GroupReport.TopicLag> lags =
        Map.of("a", new GroupReport.TopicLag(5, 7, 3), "b", new GroupReport.TopicLag(0, 0, 0));
    report(
        GroupReport.NAME,
        new GroupReport(Map.of("g", new GroupReport.Group(2, new TreeMap<>(lags)))),
        GroupReport::toJson,
        GroupReport::ask);
  }

  private void addLoads() {
    Traffic traffic = new Traffic(8, 1, 2.5, 3, 4, 9, 10);
    report(
        TopicReport.NAME,
        new TopicReport(new TreeMap<>(Map.of("idle", Traffic.NONE, "orders", traffic))),
        TopicReport::toJson,
        node -> TopicReport.ask(node, ""));
    report(
        LoadReport.NAME,
        new LoadReport(traffic, TIME_MS, 0.5, 7, 6, 11, 12, MemoryUse.UNKNOWN),
        LoadReport::toJson,
        LoadReport::ask);
    report(
        LoadReport.NAME + " idle",
        new LoadReport(Traffic.NONE, 0, 0, 0, 0, -1, -1, MemoryUse.UNKNOWN),
        LoadReport::toJson,
        LoadReport::ask);
    reply(
        MoveReport.NAME,
        new MovingReplicas.Replica(1, 2, 3),
        replica -> new MoveReport(Map.of(PARTITION.toString(), replica)).toJson(),
        json -> MoveReport.ask(sending(json)).await().on(NODE, PARTITION).orElseThrow());
    StoreStatus.Upload upload =
        new StoreStatus.Upload(new TopicPartition(TOPIC, 0), 1, 2, 3, "", StoreStall.values()[0]);
    report(
        StoreReport.NAME,
        StoreReport.of(
            new StoreStatus(
                List.of(upload),
                List.of(),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                OptionalLong.of(4))),
        StoreReport::toJson,
        StoreReport::ask);
    reply(
        StoreReport.NAME + " backup",
        TIME_MS,
        ms -> new StoreReport(Map.of("backupMs", ms)).toJson(),
        json -> StoreReport.newestBackupMs(sending(json)).await());
  }

  private void addNode() {
    report(
        ReadinessReport.NAME,
        new ReadinessReport(true),
        ReadinessReport::toJson,
        ReadinessReport::ask);
    report(
        StartReport.NAME,
        new StartReport(Map.of("node.id", "1"), Map.of("node.id", "flag"), "INFO", List.of("io")),
        StartReport::toJson,
        StartReport::ask);
    ConnectionReport.Connection connection =
        new ConnectionReport.Connection(
            1,
            "u",
            "s",
            "c",
            "::1",
            TIME_MS,
            List.of(new ConnectionReport.Subscription("orders", -1)));
    report(
        ConnectionReport.NAME + " " + ConnectionReport.DISCONNECTED,
        new ConnectionReport(2, List.of(connection)),
        ConnectionReport::toJson,
        node -> ConnectionReport.ask(node, ConnectionReport.NAME, ""));
    text(
        ConnectionReport.OF_ISSUER + " " + ConnectionReport.DISCONNECTED_BY_ISSUER,
        Map.entry("i", "t"),
        about -> ConnectionReport.about(about.getKey(), about.getValue()),
        about -> ConnectionReport.forIssuer(about, Map::entry));
  }

  private void addRemovals() {
    report(UndoReport.NAME, new UndoReport("full"), UndoReport::toJson, UndoReport::ask);
    ErasureReport.Question erasure =
        new ErasureReport.Question(TOPIC, ID, List.of(new ErasureReceipt.Marker(1, 2)), true);
    question(ErasureReport.NAME, erasure, ErasureReport::ask, ErasureReport.Question::parse);
    report(
        ErasureReport.NAME,
        new ErasureReport(
            List.of(new ErasureReport.Replica(1, "o", "s")),
            List.of(new ErasureStatus.Copy("k", "d", TIME_MS))),
        ErasureReport::toJson,
        node -> ErasureReport.ask(node, erasure));
    TrashReport.Question trash = new TrashReport.Question("orders", 5, true);
    question(TrashReport.NAME, trash, TrashReport::ask, TrashReport.Question::parse);
    report(
        TrashReport.NAME,
        new TrashListing(
            List.of(new TrashListing.Entry(1, "t", "i", 2, "r", true, 3, 4, 5, 6, TIME_MS, "p")),
            7,
            List.of(new TrashListing.SetAside(8, "t", "p")),
            List.of()),
        listing -> new JsonObject(listing.toJson()),
        node -> TrashReport.ask(node, trash));
    JournalEntry.Event removed =
        new JournalEntry.Event(JournalEntry.Kind.REMOVED, "t", "i", "r", "f", "c");
    JournalEntry.Event order = new JournalEntry.Event(JournalEntry.Kind.ORDER, "t", "", "", "", "");
    report(
        JournalReport.NAME,
        new JournalReport(
            List.of(
                new JournalEntry(1, TIME_MS, removed, 2, 3, 4),
                new JournalEntry(5, 5, order, -1, 0, 0)),
            List.of("i")),
        JournalReport::toJson,
        node -> JournalReport.ask(node, "t"));
  }

  private void addLinks() {
    MirrorStatus mirror =
        new MirrorStatus(
            MirrorState.FAILING_OVER,
            new MirrorImage.PartitionEnd(1, 2, 3),
            true,
            false,
            4,
            5,
            LagCause.RATE_LIMIT,
            "r",
            List.of(new MirrorImage.Gap(6, 7, 8, 9)));
    LinkStatus link = new LinkStatus(TIME_MS, "p", 2, Map.of("orders", "n"), "w", List.of("s"));
    reply(
        LinkReport.NAME,
        new LinkReport(Map.of("east", link), Map.of(PARTITION, mirror)),
        LinkReport::toJson,
        LinkReport::of);
  }

  private void addComparisons() {
    ComparisonReport.Subject subject =
        new ComparisonReport.Subject(
            "east", new ComparisonRequest("i", List.of("t"), List.of("a"), true));
    question(
        ComparisonReport.NAME, subject, ComparisonReport::ask, ComparisonReport.Subject::decode);
    reply(
        ComparisonReport.NAME,
        new LinkComparison(
            "i",
            true,
            1,
            2,
            List.of(
                new LinkComparison.Count(
                    LinkComparison.Kind.TOPIC, LinkComparison.Verdict.LEFT_OUT, 3)),
            List.of(
                new LinkComparison.Finding(
                    LinkComparison.Kind.GROUP, "n", LinkComparison.Verdict.BEHIND, "d", "a")),
            List.of("c")),
        made -> ComparisonReport.of(Future.succeededFuture(made)).await(),
        json -> ComparisonReport.ask(sending(json), subject).await());
    reply(
        ComparisonReport.NAME + " failure",
        Map.entry(ErrorCode.INVALID_REQUEST, "r"),
        error ->
            ComparisonReport.of(
                    Future.failedFuture(new StreamException(error.getKey(), error.getValue())))
                .await(),
        json -> {
          StreamException error =
              (StreamException) ComparisonReport.ask(sending(json), subject).cause();
          return Map.entry(error.code(), error.getMessage());
        });
  }

  private void addRestores() {
    OffsetSpan span = new OffsetSpan(10, 20);
    // These bytes differ between the variants of base64.
    List<ByteBuffer> markers = List.of(ByteBuffer.wrap(new byte[] {-5, -1, -2, 1}));
    text(
        RestoreSteps.PIN + " " + RestoreSteps.TIDY,
        new RestoreSteps.Subject(TOPIC, 1, TIME_MS),
        RestoreSteps.Subject::encode,
        RestoreSteps.Subject::decode);
    reply(
        RestoreSteps.SURVEY,
        List.of(
            new KeptTopic(
                ID,
                TIME_MS,
                Optional.of(new KeptTopic.Layout(2, 3, Map.of("retention.ms", "1"))),
                List.of(new KeptLog(1, 4, 5, 6, true, List.of(span), 7))),
            new KeptTopic(ID, 0, Optional.empty(), List.of())),
        RestoreSteps::ofTopics,
        RestoreSteps::topics);
    text(
        RestoreSteps.MARKERS + " question",
        new RestoreSteps.MarkersFrom(new PartitionId(ID, 1), 2),
        RestoreSteps.MarkersFrom::encode,
        RestoreSteps.MarkersFrom::decode);
    reply(
        RestoreSteps.MARKERS,
        Map.entry(markers, 3L),
        page -> RestoreSteps.ofMarkers(page.getKey(), page.getValue()),
        json -> Map.entry(RestoreSteps.markers(json), RestoreSteps.nextOffset(json)));
    text(
        RestoreSteps.COPY,
        new CopyOrder(
            ID, new TopicId(3, 4), TOPIC, List.of(new CopyOrder.Part(1, span, 2, markers))),
        RestoreSteps::ofOrder,
        RestoreSteps::order);
    reply(
        RestoreSteps.STATUS,
        List.of(
            new CopiedLog(1, 2, 3, Optional.of(span)), new CopiedLog(4, 5, 0, Optional.empty())),
        RestoreSteps::ofCopies,
        RestoreSteps::copies);
    reply(
        RestoreSteps.PLACE,
        "p",
        why -> JsonObject.of(RestoreSteps.PENDING, why),
        json -> json.getString(RestoreSteps.PENDING));
    reply(
        RestoreSteps.CANCEL,
        "e",
        why -> JsonObject.of(RestoreSteps.ERROR, why),
        json -> json.getString(RestoreSteps.ERROR));
  }

  private <T> void report(
      String name,
      T value,
      Function<T, JsonObject> write,
      Function<NodeReportClient, Future<Reports<T>>> ask) {
    reply(name, value, write, json -> ask.apply(sending(json)).await().byNode().get(NODE));
  }

  private <T> void reply(
      String name, T value, Function<T, JsonObject> write, Function<JsonObject, T> read) {
    text(name, value, write.andThen(JsonObject::encode), json -> read.apply(new JsonObject(json)));
  }

  private <T> void question(
      String name, T value, BiConsumer<NodeReportClient, T> ask, Function<String, T> read) {
    Function<T, String> write =
        question -> {
          StringBuilder sent = new StringBuilder();
          ask.accept(
              (report, about) -> {
                sent.append(about);
                return Future.succeededFuture(new NodeReports(Map.of(), List.of()));
              },
              question);
          return sent.toString();
        };
    text(name + " question", value, write, read);
  }

  private <T> void text(String name, T value, Function<T, String> write, Function<String, T> read) {
    samples.add(new Sample<>(name, value, write, read));
  }

  private static NodeReportClient sending(JsonObject json) {
    return (name, about) -> Future.succeededFuture(new NodeReports(Map.of(NODE, json), List.of()));
  }
}
