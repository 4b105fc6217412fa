package io.millrace.endpoint.session.queue;

import io.millrace.bus.client.ShareClient;
import io.millrace.bus.request.ShareRequest;
import io.millrace.bus.request.ShareResult;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.Pump;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.limit.Backoff;
import io.millrace.model.quota.QuotaKey;
import io.millrace.model.share.AcknowledgeType;
import io.millrace.model.share.Acknowledgement;
import io.millrace.model.share.AcquiredRecords;
import io.millrace.model.share.Hand;
import io.millrace.model.share.ShareLimits;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The fetches of one worker, one at a time and from all partitions of its topics, so that a worker
 * that is stuck starves no partition. A partition that fails is left out for a time that grows.
 *
 * <p>Threading: its loop's.
 */
final class QueueFetcher {
  /** The longest wait of one fetch; a partition that has failed is not asked again before. */
  static final int WAIT_MS = 500;

  private static final int RETRY_MS = 100;
  private static final Backoff BACKOFF = new Backoff(RETRY_MS, 5_000);
  private static final int MAX_STARTING = 64;

  /** How long a fetcher that closes waits for a leader to take its last fetch back. */
  private static final int DISOWN_WAIT_MS = 1_000;

  private final QueueAccess access;
  private final SessionLoop loop;
  private final boolean fromEarliest;
  private final FetchNumbers numbers = new FetchNumbers();
  private final Map<String, TopicImage> topics = new LinkedHashMap<>();
  private final Map<PartitionId, Source> sources = new LinkedHashMap<>();

  /** The names of its topics that are deleted, and may be created again. */
  private final Set<String> deleted = new LinkedHashSet<>();

  /** Completed when it is closed, and has returned the records of its last fetch. */
  private final Promise<Void> ended = Promise.promise();

  private @Nullable Fetch fetch;
  private boolean isClosed;

  /**
   * The outcome of a fetch.
   *
   * @param isIdle whether all partitions were asked, and had nothing until the end of the wait
   * @param isLastAttempt whether the one delivered record is in its last attempt and must run
   *     alone; without a delivery, whether such a record waits for an empty hand
   * @param failures those that will not pass by themselves or have lasted long, each once
   */
  record Outcome(
      List<QueueDelivery> deliveries,
      boolean isIdle,
      boolean isLastAttempt,
      List<StreamException> failures) {}

  /** One partition. */
  private static final class Source {
    private final TopicName topic;
    private final ShareRequest.Entry entry;
    private @Nullable StreamException failure;
    private int failures;
    private int failedLeaderEpoch;
    private long failingSinceNanos;
    private long retryNanos;
    private boolean isReported;
    private boolean isLastAttemptNext;

    /** The fetches that have failed since the last that did not. */
    private @Nullable Acknowledgement disowned;

    /** Whether its topic was created again, and the queue has yet to begin at its start. */
    private boolean isNew;

    Source(TopicName topic, PartitionId partition) {
      this.topic = topic;
      this.entry = new ShareRequest.Entry(partition, ShareRequest.Action.FETCH);
    }
  }

  /**
   * @throws StreamException if there are no topics or too many partitions, or a topic is missing or
   *     not allowed
   */
  QueueFetcher(QueueAccess access, List<String> names, boolean fromEarliest) {
    this.access = access;
    this.loop = access.loop();
    this.fromEarliest = fromEarliest;
    if (names.isEmpty()) {
      throw new StreamException(ErrorCode.INVALID_REQUEST, "a worker needs at least one topic");
    }
    names.forEach(name -> topics.put(name, access.client().requireTopic(Operation.READ, name)));
    topics.values().forEach(this::addPartitions);
  }

  private void addPartitions(TopicImage topic) {
    int limit = loop.limits().maxPartitions();
    for (int i = 0; i < topic.partitions().size(); i++) {
      sources.computeIfAbsent(topic.partitionId(i), id -> new Source(topic.name(), id));
      if (sources.size() > limit) {
        throw new StreamException(
            ErrorCode.LIMIT_EXCEEDED,
            "the topics have more than " + limit + " partitions (stream.max.partitions)");
      }
    }
  }

  /** The names of the topics that still exist. */
  List<String> topicNames() {
    return List.copyOf(topics.keySet());
  }

  /** The topics that still exist. */
  List<TopicImage> topics() {
    return List.copyOf(topics.values());
  }

  /** One of its topics; null if it has none of this name. */
  @Nullable TopicImage topic(String name) {
    return topics.get(name);
  }

  /**
   * @throws StreamException if the client has lost its right to the group or to a topic
   */
  void requireAllowed() {
    ClientAccess client = access.client();
    client.requireStill(Operation.READ, ResourceType.GROUP, access.worker().groupId());
    topics.keySet().forEach(name -> client.require(Operation.READ, ResourceType.TOPIC, name));
  }

  /**
   * Adds new partitions, drops deleted topics and follows those that are created again; returns
   * whether a topic is left.
   *
   * @throws StreamException LIMIT_EXCEEDED if the partitions have become too many
   */
  boolean onImage() {
    for (TopicImage known : List.copyOf(topics.values())) {
      TopicImage topic = access.client().topic(Operation.READ, known.id());
      if (topic == null) {
        topics.remove(known.name().value());
        deleted.add(known.name().value());
        sources.keySet().removeIf(partition -> partition.topicId().equals(known.id()));
      } else if (topic.partitions().size() != known.partitions().size()) {
        topics.put(topic.name().value(), topic);
        addPartitions(topic);
      }
    }
    for (String name : List.copyOf(deleted)) {
      TopicImage topic = access.client().topic(Operation.READ, name);
      if (topic != null) {
        deleted.remove(name);
        follow(topic);
      }
    }
    return !topics.isEmpty();
  }

  /** All records of a topic that was created again are newer than the worker. */
  private void follow(TopicImage topic) {
    topics.put(topic.name().value(), topic);
    addPartitions(topic);
    List<Source> added =
        sources.values().stream().filter(source -> source.topic.equals(topic.name())).toList();
    added.forEach(source -> source.isNew = true);
    new Start(added).pump.run();
  }

  /**
   * Makes a new queue begin in all partitions, so that it gets what is written from then on. Each
   * is asked by itself, since a fetch ends with the first that has records. Those that do not
   * answer in time begin with a later fetch. It never fails.
   */
  Future<Void> begin() {
    Start start = new Start(sources.values());
    start.pump.run();
    return start.done.future();
  }

  /** The first requests to all partitions, which take nothing. */
  private final class Start {
    private final Deque<Source> left;
    private final long deadlineNanos = access.attemptDeadline(0);
    private final Promise<Void> done = Promise.promise();
    private final Pump pump = new Pump(this::step);
    private int unanswered;

    Start(Collection<Source> asked) {
      this.left = new ArrayDeque<>(asked);
    }

    private void step() {
      while (unanswered < MAX_STARTING && !left.isEmpty() && !isClosed) {
        unanswered++;
        ask(left.remove());
      }
      if (unanswered == 0) {
        done.tryComplete();
      }
    }

    private void ask(Source source) {
      ShareLimits limits =
          new ShareLimits(0, 0, false, Integer.MAX_VALUE, fromEarliest || source.isNew);
      access
          .send(access.request(List.of(source.entry), limits, 0, ""))
          .onSuccess(results -> onAnswer(source, results.get(0).fetched().error()));
    }

    private void onAnswer(Source source, ErrorCode error) {
      boolean isWanted =
          source.isNew
              ? sources.containsKey(source.entry.partition())
              : deadlineNanos - loop.nowNanos() > 0;
      if (error.retriable() && isWanted && !isClosed) {
        loop.after(RETRY_MS, () -> ask(source));
      } else {
        source.isNew = false;
        unanswered--;
        pump.run();
      }
    }
  }

  int partitionCount() {
    return sources.size();
  }

  FetchNumbers numbers() {
    return numbers;
  }

  boolean isFetching() {
    return fetch != null;
  }

  /**
   * Locks records, no more bytes than the client's quota allows at once. A fetch that was to wait
   * does not end empty at once, so the next may follow without a pause, unless a last attempt is
   * next. Until that is taken only its partition is asked, so that the hand empties.
   *
   * @param waitMs at most {@link #WAIT_MS}
   * @param whenDone may be called before this returns
   */
  void fetch(int maxRecords, int maxBytes, int waitMs, Hand hand, Consumer<Outcome> whenDone) {
    int allowedBytes = access.client().quotas().burst(QuotaKey.CONSUMER_BYTE_RATE);
    boolean awaitsLastAttempt = sources.values().stream().anyMatch(each -> each.isLastAttemptNext);
    Fetch next = new Fetch(awaitsLastAttempt ? 0 : waitMs, whenDone);
    fetch = next;
    next.send(
        new ShareLimits(
            maxRecords,
            Math.max(1, Math.min(maxBytes, allowedBytes)),
            false,
            Integer.MAX_VALUE,
            fromEarliest,
            hand),
        awaitsLastAttempt);
  }

  /** Ends the wait of the fetch; its outcome follows. */
  void finish() {
    if (fetch != null && fetch.pending != null) {
      fetch.isCutShort = true;
      fetch.pending.finish();
    }
  }

  /**
   * Ends the fetch without an outcome; completes when the records that it has locked are returned.
   */
  Future<Void> close() {
    isClosed = true;
    if (fetch == null) {
      ended.tryComplete();
    }
    finish();
    return ended.future();
  }

  /** The reason why no records came: a failure that does not pass, or one of all partitions. */
  Optional<StreamException> obstacle() {
    List<StreamException> all =
        sources.values().stream().map(source -> source.failure).filter(Objects::nonNull).toList();
    return all.stream()
        .filter(failure -> !failure.retriable() || all.size() == sources.size())
        .findFirst();
  }

  /** One fetch. */
  private final class Fetch {
    private final long beganNanos = loop.nowNanos();
    private final ClusterImage image = loop.image();
    private final long number = numbers.current();
    private final List<Source> asked = new ArrayList<>(sources.size());
    private final List<StreamException> failures = new ArrayList<>(0);
    private final int waitMs;
    private final Consumer<Outcome> whenDone;
    private ShareClient.@Nullable Pending pending;
    private boolean isCutShort;
    private final List<Future<?>> returned = new ArrayList<>(0);

    Fetch(int waitMs, Consumer<Outcome> whenDone) {
      this.waitMs = waitMs;
      this.whenDone = whenDone;
    }

    void send(ShareLimits limits, boolean awaitsLastAttempt) {
      List<ShareRequest.Entry> entries = new ArrayList<>(sources.size());
      for (Source source : sources.values()) {
        if (source.isNew || source.isLastAttemptNext != awaitsLastAttempt) {
          continue;
        }
        if (source.failure == null
            || beganNanos - source.retryNanos >= 0
            || loop.leaderEpoch(source.entry.partition()) != source.failedLeaderEpoch) {
          asked.add(source);
          entries.add(source.entry);
        }
      }
      if (entries.isEmpty()) {
        onResults(List.of());
      } else {
        ShareRequest request = access.inFetch(number).request(entries, limits, waitMs, "");
        pending = loop.clients().shares().exchange(request, this::onResults);
      }
    }

    private void onResults(List<ShareResult> results) {
      List<QueueDelivery> deliveries = new ArrayList<>(2);
      boolean hasAskedAll = asked.size() == sources.size();
      boolean isLastAttempt = false;
      for (int i = 0; i < results.size(); i++) {
        Source source = asked.get(i);
        ShareResult.Fetched fetched = results.get(i).fetched();
        isLastAttempt |= fetched.isLastAttempt();
        source.isLastAttemptNext = fetched.isLastAttempt() && fetched.acquired().isEmpty();
        if (fetched.error() != ErrorCode.NONE) {
          hasAskedAll = false;
          onFailure(source, fetched);
          if (number == FetchNumbers.NONE) {
            returnUnsent(source, fetched.acquired());
          } else {
            disown(source);
          }
          continue;
        }
        source.failure = null;
        source.disowned = null;
        if (fetched.slice().isPresent()) {
          deliveries.add(
              new QueueDelivery(
                  source.topic,
                  source.entry.partition(),
                  fetched.slice().get(),
                  fetched.acquired(),
                  fetched.lockMs()));
        }
      }
      if (!deliveries.isEmpty() || !returned.isEmpty()) {
        numbers.onUsed();
      }
      boolean isEmpty = deliveries.isEmpty() && !isCutShort && !isLastAttempt && waitMs > 0;
      Outcome outcome = new Outcome(deliveries, isEmpty && hasAskedAll, isLastAttempt, failures);
      if (isEmpty && elapsedMs(beganNanos) < waitMs / 2) {
        loop.after(RETRY_MS, () -> end(outcome));
      } else {
        end(outcome);
      }
    }

    private void end(Outcome outcome) {
      fetch = null;
      if (!isClosed) {
        whenDone.accept(outcome);
        return;
      }
      for (QueueDelivery each : outcome.deliveries()) {
        each.slice().release();
        returned.add(access.giveUp(each.partition(), each.acquired(), AcknowledgeType.UNDELIVERED));
      }
      Future.join(returned).onComplete(done -> ended.tryComplete());
    }

    /**
     * Returns whatever a failed fetch has locked. The call for the next failure in a row includes
     * this one, and ends it.
     */
    private void disown(Source source) {
      long first = source.disowned == null ? number : source.disowned.firstOffset();
      Acknowledgement fetches = Acknowledgement.disown(first, number);
      source.disowned = fetches;
      Promise<Void> done = Promise.promise();
      returned.add(done.future());
      loop.after(DISOWN_WAIT_MS, done::tryComplete);
      AcknowledgeCall.disown(
              access,
              Map.of(source.entry.partition(), List.of(fetches)),
              () -> {
                Acknowledgement latest = source.disowned;
                return latest == null || latest.firstOffset() != first || latest.equals(fetches);
              })
          .onComplete(answered -> done.tryComplete());
    }

    /** Only the very next leader is told: a later one may have taken over another worker's lock. */
    private void returnUnsent(Source source, List<AcquiredRecords> records) {
      PartitionId partition = source.entry.partition();
      int nextEpoch = source.failedLeaderEpoch + 1;
      returned.add(
          AcknowledgeCall.giveUp(
              access,
              partition,
              records,
              AcknowledgeType.UNSENT,
              () -> loop.leaderEpoch(partition) <= nextEpoch));
    }

    private void onFailure(Source source, ShareResult.Fetched fetched) {
      if (source.failure == null) {
        source.failures = 0;
        source.failingSinceNanos = beganNanos;
        source.isReported = false;
      }
      PartitionId partition = source.entry.partition();
      StreamException failure =
          new StreamException(
              fetched.error(),
              "%s-%s: %s".formatted(source.topic, partition.partition(), fetched.reason()));
      source.failure = failure;
      // That of the leader that was asked; another may have taken over meanwhile.
      source.failedLeaderEpoch =
          image.partition(partition).map(PartitionImage::leaderEpoch).orElse(-1);
      // A leader that does not answer holds up the fetch from the others as well.
      source.retryNanos =
          loop.inMs(
              fetched.error() == ErrorCode.REQUEST_TIMED_OUT
                  ? BACKOFF.longestMs()
                  : BACKOFF.delayMs(++source.failures));
      boolean lasts = elapsedMs(source.failingSinceNanos) >= loop.limits().requestTimeoutMs();
      if (!source.isReported && (lasts || !failure.retriable())) {
        source.isReported = true;
        failures.add(failure);
      }
    }

    private long elapsedMs(long sinceNanos) {
      return TimeUnit.NANOSECONDS.toMillis(loop.nowNanos() - sinceNanos);
    }
  }
}
