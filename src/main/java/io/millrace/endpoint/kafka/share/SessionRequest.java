package io.millrace.endpoint.kafka.share;

import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.ResourceType.GROUP;

import io.millrace.bus.client.ShareClient;
import io.millrace.bus.request.ShareRequest;
import io.millrace.bus.request.ShareRequest.Action;
import io.millrace.bus.request.ShareResult;
import io.millrace.bus.request.ShareResult.Acknowledged;
import io.millrace.bus.request.ShareResult.Fetched;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.kafka.AskedPartition;
import io.millrace.endpoint.kafka.Brokers;
import io.millrace.endpoint.kafka.CoordinatorCalls;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaErrors;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.endpoint.kafka.ShareSession;
import io.millrace.endpoint.kafka.ShareSessions;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.config.OwnShareSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.model.share.AcknowledgeType;
import io.millrace.model.share.AcquiredRecords;
import io.millrace.model.share.ShareLimits;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The common part of ShareFetch and ShareAcknowledge: the session, the rights, and the way to the
 * partitions and back.
 */
final class SessionRequest {
  /** Kafka's clients send 22 characters, and its broker takes 36. */
  private static final int MAX_MEMBER_ID_CHARS = 36;

  private final KafkaCall call;
  private final KafkaLoop loop;
  private final ShareSession session;
  private final boolean closes;
  private final boolean mayRenew;
  private final int lockMs;
  private final Map<AskedPartition, AcknowledgementBatches> listed = new LinkedHashMap<>();

  /**
   * The outcome in one partition.
   *
   * @param isListed whether the request names the partition
   * @param leader the broker to ask instead, if the client has asked the wrong one
   */
  record Outcome(
      AskedPartition partition,
      boolean isListed,
      Errors acknowledgeError,
      @Nullable String acknowledgeReason,
      Fetched fetched,
      Optional<Brokers.Leader> leader) {}

  private SessionRequest(KafkaCall call, ShareSession session, boolean closes, boolean mayRenew) {
    this.call = call;
    this.loop = call.connection().loop();
    this.session = session;
    this.closes = closes;
    this.mayRenew = mayRenew;
    this.lockMs =
        loop.settings()
            .ofGroup(call.access().group(READ, session.worker().groupId()))
            .get(OwnShareSettings.RECORD_LOCK_DURATION_MS);
  }

  /**
   * Checks the group and the session of a request; throws what becomes its error response.
   *
   * @param validation throws if the request is invalid; only a client with the right learns that
   */
  static SessionRequest of(
      KafkaCall call,
      @Nullable String groupId,
      @Nullable String memberId,
      int epoch,
      boolean mayRenew,
      Runnable validation) {
    if (groupId == null || groupId.isEmpty()) {
      throw new StreamException(ErrorCode.INVALID_REQUEST, "the group id is empty; set group.id");
    }
    ShareSessions sessions = call.connection().loop().shareSessions();
    String member = Objects.requireNonNullElse(memberId, "");
    if (!call.access().allows(READ, GROUP, groupId)) {
      sessions.revoke(call, groupId, member);
      throw Errors.GROUP_AUTHORIZATION_FAILED.exception();
    }
    requireMemberId(member);
    validation.run();
    ShareSession session =
        epoch == ShareSessions.OPENING_EPOCH
            ? sessions.open(call, groupId, member)
            : sessions.next(call, groupId, member, epoch);
    return new SessionRequest(call, session, epoch == ShareSessions.CLOSING_EPOCH, mayRenew);
  }

  static void requireMemberId(String memberId) {
    if (memberId.isEmpty() || memberId.length() > MAX_MEMBER_ID_CHARS) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the member id has %s characters, expected 1 to %s"
              .formatted(memberId.length(), MAX_MEMBER_ID_CHARS));
    }
  }

  ShareSession session() {
    return session;
  }

  /** Notes that the request names a partition, and returns the place for its acknowledgements. */
  AcknowledgementBatches list(AskedPartition partition) {
    return listed.computeIfAbsent(partition, first -> new AcknowledgementBatches(mayRenew));
  }

  /** The duration of the group's locks. */
  int lockMs() {
    return lockMs;
  }

  /**
   * Sends the acknowledgements, and fetches from the partitions of the session unless the limits
   * allow no record.
   */
  void send(ShareLimits limits, int maxWaitMs, Consumer<List<Outcome>> whenDone) {
    ShareClient.Pending pending;
    synchronized (session) {
      pending = exchange(limits, maxWaitMs, whenDone);
    }
    if (!call.isAnswered()) {
      // Once its locks have ended, a session has nothing left to acknowledge.
      long endNanos = loop.inMs(Math.min(maxWaitMs, lockMs));
      call.onCancel(
          () -> {
            session.onFetchCancelled(endNanos);
            pending.cancel();
          });
    }
  }

  private ShareClient.Pending exchange(
      ShareLimits limits, int maxWaitMs, Consumer<List<Outcome>> whenDone) {
    boolean fetches = limits.maxRecords() > 0 && !closes;
    Set<AskedPartition> partitions = new LinkedHashSet<>(listed.keySet());
    partitions.addAll(
        closes ? session.fetchedFrom().keySet() : fetches ? session.partitions() : Set.of());
    List<AskedPartition> sent = new ArrayList<>(partitions.size());
    List<ShareRequest.Entry> entries = new ArrayList<>(partitions.size());
    List<Outcome> outcomes = new ArrayList<>(partitions.size());
    List<ShareRequest.Entry> revoked = new ArrayList<>(0);
    for (AskedPartition partition : partitions) {
      boolean isFetched = fetches && session.partitions().contains(partition);
      TopicImage topic = call.access().topic(READ, partition.topicId());
      if (topic != null && topic.hasPartition(partition.partition())) {
        PartitionId id = topic.partitionId(partition.partition());
        AcknowledgementBatches batches = listed.get(partition);
        sent.add(partition);
        entries.add(
            new ShareRequest.Entry(
                id,
                batches == null ? List.of() : batches.valid(),
                closes ? Action.LEAVE : isFetched ? Action.FETCH : Action.NONE));
        if (isFetched) {
          session.fetchedFrom().put(partition, id);
        }
        continue;
      }
      ErrorCode error =
          topic == null
              ? call.access().whyMissing(partition.topicId())
              : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      outcomes.add(
          outcome(
              partition,
              new ShareResult(
                  Acknowledged.failed(error, error.sentence()),
                  isFetched ? Fetched.failed(error, error.sentence()) : Fetched.NOTHING)));
      session.partitions().remove(partition);
      PartitionId held = session.fetchedFrom().remove(partition);
      if (held != null) {
        revoked.add(new ShareRequest.Entry(held, Action.DISCONNECT));
      }
    }
    entries.addAll(revoked);
    return loop.shares()
        .exchange(
            new ShareRequest(
                session.worker(),
                entries,
                limits,
                maxWaitMs,
                loop.image().version(),
                CoordinatorCalls.deadlineNanos(call, maxWaitMs)),
            results ->
                call.guarded(
                    () -> {
                      for (int i = 0; i < sent.size(); i++) {
                        outcomes.add(
                            outcome(
                                sent.get(i),
                                stillAllowed(entries.get(i).partition(), results.get(i))));
                      }
                      whenDone.accept(outcomes);
                    }));
  }

  /**
   * The result without its records if the worker has lost a right while it waited; they go to other
   * workers.
   */
  private ShareResult stillAllowed(PartitionId partition, ShareResult result) {
    List<AcquiredRecords> acquired = result.fetched().acquired();
    ClientAccess access = call.access();
    if (acquired.isEmpty()
        || (!access.isRevoked()
            && access.allows(READ, GROUP, session.worker().groupId())
            && access.topic(READ, partition.topicId()) != null)) {
      return result;
    }
    result.release();
    ShareRequest.Entry undelivered =
        new ShareRequest.Entry(
            partition,
            acquired.stream().map(range -> range.acknowledge(AcknowledgeType.UNDELIVERED)).toList(),
            Action.NONE);
    var _ =
        loop.shares()
            .exchange(
                ShareRequest.of(
                    session.worker(),
                    List.of(undelivered),
                    loop.image().version(),
                    loop.deadlineNanos()),
                done -> {});
    ErrorCode error = access.whyMissing(partition.topicId());
    return new ShareResult(result.acknowledged(), Fetched.failed(error, error.sentence()));
  }

  private Optional<Brokers.Leader> leaderOf(AskedPartition partition) {
    return Optional.ofNullable(call.access().topic(READ, partition.topicId()))
        .flatMap(topic -> Brokers.of(call).ledElsewhere(topic.partitionId(partition.partition())));
  }

  private Outcome outcome(AskedPartition partition, ShareResult result) {
    AcknowledgementBatches batches = listed.get(partition);
    Acknowledged acknowledged =
        batches != null && batches.isPresent() ? result.acknowledged() : Acknowledged.NOTHING;
    Errors error = errorOf(acknowledged.acknowledgeError());
    String reason = error == Errors.NONE ? null : acknowledged.acknowledgeReason();
    if (batches != null && batches.fault() != null) {
      error = Errors.INVALID_REQUEST;
      reason = batches.fault();
    } else if (!acknowledged.refused().isEmpty()) {
      error = Errors.INVALID_RECORD_STATE;
      reason =
          "offset %s: %s"
              .formatted(
                  acknowledged.refused().get(0).firstOffset(),
                  ErrorCode.INVALID_RECORD_STATE.sentence());
    }
    boolean isElsewhere =
        error == Errors.NOT_LEADER_OR_FOLLOWER
            || errorOf(result.fetched().error()) == Errors.NOT_LEADER_OR_FOLLOWER;
    return new Outcome(
        partition,
        batches != null,
        error,
        reason,
        result.fetched(),
        isElsewhere ? leaderOf(partition) : Optional.empty());
  }

  /**
   * The error of a partition. After NOT_LEADER_OR_FOLLOWER clients do not send acknowledgements
   * again.
   */
  static Errors errorOf(ErrorCode code) {
    return switch (code) {
      case FENCED_LEADER_EPOCH, FENCED_STATE_EPOCH, LEADER_NOT_AVAILABLE, OFFSET_NOT_AVAILABLE ->
          Errors.NOT_LEADER_OR_FOLLOWER;
      default -> KafkaErrors.of(code);
    };
  }

  /** The addresses of the leaders that the outcomes name, each once. */
  static List<Brokers.Broker> leaders(List<Outcome> outcomes) {
    return outcomes.stream()
        .flatMap(each -> each.leader().flatMap(Brokers.Leader::broker).stream())
        .distinct()
        .toList();
  }
}
