package io.millrace.endpoint.admin;

import static io.millrace.model.access.Operation.ALTER;
import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.Operation.WRITE;
import static io.millrace.model.access.ResourceType.CLUSTER;
import static io.millrace.model.access.ResourceType.TOPIC;
import static io.millrace.model.access.ResourceType.TRANSACTIONAL_ID;

import io.millrace.bus.client.HangingTransaction;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.access.Topics;
import io.millrace.endpoint.access.TransactionAccess;
import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.image.TopicImage;
import io.millrace.model.transaction.ListedTransaction;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionRequest;
import io.millrace.model.transaction.TransactionState;
import io.millrace.model.transaction.TransactionVersion;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The operations that list open transactions and abort them. */
public final class TransactionAdmin {
  public static final Needs TO_LIST = Needs.to(DESCRIBE, TRANSACTIONAL_ID).and(DESCRIBE, TOPIC);
  public static final Needs TO_ABORT = Needs.to(WRITE, TRANSACTIONAL_ID);
  public static final Needs TO_ABORT_HANGING = Needs.to(ALTER, CLUSTER);

  /** Each costs a request to its coordinator. */
  private static final int MAX_DESCRIBED = 100;

  private final AdminServices services;
  private final ClientAccess access;
  private final TransactionAccess coordinators;

  public TransactionAdmin(AdminServices services, ClientAccess access) {
    this.services = services;
    this.access = access;
    this.coordinators = new TransactionAccess(access, services.clients().transactions());
  }

  /**
   * An open transaction.
   *
   * @param startMs when it began, wall-clock time
   * @param partitions of the topics that the client may describe
   */
  public record Open(
      String transactionalId, long startMs, int timeoutMs, List<TopicPartition> partitions) {}

  /**
   * The open transactions that a client may describe.
   *
   * @param oldest the first of them, by their start
   * @param count of all
   */
  public record Listing(List<Open> oldest, int count) {}

  /** Lists the open transactions; fails unless every coordinator answers. */
  public Future<Listing> list() {
    long deadline = services.requestDeadline();
    return coordinators
        .listAll(deadline)
        .compose(
            all -> {
              List<ListedTransaction> open =
                  all.stream()
                      .filter(each -> each.state() == TransactionState.ONGOING)
                      .sorted(Comparator.comparingLong(ListedTransaction::startMs))
                      .toList();
              List<Future<List<Open>>> described =
                  open.stream()
                      .limit(MAX_DESCRIBED)
                      .map(each -> ifOpen(each.transactionalId(), deadline))
                      .toList();
              return Future.all(described)
                  .map(done -> described.stream().flatMap(each -> each.result().stream()).toList())
                  .map(still -> new Listing(still, open.size() - described.size() + still.size()));
            });
  }

  /** The open transaction of an id, or nothing if it has ended since it was listed. */
  private Future<List<Open>> ifOpen(String id, long deadlineNanos) {
    return coordinators
        .ask(new TransactionRequest.Describe(id), deadlineNanos)
        .map(
            reply ->
                reply.state() == TransactionState.ONGOING
                    ? List.of(new Open(id, reply.startMs(), reply.timeoutMs(), named(reply)))
                    : List.of());
  }

  private List<TopicPartition> named(TransactionReply.Described transaction) {
    List<TopicPartition> named = new ArrayList<>();
    for (PartitionId each : transaction.partitions()) {
      TopicImage topic = access.topic(DESCRIBE, each.topicId());
      if (topic != null) {
        named.add(new TopicPartition(topic.name(), each.partition()));
      }
    }
    return named;
  }

  /**
   * Aborts an open transaction as its timeout would, so its producer cannot commit it any more. The
   * future completes when that is decided; the markers follow.
   *
   * @param startMs of the transaction that is meant: if that one has ended, the future fails with
   *     INVALID_TXN_STATE, and a later one stays open
   */
  public Future<Void> abort(String id, long startMs) {
    access.require(WRITE, TRANSACTIONAL_ID, id);
    long deadline = services.requestDeadline();
    return coordinators
        .listAll(deadline)
        .map(
            all ->
                all.stream()
                    .filter(each -> each.transactionalId().equals(id) && each.startMs() == startMs)
                    .filter(each -> each.state() == TransactionState.ONGOING)
                    .findFirst()
                    .orElseThrow(() -> notOpen(id, startMs)))
        .compose(
            open ->
                coordinators.ask(
                    new TransactionRequest.EndTransaction(
                        id, open.producer(), false, TransactionVersion.V2),
                    deadline))
        .map(
            reply -> {
              if (reply.error() != ErrorCode.NONE) {
                throw new StreamException(reply.error(), reply.reason());
              }
              return reply;
            })
        .mapEmpty();
  }

  private static StreamException notOpen(String id, long startMs) {
    return new StreamException(
        ErrorCode.INVALID_TXN_STATE,
        "'%s' has no open transaction that began at %s: it may have ended meanwhile; nothing was aborted"
            .formatted(id, startMs));
  }

  /** Aborts a transaction that no coordinator knows; see {@link HangingTransaction#abort}. */
  public Future<Void> abortHanging(String topic, int partition, long startOffset) {
    access.require(ALTER);
    TopicImage found = access.requireTopic(ALTER, topic);
    if (InternalTopics.isInternal(found.name()) || found.name().equals(InternalTopics.SCHEMAS)) {
      throw new StreamException(
          ErrorCode.INVALID_TOPIC,
          "a coordinator writes '" + topic + "'; abort with 'kafka-transactions.sh abort'");
    } else if (found.readOnlyMirror().isPresent()) {
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION, found.readOnlyMirror().get().refusal(found.name()));
    }
    return new HangingTransaction(
            services.clients().partitions(),
            services.clients().transactions(),
            Topics.requirePartition(found, partition),
            startOffset,
            services.requestDeadline())
        .abort(services.image().version(), services.time().wallClockMs());
  }
}
