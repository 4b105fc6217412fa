package io.millrace.endpoint.session.queue;

import io.millrace.bus.request.ShareRequest;
import io.millrace.bus.request.ShareResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.image.TopicImage;
import io.millrace.model.share.AcknowledgeType;
import io.millrace.model.share.Acknowledgement;
import io.millrace.model.share.AcquiredRecords;
import io.millrace.protocol.stream.DecodeLimits;
import io.millrace.protocol.stream.message.AcknowledgeItem;
import io.millrace.protocol.stream.message.RefusedRange;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The acknowledgements of one request on their way to the leaders. Offset and delivery count name a
 * delivery, so they are repeated until the request's deadline at whichever node leads then. A
 * return lets the next delivery have the same name, so it is repeated only if it cannot have been
 * applied.
 *
 * <p>Threading: its loop's.
 */
final class AcknowledgeCall {
  private static final int RETRY_MS = 100;
  private static final int MAX_REASON_CHARS = 1_000;
  private static final String RETURN = "return";

  /** The errors with which a return is refused before a leader has looked at it. */
  private static final Set<ErrorCode> NOT_APPLIED =
      Set.of(
          ErrorCode.NOT_LEADER_OR_FOLLOWER,
          ErrorCode.LEADER_NOT_AVAILABLE,
          ErrorCode.FENCED_LEADER_EPOCH,
          ErrorCode.OFFSET_NOT_AVAILABLE,
          ErrorCode.COORDINATOR_NOT_AVAILABLE,
          ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
          ErrorCode.NOT_COORDINATOR,
          ErrorCode.THROTTLED);

  private static final Map<String, AcknowledgeType> TYPES =
      Map.of(
          "accept",
          AcknowledgeType.ACCEPT,
          "release",
          AcknowledgeType.RELEASE,
          "reject",
          AcknowledgeType.REJECT,
          "renew",
          AcknowledgeType.RENEW,
          RETURN,
          AcknowledgeType.UNDELIVERED);

  private final QueueAccess access;
  private final HeldRecords held;
  private final long deadlineNanos;
  private final String reason;
  private final BooleanSupplier mayRepeat;
  private final Map<PartitionId, String> topicNames = new HashMap<>();

  /** Sent by themselves: a group that forbids them refuses all that comes with them. */
  private final Map<PartitionId, List<Acknowledgement>> renewals = new LinkedHashMap<>();

  private final Map<PartitionId, List<Acknowledgement>> outcomes = new LinkedHashMap<>();
  private final Map<PartitionId, List<Acknowledgement>> returns = new LinkedHashMap<>();
  private final List<RefusedRange> refused = new ArrayList<>(0);
  private boolean returnsByOwner;
  private boolean hasRenewed;

  private AcknowledgeCall(QueueAccess access, long deadlineNanos, BooleanSupplier mayRepeat) {
    this.access = access;
    this.held = new HeldRecords();
    this.deadlineNanos = deadlineNanos;
    this.reason = "";
    this.mayRepeat = mayRepeat;
  }

  /**
   * @param held is told which locks end and which are renewed
   * @param reason for the dead letters that the items make; may be empty
   * @param topics finds the worker's topic of a name; null if it has none
   * @throws StreamException INVALID_REQUEST or LIMIT_EXCEEDED if the items cannot be sent
   */
  AcknowledgeCall(
      QueueAccess access,
      HeldRecords held,
      List<AcknowledgeItem> items,
      String reason,
      Function<String, @Nullable TopicImage> topics) {
    this.access = access;
    this.held = held;
    this.deadlineNanos = access.loop().requestDeadline();
    this.reason = cut(reason);
    this.mayRepeat = () -> true;
    long left = DecodeLimits.MAX_ACKNOWLEDGED_RECORDS;
    for (AcknowledgeItem item : items) {
      Acknowledgement each = parse(item);
      left -= each.lastOffset() - each.firstOffset() + 1;
      if (left < 0) {
        throw new StreamException(
            ErrorCode.LIMIT_EXCEEDED,
            "the items are for more than %s records; send them in several requests"
                .formatted(DecodeLimits.MAX_ACKNOWLEDGED_RECORDS));
      }
      TopicImage topic = topics.apply(item.getTopic());
      String id = item.getTopicId();
      boolean isReplaced = topic != null && id != null && !id.equals(topic.id().toString());
      if (topic == null || isReplaced || !topic.hasPartition(item.getPartition())) {
        refuse(
            item.getTopic(),
            item.getPartition(),
            each,
            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
            isReplaced
                ? "the topic of this name has another topicId: that of the records is deleted"
                : "the worker has no such topic or partition");
        continue;
      }
      PartitionId partition = topic.partitionId(item.getPartition());
      topicNames.put(partition, item.getTopic());
      partsOf(each.type()).computeIfAbsent(partition, first -> new ArrayList<>()).add(each);
    }
  }

  /**
   * Sends acknowledgements that no client waits for. If that fails, the locks end by their time.
   */
  static Future<?> giveUp(QueueAccess access, Map<PartitionId, List<Acknowledgement>> parts) {
    return new AcknowledgeCall(access, access.attemptDeadline(0), () -> true).attempt(parts, false);
  }

  /** The same for records of one partition, while a condition holds. */
  static Future<?> giveUp(
      QueueAccess access,
      PartitionId partition,
      List<AcquiredRecords> records,
      AcknowledgeType type,
      BooleanSupplier condition) {
    if (records.isEmpty() || !condition.getAsBoolean()) {
      return Future.succeededFuture();
    }
    List<Acknowledgement> all = records.stream().map(range -> range.acknowledge(type)).toList();
    return new AcknowledgeCall(access, access.attemptDeadline(0), condition)
        .attempt(Map.of(partition, all), false);
  }

  /** Disowns fetches. That is repeated through a failover, while a condition holds. */
  static Future<?> disown(
      QueueAccess access,
      Map<PartitionId, List<Acknowledgement>> parts,
      BooleanSupplier condition) {
    return new AcknowledgeCall(access, access.loop().requestDeadline(), condition)
        .attempt(parts, false);
  }

  private Map<PartitionId, List<Acknowledgement>> partsOf(AcknowledgeType type) {
    return switch (type) {
      case RENEW -> renewals;
      case UNDELIVERED, UNSENT, DISOWN -> returns;
      case ACCEPT, RELEASE, REJECT -> outcomes;
    };
  }

  private static String cut(String text) {
    return text.codePointCount(0, text.length()) <= MAX_REASON_CHARS
        ? text
        : text.substring(0, text.offsetByCodePoints(0, MAX_REASON_CHARS));
  }

  /**
   * Takes the renewed records of earlier streams into the worker's hand, until a leader refuses
   * them.
   *
   * @return their highest delivery count; 0 if there are none
   */
  int adoptRenewed() {
    int highest = 0;
    for (Map.Entry<PartitionId, List<Acknowledgement>> part : renewals.entrySet()) {
      for (Acknowledgement each : part.getValue()) {
        if (held.records() < access.loop().limits().maxLockedRecords()
            && held.adopt(part.getKey(), each, deadlineNanos)) {
          highest = Math.max(highest, each.deliveryCount());
        }
      }
    }
    return highest;
  }

  /** Notes that the worker may have sent these on an earlier stream. */
  void markRepeated() {
    outcomes.values().forEach(some -> some.replaceAll(Acknowledgement::repeated));
  }

  /** Whether a partition has accepted all its renewals; known once {@link #send} is done. */
  boolean hasRenewed() {
    return hasRenewed;
  }

  boolean hasReturns() {
    return !returns.isEmpty();
  }

  /** Lets returns count only for records that were given to this very worker. */
  void returnOnlyOwnRecords() {
    returnsByOwner = true;
  }

  private static Acknowledgement parse(AcknowledgeItem item) {
    AcknowledgeType type = TYPES.get(item.getType());
    Long delayMs = item.getDelayMs();
    if (type == null) {
      throw invalid("the type of an item is not accept, release, reject, renew or return");
    } else if (item.getDeliveryCount() < 1) {
      throw invalid(
          "an item has deliveryCount %s, expected that of its records, which is 1 or more"
              .formatted(item.getDeliveryCount()));
    } else if (delayMs != null && type != AcknowledgeType.RELEASE && !type.returns()) {
      throw invalid(
          "an item of type " + item.getType() + " has a delayMs, which is for release and return");
    } else if (delayMs != null && delayMs < 0) {
      throw invalid("an item has delayMs " + delayMs + ", expected 0 or more");
    }
    return new Acknowledgement(
        item.getFirst(),
        Objects.requireNonNullElse(item.getLast(), item.getFirst()),
        type,
        item.getDeliveryCount(),
        Objects.requireNonNullElse(delayMs, Acknowledgement.BACKOFF));
  }

  private static StreamException invalid(String message) {
    return new StreamException(ErrorCode.INVALID_REQUEST, message);
  }

  /**
   * Sends them. Records that are given up leave the worker's hand at once, so that its next fetch
   * need not wait for the write.
   *
   * @return the parts that have failed, once all others are committed; it never fails
   */
  Future<List<RefusedRange>> send() {
    outcomes.forEach((partition, some) -> some.forEach(each -> held.end(partition, each)));
    returns.forEach((partition, some) -> some.forEach(each -> held.end(partition, each)));
    Future<Void> renewed = attempt(renewals, false);
    Future<Void> settled = attempt(outcomes, false);
    Future<Void> returned = attempt(returns, false);
    return renewed.compose(done -> settled).compose(done -> returned).map(refused);
  }

  private Future<Void> attempt(Map<PartitionId, List<Acknowledgement>> parts, boolean isRepeat) {
    return access
        .send(returnsByOwner ? withOwnedReturns(parts) : parts, ShareRequest.Action.NONE, reason)
        .compose(
            results -> {
              Map<PartitionId, List<Acknowledgement>> again = new LinkedHashMap<>();
              Iterator<ShareResult> result = results.iterator();
              parts.forEach(
                  (partition, sent) -> {
                    if (!settle(partition, sent, result.next().acknowledged(), isRepeat)) {
                      again.put(partition, sent.stream().map(Acknowledgement::repeated).toList());
                    }
                  });
              return again.isEmpty() ? Future.succeededFuture() : retry(again);
            });
  }

  private static Map<PartitionId, List<Acknowledgement>> withOwnedReturns(
      Map<PartitionId, List<Acknowledgement>> parts) {
    Map<PartitionId, List<Acknowledgement>> sent = new LinkedHashMap<>(parts);
    sent.replaceAll(
        (partition, all) ->
            all.stream().map(each -> each.type().returns() ? each.byOwner() : each).toList());
    return sent;
  }

  private Future<Void> retry(Map<PartitionId, List<Acknowledgement>> parts) {
    Promise<Void> done = Promise.promise();
    access.loop().after(RETRY_MS, () -> attempt(parts, true).onComplete(done));
    return done.future();
  }

  /** Notes the result of a partition; returns false if it is to be asked again. */
  private boolean settle(
      PartitionId partition,
      List<Acknowledgement> sent,
      ShareResult.Acknowledged result,
      boolean isRepeat) {
    ErrorCode error = result.acknowledgeError();
    boolean isReturn = sent.get(0).type().returns();
    if (error == ErrorCode.NONE) {
      if (sent.get(0).type() == AcknowledgeType.RENEW) {
        long endNanos = access.loop().inMs(result.renewedMs());
        sent.forEach(each -> held.renew(partition, each, endNanos));
        hasRenewed |= result.refused().isEmpty();
      }
      // By owner, a leader applies all or none.
      boolean isAllRefused = isReturn && returnsByOwner && !result.refused().isEmpty();
      (isAllRefused ? sent : result.refused())
          .forEach(each -> onNotHeld(partition, each, isRepeat && !isReturn));
      return true;
    } else if ((isReturn ? NOT_APPLIED.contains(error) : error.retriable())
        && mayRepeat.getAsBoolean()
        && deadlineNanos - access.loop().nowNanos() > 0
        && access.client().topic(Operation.READ, partition.topicId()) != null) {
      return false;
    }
    ErrorCode told = error.retriable() || isRepeat ? ErrorCode.UNKNOWN_OUTCOME : error;
    sent.forEach(each -> refuse(partition, each, told, result.acknowledgeReason()));
    return true;
  }

  private void onNotHeld(PartitionId partition, Acknowledgement part, boolean isRepeat) {
    held.end(partition, part);
    if (isRepeat && part.type() != AcknowledgeType.RENEW) {
      refuse(
          partition,
          part,
          ErrorCode.UNKNOWN_OUTCOME,
          "the record is not locked: its lock has ended, the queue was reset or deleted, or an earlier attempt of the server to acknowledge it has counted");
    } else {
      ErrorCode error = ErrorCode.INVALID_RECORD_STATE;
      refuse(partition, part, error, error.sentence());
    }
  }

  private void refuse(PartitionId partition, Acknowledgement part, ErrorCode error, String reason) {
    String topic = topicNames.getOrDefault(partition, "");
    refuse(topic, partition.partition(), part, error, reason);
  }

  private void refuse(
      String topic, int partition, Acknowledgement part, ErrorCode error, String reason) {
    refused.add(
        new RefusedRange(
            topic,
            partition,
            part.firstOffset(),
            part.lastOffset(),
            part.deliveryCount(),
            part.type().returns() ? RETURN : part.type().name().toLowerCase(Locale.ROOT),
            error.id(),
            error.name(),
            reason));
  }
}
