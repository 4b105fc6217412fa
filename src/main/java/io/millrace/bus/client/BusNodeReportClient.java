package io.millrace.bus.client;

import io.millrace.bus.LoopBus;
import io.millrace.bus.Sender;
import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.NodeReportReply;
import io.millrace.bus.request.NodeReportRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The implementation of {@link NodeReportClient} on the event bus.
 *
 * <p>Threading: the loop of its {@link LoopBus}.
 */
public final class BusNodeReportClient implements NodeReportClient {
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long KEEP_MS = 2_000;

  /** Beyond this, answers are not kept. */
  private static final int MAX_KEPT = 1_000;

  private final LoopBus loop;
  private final NodeId self;
  private final Supplier<ClusterImage> image;
  private final Map<Question, Future<NodeReports>> kept = new HashMap<>();
  private final Map<NodeId, Sender<NodeReportRequest>> senders = new HashMap<>();

  private record Question(String report, String about, long waitNanos) {}

  /**
   * @param image the newest image on this node
   */
  public BusNodeReportClient(LoopBus loop, NodeId self, Supplier<ClusterImage> image) {
    this.loop = loop;
    this.self = self;
    this.image = image;
  }

  @Override
  public Future<NodeReports> ask(String report, String about) {
    Question question = new Question(report, about, WAIT_NANOS);
    Future<NodeReports> known = kept.get(question);
    if (known != null) {
      return known;
    }
    Future<NodeReports> answer = askAll(question);
    if (kept.size() < MAX_KEPT) {
      kept.put(question, answer);
      answer.compose(done -> loop.later(KEEP_MS)).onComplete(over -> kept.remove(question));
    }
    return answer;
  }

  @Override
  public Future<NodeReports> askAnew(String report, String about, long waitMs) {
    return askAll(new Question(report, about, TimeUnit.MILLISECONDS.toNanos(waitMs)));
  }

  /** Asks one node, and does not keep the answer. The future fails if none comes in time. */
  public Future<JsonObject> askOne(NodeId node, String report, String about, long waitNanos) {
    return ask(node, new Question(report, about, waitNanos));
  }

  private Future<NodeReports> askAll(Question question) {
    Map<NodeId, Future<JsonObject>> asked = new LinkedHashMap<>();
    List<NodeId> missing = new ArrayList<>();
    asked.put(self, ask(self, question));
    for (BrokerImage broker : image.get().brokers()) {
      if (!broker.fenced()) {
        asked.computeIfAbsent(broker.id(), node -> ask(node, question));
      } else if (!broker.draining() && !broker.id().equals(self)) {
        missing.add(broker.id());
      }
    }
    return Future.join(List.copyOf(asked.values()))
        .transform(
            done -> {
              Map<NodeId, JsonObject> reports = new LinkedHashMap<>();
              asked.forEach(
                  (node, report) -> {
                    if (report.succeeded()) {
                      reports.put(node, report.result());
                    } else {
                      missing.add(node);
                    }
                  });
              return Future.succeededFuture(new NodeReports(reports, List.copyOf(missing)));
            });
  }

  private Future<JsonObject> ask(NodeId node, Question question) {
    PendingCall<NodeReportReply> call =
        new PendingCall<>(
            loop,
            NodeReportReply.class,
            loop.nowNanos() + question.waitNanos(),
            "the node did not answer in time");
    NodeReportRequest request =
        new NodeReportRequest(
            call.correlationId(),
            node.equals(self) ? loop.address() : loop.nodeAddress(),
            question.report(),
            question.about());
    if (!senders.computeIfAbsent(node, this::senderTo).send(request, mayHaveLeft -> fail(call))) {
      fail(call);
    }
    return call.future().map(reply -> new JsonObject(reply.json()));
  }

  private Sender<NodeReportRequest> senderTo(NodeId node) {
    return loop.bus().sender(node.equals(self) ? Addresses.reports() : Addresses.nodeReports(node));
  }

  private static void fail(PendingCall<?> call) {
    call.fail(ErrorCode.LEADER_NOT_AVAILABLE, "the node cannot be reached");
  }
}
