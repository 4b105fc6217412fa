package io.millrace.endpoint.admin;

import static io.millrace.model.access.Operation.DELETE;
import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.bus.client.MarkerWrites;
import io.millrace.bus.client.MarkerWrites.KeyForm;
import io.millrace.bus.client.Retry;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.access.RemovalOrders;
import io.millrace.model.ErasureReceipt;
import io.millrace.model.ErasureStatus;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.ErasableTopics;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.ResumeToken;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;

/**
 * The erasure of a key or of one record, and its status. The id of an erasure is a {@link
 * ResumeToken} with the positions of its markers, so no node has to remember it.
 */
public final class ErasureAdmin {
  public static final Needs TO_ERASE = Needs.to(DELETE, TOPIC);

  /** Only the dead-letter topics that the client may describe are named. */
  public static final Needs TO_DESCRIBE = Needs.to(DELETE, TOPIC).and(DESCRIBE, TOPIC);

  private static final long RETRY_MS = 200;
  private static final long BACKUP_WAIT_MS = 5_000;

  private final AdminServices services;
  private final ClientAccess access;

  public ErasureAdmin(AdminServices services, ClientAccess access) {
    this.services = services;
    this.access = access;
  }

  /**
   * Erases the records that a key has now; completes when that is committed in all partitions.
   *
   * @param forms finds the forms in which the topic may store the key
   */
  public Future<ErasureReceipt> eraseKey(
      String name, Function<TopicImage, Future<List<KeyForm>>> forms) {
    TopicImage topic = erasable(name, true);
    MarkerWrites writes = writesTo(topic);
    return finish(
        topic,
        writes,
        "a key",
        forms.apply(topic).compose(writes::eraseKey).compose(done -> unlessSplit(topic)));
  }

  /**
   * Erases the keys with a prefix; completes when that is committed in all partitions. The last
   * marker of each partition is for the prefix itself as a key. So there is an id even if no key is
   * found, and its status covers all earlier markers, also those of a request that failed.
   *
   * @param eraseAll finds the keys, and erases them with these writes
   */
  public Future<ErasureReceipt> erasePrefix(
      TopicImage topic, ByteBuffer prefix, Function<MarkerWrites, Future<?>> eraseAll) {
    MarkerWrites writes = writesTo(topic);
    return finish(
        topic,
        writes,
        "a prefix",
        eraseAll
            .apply(writes)
            .compose(_ -> writes.eraseWithoutTombstone(prefix))
            .compose(_ -> unlessSplit(topic)));
  }

  /** Fails if a split may have added partitions that have the key, and no marker. */
  private Future<Void> unlessSplit(TopicImage marked) {
    TopicImage now = access.topic(DELETE, marked.id());
    return now != null && now.splits().outdating(marked.partitions().size()).isPresent()
        ? Future.failedFuture(
            new StreamException(ErrorCode.SPLIT_IN_PROGRESS, "the topic is being split"))
        : Future.succeededFuture();
  }

  /** Erases one record; completes when that is committed. */
  public Future<ErasureReceipt> eraseRecord(
      String name, int partition, long offset, long decompressionBytes) {
    TopicImage topic = erasable(name, false);
    if (!topic.hasPartition(partition)) {
      throw new StreamException(
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
          "topic '%s' has no partition %s, expected 0 to %s"
              .formatted(name, partition, topic.partitions().size() - 1));
    }
    MarkerWrites writes = writesTo(topic);
    return finish(
        topic,
        writes,
        "offset %s of partition %s".formatted(offset, partition),
        writes.eraseRecord(
            partition,
            offset,
            decompressionBytes,
            work -> Objects.requireNonNull(Vertx.currentContext()).executeBlocking(work, false)));
  }

  /**
   * The topic of this name, if the client may erase from it.
   *
   * @throws StreamException if not
   */
  public TopicImage erasable(String name, boolean isOfWholeKey) {
    TopicImage topic = access.requireTopic(DELETE, name);
    topic.requireUnprotected();
    ErasableTopics.obstacle(topic.name(), topic.settings(), isOfWholeKey)
        .ifPresent(
            obstacle -> {
              throw new StreamException(ErrorCode.INVALID_REQUEST, obstacle);
            });
    return topic;
  }

  private MarkerWrites writesTo(TopicImage topic) {
    Retry retry = new Retry(RETRY_MS, services.time()::monotonicNanos, services::later);
    return new MarkerWrites(
        services.clients(), topic, services.time(), retry, services.requestDeadline());
  }

  /** The key may be personal data, so the audit log names only the place of its first marker. */
  private Future<ErasureReceipt> finish(
      TopicImage topic, MarkerWrites writes, String what, Future<?> written) {
    RemovalOrders orders = access.orders();
    Future<ErasureReceipt> receipt =
        written
            .map(done -> receipt(topic, writes))
            .recover(cause -> Future.failedFuture(writes.mayHaveWritten() ? partly(cause) : cause));
    return receipt
        .transform(
            done -> {
              var first = writes.committed().firstEntry();
              String marker =
                  first == null ? "unknown" : first.getKey() + "@" + first.getValue().baseOffset();
              return access.audited(
                  "topic:" + topic.name(), "Erase[%s, marker=%s]".formatted(what, marker), receipt);
            })
        .andThen(done -> orders.note(topic.name().value(), "erased " + what, done));
  }

  private static StreamException partly(Throwable cause) {
    return new StreamException(
        ErrorCode.UNKNOWN_OUTCOME,
        "the erasure may be committed in only some partitions; send the request again: "
            + cause.getMessage(),
        cause);
  }

  private ErasureReceipt receipt(TopicImage topic, MarkerWrites writes) {
    List<ResumeToken.Position> markers =
        writes.committed().entrySet().stream()
            .map(
                each ->
                    new ResumeToken.Position(
                        topic.partitionId(each.getKey()),
                        each.getValue().baseOffset(),
                        each.getValue().leaderEpoch()))
            .toList();
    return new ErasureReceipt(
        new ResumeToken(services.image().clusterId(), markers).toText(),
        ErasureCheck.placesOf(markers));
  }

  /**
   * The status of an erasure.
   *
   * @param rewritesNow whether the replicas are to apply it without waiting for their interval
   */
  public Future<ErasureStatus> describe(String name, String id, boolean rewritesNow) {
    TopicImage topic = access.requireTopic(DELETE, name);
    ResumeToken token;
    try {
      token = ResumeToken.parse(id);
    } catch (StreamException e) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "the id cannot be read; pass that of an erasure unchanged", e);
    }
    boolean isOfTopic =
        token.positions().stream()
            .map(ResumeToken.Position::partition)
            .allMatch(
                one -> one.topicId().equals(topic.id()) && topic.hasPartition(one.partition()));
    if (!isOfTopic
        || token.positions().isEmpty()
        || !token.clusterId().equals(services.image().clusterId())) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the erasure is of another topic or cluster, or '%s' was deleted and created again"
              .formatted(name));
    }
    return new ErasureCheck(services, topic, token.positions())
        .run(rewritesNow, new ErasureCopies(access, topic))
        .compose(
            status ->
                rewritesNow && status.isComplete()
                    ? backUp(topic, id, services.inMs(BACKUP_WAIT_MS)).map(status)
                    : Future.succeededFuture(status));
  }

  /**
   * Requests a backup without the erased records, and waits a while for it. Other topics can delay
   * it indefinitely, and until then a restore finds the markers in the uploads.
   */
  private Future<Void> backUp(TopicImage topic, String id, long deadlineNanos) {
    ClusterImage image = services.image();
    if (!image.tiers().hasPointers(topic)
        || image.tierOwner().isEmpty()
        || image.controller().isEmpty()
        || services.time().monotonicNanos() - deadlineNanos >= 0) {
      return Future.succeededFuture();
    }
    String backupId = UUID.nameUUIDFromBytes(id.getBytes(StandardCharsets.UTF_8)).toString();
    return services
        .restores()
        .backUp(image.controller().get(), backupId)
        .transform(
            reply ->
                reply.succeeded() && reply.result().done()
                    ? Future.succeededFuture()
                    : services.later(RETRY_MS).compose(due -> backUp(topic, id, deadlineNanos)));
  }
}
