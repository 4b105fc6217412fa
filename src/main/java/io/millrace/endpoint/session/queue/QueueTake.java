package io.millrace.endpoint.session.queue;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.GroupRequests;
import io.millrace.endpoint.session.FirstAttempt;
import io.millrace.endpoint.session.RecordSchemas;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.UnparsedSchemaException;
import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.Isolation;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.access.Operation;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.quota.QuotaKey;
import io.millrace.model.share.AcknowledgeType;
import io.millrace.model.share.Hand;
import io.millrace.protocol.stream.message.AcknowledgeFailure;
import io.millrace.protocol.stream.message.RefusedRange;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request for records of a queue, from a worker without a stream, which is no member of the
 * group. Its answer is {@code {"records":[...],"lockMs":30000,"takeId":"..."}}. Records that do not
 * get into the answer are returned, and keep their count.
 *
 * <p>Threading: its loop's.
 */
public final class QueueTake {
  private static final Logger LOG = LoggerFactory.getLogger(QueueTake.class);

  private final QueueAccess access;
  private final SessionLoop loop;
  private final Options options;
  private final QueueFetcher fetcher;
  private final Promise<ByteBuf> answer = Promise.promise();
  private final List<QueueDelivery> deliveries = new ArrayList<>();
  private long waitUntilNanos;

  /**
   * What a worker asks for.
   *
   * @param maxRecords 1 or more
   * @param waitMs how long to wait if there are none
   * @param startsAtEnd whether a new queue skips the records that exist
   * @param decodesSchemas whether content that names its schema is shown as JSON
   */
  public record Options(
      String group,
      List<String> topics,
      int maxRecords,
      int waitMs,
      boolean fromEarliest,
      boolean startsAtEnd,
      boolean decodesSchemas) {}

  /**
   * @throws StreamException if the request is invalid or not allowed, or the client has used up its
   *     quota
   */
  public QueueTake(SessionLoop loop, ClientAccess client, Options options) {
    this.loop = loop;
    this.options = options;
    this.access = QueueAccess.of(loop, client, options.group());
    this.fetcher = new QueueFetcher(access, options.topics(), options.fromEarliest());
    this.waitUntilNanos = loop.inMs(options.waitMs());
    client.quotas().require(QuotaKey.CONSUMER_BYTE_RATE);
  }

  /**
   * Acknowledges records that were taken at any node.
   *
   * @param takeId of the answer with the records, or empty. Returns need it: a request may be
   *     repeated when another worker has the records with the same count
   * @return the parts that have failed, once all others are committed
   * @throws StreamException if the request is invalid or not allowed; none has counted then
   */
  public static Future<List<RefusedRange>> acknowledge(
      SessionLoop loop,
      ClientAccess client,
      String group,
      AcknowledgeFailure request,
      String takeId) {
    QueueAccess access = QueueAccess.of(loop, client, group);
    AcknowledgeCall call =
        new AcknowledgeCall(
            takeId.isEmpty() ? access : access.as(takeId),
            new HeldRecords(),
            request.getItems(),
            request.getReason(),
            name -> client.requireTopic(Operation.READ, name));
    if (call.hasReturns() && takeId.isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "an item of type return needs the takeId of the answer that had its records");
    }
    call.returnOnlyOwnRecords();
    return call.send()
        .onSuccess(
            refused -> {
              if (call.hasRenewed()) {
                noteRenewal(loop, client, group);
              }
            });
  }

  /** Keeps a queue in use during a long job. Its locks must not wait for the coordinator. */
  private static void noteRenewal(SessionLoop loop, ClientAccess client, String group) {
    if (loop.image().supports(Feature.NOTED_TAKES)) {
      new GroupRequests(loop.admin(), client)
          .ask(new GroupRequest.NoteTake(group, 0))
          .onFailure(cause -> LOG.debug("cannot note a renewal: queue={}", group, cause));
    }
  }

  /** Begins a queue whose worker is refused for a missing topic, also in the topics that exist. */
  public static Future<?> storeAttempt(
      SessionLoop loop,
      ClientAccess client,
      String group,
      List<String> topics,
      boolean fromEarliest,
      boolean startsAtEnd) {
    QueueAccess access = QueueAccess.of(loop, client, group);
    return access
        .storeDefaults(startsAtEnd)
        .compose(
            stored -> FirstAttempt.storeRefused(loop, client, Isolation.UNCOMMITTED, group, topics))
        .compose(
            stored -> {
              List<String> existing =
                  topics.stream()
                      .filter(TopicName::isValid)
                      .filter(name -> client.topic(Operation.READ, name) != null)
                      .toList();
              return existing.isEmpty()
                  ? Future.succeededFuture()
                  : new QueueFetcher(access, existing, fromEarliest).begin();
            });
  }

  /** Takes records; completes with the answer, which is in the heap. */
  public Future<ByteBuf> start() {
    GroupRequests requests = new GroupRequests(loop.admin(), access.client());
    GroupRequest<GroupReply.Done> opening =
        loop.image().supports(Feature.NOTED_TAKES)
            ? new GroupRequest.NoteTake(options.group(), options.waitMs())
            : new GroupRequest.OpenShareGroup(options.group());
    access
        .storeDefaults(options.startsAtEnd())
        .compose(stored -> requests.ask(opening))
        // Otherwise a later request without the option would decide for some partitions.
        .compose(opened -> options.fromEarliest() ? fetcher.begin() : Future.succeededFuture())
        .onSuccess(begun -> guarded(this::fetch))
        .onFailure(answer::tryFail);
    return answer.future();
  }

  /** Ends the wait for records; the answer follows. */
  public void finish() {
    waitUntilNanos = loop.nowNanos();
    fetcher.finish();
  }

  /** Ends the request, unless it is answered: its client has gone away. */
  public void cancel() {
    if (!answer.future().isComplete()) {
      fail(new StreamException(ErrorCode.CONNECTION_LOST));
    }
  }

  private void guarded(Runnable step) {
    try {
      if (!answer.future().isComplete()) {
        fetcher.requireAllowed();
        step.run();
      }
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private void fail(RuntimeException cause) {
    fetcher.close();
    deliveries.forEach(
        each -> access.giveUp(each.partition(), each.acquired(), AcknowledgeType.UNDELIVERED));
    releaseSlices();
    answer.tryFail(cause);
  }

  private void releaseSlices() {
    deliveries.forEach(each -> each.slice().release());
    deliveries.clear();
  }

  private long leftMs() {
    return Math.max(0, TimeUnit.NANOSECONDS.toMillis(waitUntilNanos - loop.nowNanos()));
  }

  private void fetch() {
    if (!fetcher.onImage()) {
      throw new StreamException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "the topics are deleted");
    }
    // Other requests of the client may have used it up meanwhile.
    access.client().quotas().require(QuotaKey.CONSUMER_BYTE_RATE);
    fetcher.fetch(
        options.maxRecords(),
        loop.limits().fetchMaxBytes(),
        (int) Math.min(QueueFetcher.WAIT_MS, leftMs()),
        Hand.EMPTY,
        outcome -> {
          deliveries.addAll(outcome.deliveries());
          if (deliveries.isEmpty() && leftMs() > 0) {
            guarded(this::fetch);
          } else {
            guarded(this::complete);
          }
        });
  }

  private void complete() {
    RecordSchemas.View schemas =
        options.decodesSchemas() ? loop.schemas().view(access.client()) : null;
    List<AcquiredJson> parts = new ArrayList<>();
    try {
      deliveries.forEach(each -> parts.add(new AcquiredJson(access, each, schemas)));
      complete(parts);
    } catch (UnparsedSchemaException e) {
      e.whenParsed(() -> guarded(this::complete));
    } finally {
      parts.forEach(AcquiredJson::close);
    }
  }

  private void complete(List<AcquiredJson> parts) {
    ByteBuf json = Unpooled.buffer();
    ByteBufUtil.writeAscii(json, "{\"records\":[");
    int start = json.writerIndex();
    for (int i = 0; i < parts.size(); i++) {
      String opening = "{" + AcquiredJson.partitionMembers(deliveries.get(i));
      // Compressed records may be far larger than the fetch.
      while (json.writerIndex() < loop.limits().maxFrameBytes() && parts.get(i).hasMore()) {
        parts
            .get(i)
            .write(json.writerIndex() == start ? opening : "," + opening, Integer.MAX_VALUE, json);
      }
    }
    Optional<StreamException> obstacle = fetcher.obstacle();
    for (int i = 0; i < parts.size(); i++) {
      access.giveUp(
          deliveries.get(i).partition(), parts.get(i).rest(), AcknowledgeType.UNDELIVERED);
      Optional<StreamException> unreadable = parts.get(i).releaseUnreadable(new HeldRecords());
      obstacle = unreadable.isPresent() ? unreadable : obstacle;
    }
    int lockMs = deliveries.stream().mapToInt(QueueDelivery::lockMs).min().orElse(0);
    releaseSlices();
    if (json.writerIndex() == start && obstacle.isPresent()) {
      throw obstacle.get();
    }
    ByteBufUtil.writeAscii(
        json, "],\"lockMs\":" + lockMs + ",\"takeId\":\"" + access.worker().memberId() + "\"}");
    access.client().quotas().use(QuotaKey.CONSUMER_BYTE_RATE, json.readableBytes());
    answer.complete(json);
  }
}
