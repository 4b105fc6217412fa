package io.millrace.client;

import io.millrace.client.PendingResults.Assignment;
import io.millrace.client.PendingResults.Step;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.vertx.core.AsyncResult;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * The transactions of {@link Consumer#transform}. One is under way at a time, and the next takes
 * what has finished meanwhile. Each names the member, so the group refuses it once another member
 * may have its partitions (KIP-447).
 *
 * <p>The group cannot fence a member against itself. A member that reconnects during a transaction
 * may get its partitions back at the offsets before it, and would write those results again. So
 * after such a transaction, or one whose outcome is unknown, the consumer joins as a new member.
 *
 * <p>Threading: the loop.
 */
final class ResultCommitter implements Committer {
  /** The wait for an output topic that was just created. All partitions wait meanwhile. */
  private static final int NEW_TOPIC_MS = 1_000;

  /** The errors after which this member does not know the group's offsets. */
  private static final Set<ErrorCode> IN_DOUBT =
      Set.of(
          ErrorCode.UNKNOWN_OUTCOME,
          ErrorCode.ILLEGAL_GENERATION,
          ErrorCode.UNKNOWN_MEMBER_ID,
          ErrorCode.FENCED_INSTANCE_ID);

  /** The errors that neither a retry nor a skipped record can end. */
  private static final Set<ErrorCode> FATAL =
      Set.of(
          ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
          ErrorCode.GROUP_AUTHORIZATION_FAILED,
          ErrorCode.TOPIC_AUTHORIZATION_FAILED,
          ErrorCode.AUTHENTICATION_FAILED,
          ErrorCode.PRODUCER_FENCED,
          ErrorCode.UNSUPPORTED_VERSION);

  private final EventLoop loop;
  private final ConsumerStream stream;
  private final GroupMembership group;
  private final Producer producer;
  private final JitteredBackoff backoff;
  private final PendingResults results;
  private final Map<TopicPartition, Source> sources = new LinkedHashMap<>();
  private Completable<Map<TopicPartition, CommittedOffset>> onCommit = (offsets, failure) -> {};
  private Runnable onRoom = () -> {};
  private Handler<Throwable> onFatal = failure -> {};
  private boolean isAttached; // False before the start, and after the end.
  private String memberInDoubt = "";
  private boolean isBusy; // With a transaction, or the backoff after it.
  private int failures;

  private record Source(WorkerPartition partition, Assignment results) {}

  /**
   * @param producers makes a producer on this loop, with these settings over the application's
   */
  ResultCommitter(
      SettingValues settings,
      EventLoop loop,
      ConsumerStream stream,
      RandomGenerator random,
      Function<Map<String, String>, Producer> producers) {
    this.loop = loop;
    this.stream = stream;
    this.group = Objects.requireNonNull(stream.group());
    this.backoff = JitteredBackoff.ofRetries(settings, random);
    this.results =
        new PendingResults(
            settings.get(ConsumerSettings.MAX_POLL_BYTES), loop.callbacks().executor(loop));
    Map<String, String> own = new HashMap<>(settings.given());
    own.keySet().retainAll(ProducerSettings.all().stream().map(Setting::name).toList());
    own.put(
        ProducerSettings.TRANSACTIONAL_ID.name(),
        settings.get(ConsumerSettings.GROUP_ID)
            + "-"
            + new UUID(random.nextLong(), random.nextLong()));
    own.put(ProducerSettings.MAX_BLOCK_MS.name(), String.valueOf(NEW_TOPIC_MS));
    // The pending results have a limit of their own.
    own.put(ProducerSettings.BUFFER_MEMORY.name(), String.valueOf(Integer.MAX_VALUE));
    this.producer = producers.apply(own);
  }

  @Override
  public void attach(
      int intervalMs,
      Completable<Map<TopicPartition, CommittedOffset>> onCommit,
      Runnable onRoom,
      Handler<Throwable> onFatal) {
    this.onCommit = onCommit;
    this.onRoom = onRoom;
    this.onFatal = onFatal;
    isAttached = true;
    group.offsets().stopAutomaticCommits();
  }

  @Override
  public void onAssigned(TopicPartition name, WorkerPartition partition) {
    drop(Set.of(name));
    ConsumerPositions.Place start =
        Objects.requireNonNull(stream.delivery().delivered().place(name));
    Assignment assignment = results.new Assignment(name, start.upTo(Long.MAX_VALUE));
    assignment.moveTo(assignment.committed());
    partition.writeTo(assignment, start);
    sources.put(name, new Source(partition, assignment));
  }

  @Override
  public void drop(Set<TopicPartition> partitions) {
    partitions.stream()
        .map(sources::remove)
        .filter(Objects::nonNull)
        .forEach(source -> source.results().drop());
  }

  @Override
  public void proceed(Set<TopicPartition> urgent) {
    if (isBusy || !isAttached || !stream.isOpen()) {
      return;
    }
    GroupPositions member = group.positions();
    if (member.memberId().equals(memberInDoubt)) {
      // Not at once, since the application's listener may be about to hear of an assignment.
      isBusy = true;
      loop.execute(this::rejoin);
      return;
    }
    new LinkedHashMap<>(sources).forEach(this::passOffsetsWithoutRecords);
    List<Step> steps = results.next();
    if (!steps.isEmpty()) {
      send(member, steps);
    }
  }

  private void rejoin() {
    isBusy = false;
    if (stream.isOpen()) {
      stream.watch().rejoin();
    }
  }

  private void passOffsetsWithoutRecords(TopicPartition name, Source source) {
    ConsumerPositions.Place delivered = stream.delivery().delivered().place(name);
    if (delivered == null) {
      drop(Set.of(name)); // Its topic was deleted.
    } else if (source.partition().isIdle()) {
      source.results().moveTo(source.partition().advance(delivered));
    }
  }

  private void send(GroupPositions member, List<Step> steps) {
    List<ProducerRecord> records = new ArrayList<>();
    Map<TopicPartition, CommittedOffset> offsets = new HashMap<>();
    for (Step step : steps) {
      records.addAll(step.output().records());
      offsets.put(step.owner().name, step.position());
    }
    GroupPositions positions = member.withOffsets(offsets);
    isBusy = true;
    // Only the end of a move to another node shows whether the partitions were kept.
    producer
        .write(Transaction.of(records).withPositions(positions))
        .onComplete(
            outcome ->
                loop.execute(() -> stream.afterMove(() -> onOutcome(positions, steps, outcome))));
  }

  private void onOutcome(
      GroupPositions positions, List<Step> steps, AsyncResult<List<RecordMetadata>> outcome) {
    if (!isAttached) {
      return;
    }
    StreamException failure = outcome.failed() ? ClientExceptions.of(outcome.cause()) : null;
    boolean isInDoubt =
        steps.stream().anyMatch(step -> step.owner().isDropped())
            || (failure != null && IN_DOUBT.contains(failure.code()));
    if (isInDoubt) {
      memberInDoubt = positions.memberId();
    }
    isBusy = false;
    if (failure == null) {
      failures = 0;
      stream.connection().metrics().sent.addAndGet(outcome.result().size());
      results.onCommitted(steps, outcome.result());
    } else if (FATAL.contains(failure.code())) {
      end();
      onFatal.handle(failure);
    } else if (!isInDoubt) {
      onAborted(steps, failure);
    }
    onCommit.complete(positions.offsets(), failure);
    onRoom.run();
    proceed(Set.of());
  }

  private void onAborted(List<Step> steps, StreamException failure) {
    Step first = steps.get(0);
    boolean isRefused =
        !failure.retriable() || failure.code() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    if (!first.isRetry()) {
      results.shrink(steps);
    }
    if (isRefused && steps.size() == 1 && !first.output().records().isEmpty()) {
      results.onRefused(first, failure);
    } else if (!isRefused || steps.size() == 1) {
      isBusy = true;
      loop.schedule(backoff.delayMs(++failures), () -> isBusy = false);
    }
  }

  @Override
  public boolean isCommitted(Set<TopicPartition> of) {
    return of.stream()
        .map(sources::get)
        .allMatch(source -> source == null || source.results().isCommitted());
  }

  @Override
  public boolean outlastsLoss() {
    return false;
  }

  @Override
  public boolean hasRoom() {
    return results.hasRoom();
  }

  private void end() {
    isAttached = false;
    drop(Set.copyOf(sources.keySet()));
  }

  @Override
  public Future<Void> close() {
    end();
    // The runner has waited for the last transaction, and has logged it if that was in vain.
    return producer.close(Duration.ZERO).otherwiseEmpty();
  }
}
