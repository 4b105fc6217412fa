package io.millrace.verticle.restore;

import io.millrace.bus.report.RestoreSteps;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.RestoreRequest;
import io.millrace.model.RestoreSource;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicRestoreReport;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerCommand.AdoptedLog;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits;
import io.millrace.model.restore.CopiedLog;
import io.millrace.model.restore.CopyOrder;
import io.millrace.model.restore.KeptTopic;
import io.millrace.model.restore.KeptTopic.Layout;
import io.millrace.model.restore.OffsetSpan;
import io.millrace.verticle.restore.PartitionChoice.Offer;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * The restore of a topic from the trash. The chosen nodes copy their records under a new topic id,
 * and when all copies are durable, one decision of the controller creates the topic. An attempt
 * that ends earlier leaves no topic, and the next one begins anew under another id.
 *
 * <p>Threading: the restore's thread.
 */
final class TrashRestore {
  /** More epochs than clients can have seen under the name after its last record. */
  private static final int EPOCH_STEP = 65_536;

  /** The limit of copies, of which each avoids the damage that the earlier ones have found. */
  private static final int MAX_ATTEMPTS = 4;

  private final BlockingCalls calls;
  private final NodeCalls nodes;
  private final RestoreRequest request;
  private final RandomGenerator random;
  private final List<NodeId> down = new ArrayList<>();

  /** A partition that a node has copied. */
  record Copy(PartitionChoice choice, Offer offer, CopiedLog log) {}

  TrashRestore(
      BlockingCalls calls, NodeCalls nodes, RestoreRequest request, RandomGenerator random) {
    this.calls = calls;
    this.nodes = nodes;
    this.request = request;
    this.random = random;
  }

  /** Asks all running nodes what they have; see {@link TrashPlan#of}. */
  List<TrashPlan> survey() {
    ClusterImage image = calls.image();
    Map<NodeId, List<KeptTopic>> surveys = new HashMap<>();
    for (BrokerImage broker : image.brokers()) {
      if (broker.fenced()) {
        down.add(broker.id());
      } else {
        JsonObject reply = nodes.ask(broker.id(), RestoreSteps.SURVEY, subject(request.topic()));
        surveys.put(broker.id(), RestoreSteps.topics(reply));
      }
    }
    return TrashPlan.of(surveys, image, request.beforeMs());
  }

  private String subject(TopicName topic) {
    return new RestoreSteps.Subject(topic, calls.image().version(), request.beforeMs().orElse(0))
        .encode();
  }

  /** The sentence for a survey that has found nothing. */
  String nothingFound() {
    return "the trash has no records of topic '%s'%s%s"
        .formatted(
            request.topic(),
            request.beforeMs().isPresent() ? " that were deleted since that time" : "",
            down.isEmpty() ? "" : ", but these nodes are down: " + TrashWarnings.some(down));
  }

  /** Refuses a repetition of a restore that had created its topic, and finishes its last step. */
  void refuseIfDone() {
    Optional<TopicId> id = calls.image().topic(request.name()).map(TopicImage::id);
    if (id.isPresent() && id.get().equals(idWith(id.get().mostSignificantBits()))) {
      tidy();
      throw new StreamException(
          ErrorCode.TOPIC_ALREADY_EXISTS,
          "topic '%s' exists: an earlier restore of '%s' has created it; to restore once more, choose another name with --as"
              .formatted(request.name(), request.topic()));
    }
  }

  /** An id whose second half follows from the first and the source's name, to be recognised. */
  private TopicId idWith(long firstHalf) {
    byte[] seed = (firstHalf + " " + request.topic()).getBytes(StandardCharsets.UTF_8);
    return new TopicId(firstHalf, UUID.nameUUIDFromBytes(seed).getLeastSignificantBits());
  }

  /** Restores the first of these topics. */
  TopicRestoreReport run(List<TrashPlan> plans) {
    TrashPlan plan = plans.get(0);
    if (!plan.isDeleted() && plan.isCompacted()) {
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION,
          "topic '%s' is or was compacted, so its old records could bring deleted keys back; export them from the trash instead"
              .formatted(request.topic()));
    }
    Layout layout = plan.restoredLayout();
    // A refusal should come before the copies, which may take long.
    calls.execute(
        new ControllerCommand.CreateTopic(
            request.name(), layout.partitions(), 1, layout.settings(), true));
    pin();
    for (int attempt = 1; ; attempt++) {
      TopicId id = idWith(random.nextLong() >>> 1); // Its text then never begins with a dash.
      Set<NodeId> copying = new LinkedHashSet<>();
      try {
        List<Copy> copies = copy(plan, id, copying);
        if (attempt == MAX_ATTEMPTS || copies.stream().allMatch(TrashRestore::isBest)) {
          nodes.await(copying, RestoreSteps.PLACE, id.toString());
          create(id, layout, plan.splits().orElse(TopicSplits.NONE), copies);
          return report(plans, copies);
        }
      } finally {
        nodes.tell(copying, RestoreSteps.CANCEL, id.toString());
        tidy();
      }
    }
  }

  private static boolean isBest(Copy copy) {
    return copy.choice().best().map(copy.offer()::equals).orElse(true);
  }

  /** Copies the best offers, and adds their nodes to {@code copying}. */
  private List<Copy> copy(TrashPlan plan, TopicId id, Set<NodeId> copying) {
    Map<NodeId, List<CopyOrder.Part>> orders = new HashMap<>();
    LaterErasures erasures = new LaterErasures(nodes, plan.source());
    for (PartitionChoice choice : plan.partitions()) {
      Offer best = choice.best().orElse(null);
      if (best != null) {
        List<ByteBuffer> markers = erasures.behind(choice, best);
        orders
            .computeIfAbsent(best.node(), first -> new ArrayList<>())
            .add(new CopyOrder.Part(choice.partition(), best.span(), best.lastEpoch(), markers));
      }
    }
    orders.forEach(
        (node, parts) -> {
          copying.add(node);
          CopyOrder order = new CopyOrder(plan.source(), id, request.name(), parts);
          nodes.ask(node, RestoreSteps.COPY, RestoreSteps.ofOrder(order));
        });
    Map<Integer, CopiedLog> logs =
        nodes.await(copying, RestoreSteps.STATUS, id.toString()).stream()
            .flatMap(reply -> RestoreSteps.copies(reply).stream())
            .collect(Collectors.toMap(CopiedLog::partition, log -> log));
    List<Copy> copies = new ArrayList<>();
    for (PartitionChoice choice : plan.partitions()) {
      CopiedLog log = logs.get(choice.partition());
      if (log != null) {
        Offer offer = choice.best().orElseThrow();
        long end = log.damaged().map(OffsetSpan::start).orElse(offer.span().end());
        OffsetSpan copied = new OffsetSpan(offer.span().start(), end);
        copies.add(new Copy(choice, new Offer(offer.node(), offer.lastEpoch(), copied), log));
        log.damaged().ifPresent(damaged -> choice.onDamage(offer.node(), damaged));
      }
    }
    return copies;
  }

  /** Creates the topic, and sees that its leaders serve what was copied. */
  private void create(TopicId id, Layout layout, TopicSplits splits, List<Copy> copies) {
    List<AdoptedLog> logs = new ArrayList<>();
    for (Copy copy : copies) {
      int epoch = Math.addExact(copy.log().lastEpoch(), EPOCH_STEP);
      logs.add(new AdoptedLog(copy.log().partition(), copy.offer().node(), epoch));
    }
    calls.execute(
        new ControllerCommand.AdoptTopic(
            id,
            request.name(),
            layout.partitions(),
            layout.replicationFactor(),
            layout.settings(),
            logs));
    Map<Integer, Long> ends = new HashMap<>();
    copies.forEach(copy -> ends.put(copy.log().partition(), copy.offer().span().end()));
    for (TopicSplits.Split split : splits.all()) {
      if (split.isFinished()) {
        calls.execute(
            new ControllerCommand.RestoreSplit(
                id, split.boundariesWithin(parent -> ends.getOrDefault(parent, 0L))));
      }
    }
    List<OffsetResult> served =
        nodes.offsets(logs.stream().map(log -> new PartitionId(id, log.partition())).toList());
    for (int i = 0; i < copies.size(); i++) {
      OffsetSpan span = copies.get(i).offer().span();
      if (served.get(i).logStartOffset() > span.start() || served.get(i).offset() < span.end()) {
        throw new StreamException(
            ErrorCode.STORAGE_ERROR,
            "partition %s of '%s' does not serve all offsets from %s; restore under another name"
                .formatted(logs.get(i).partition(), request.name(), span));
      }
    }
  }

  /** Pins the trash of all running nodes, since any of them may get a replica of the new topic. */
  void pin() {
    running().forEach(node -> nodes.ask(node, RestoreSteps.PIN, subject(request.topic())));
  }

  private List<NodeId> running() {
    return calls.image().brokers().stream()
        .filter(each -> !each.fenced())
        .map(BrokerImage::id)
        .toList();
  }

  private void tidy() {
    nodes.tell(running(), RestoreSteps.TIDY, subject(request.name()));
  }

  private TopicRestoreReport report(List<TrashPlan> plans, List<Copy> copies) {
    List<TopicRestoreReport.Partition> partitions = new ArrayList<>();
    for (Copy copy : copies) {
      Offer offer = copy.offer();
      partitions.add(
          new TopicRestoreReport.Partition(
              copy.log().partition(),
              offer.node().value(),
              offer.span().start(),
              offer.span().end()));
    }
    TrashWarnings warnings = new TrashWarnings(request, calls.topic(request.name()));
    warnings.ofRecords(copies, down);
    warnings.ofTopic(plans);
    warnings.ofReaders(calls.image().access().acls());
    return new TopicRestoreReport(RestoreSource.TRASH, -1, 0, partitions, warnings.sentences());
  }
}
