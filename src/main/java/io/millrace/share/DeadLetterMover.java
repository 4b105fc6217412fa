package io.millrace.share;

import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.RequestSizes;
import io.millrace.model.config.ShareSettings;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.model.share.RecordState;
import io.millrace.model.share.Run;
import io.millrace.model.share.ShareObstacle;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The mover of a partition's dead letters to their topic, one batch at a time. A record is
 * committed as MOVING, then copied with acks=all, and only then finished: a failure in between can
 * copy it twice, and never loses it. Before the copy, it ends the outputs of the jobs.
 */
final class DeadLetterMover {
  private static final Logger LOG = LoggerFactory.getLogger(DeadLetterMover.class);
  private static final int MAX_RECORDS = 2_000;
  private static final int MAX_PURGED_RUNS = 100_000;
  private static final int READ_BYTES = 1 << 20;
  private static final long RETRY_MS = 1_000;

  private final String groupId;
  private final TopicId topicId;
  private final SharePartition partition;
  private final StateWriter writer;
  private final ShareLog log;
  private final ShareContext context;
  private final Runnable whenMoved;
  private boolean isMoving;

  /** The records whose outputs are ended already, if their copy has failed. */
  private List<Run> withoutOutputs = List.of();

  /** The purged jobs whose outputs are not ended yet, in the order of their offsets. */
  private List<Run> purged = List.of();

  private long retryNanos;

  /**
   * @param whenMoved called when records were finished, and with that have freed their keys
   */
  DeadLetterMover(
      String groupId,
      TopicId topicId,
      SharePartition partition,
      StateWriter writer,
      ShareLog log,
      ShareContext context,
      Runnable whenMoved) {
    this.groupId = groupId;
    this.topicId = topicId;
    this.partition = partition;
    this.writer = writer;
    this.log = log;
    this.context = context;
    this.whenMoved = whenMoved;
    this.retryNanos = context.inMs(0);
    partition.endOutputsIf(() -> !outputTopics(context, groupId).isEmpty());
  }

  /** Moves the next dead letters, if there are any and it is time. */
  void run() {
    Runs runs = partition.backlog().runs();
    boolean hasWork = runs.count(RecordState.MOVING) > 0 || !purged.isEmpty();
    if (isMoving || !hasWork || !context.hasPassed(retryNanos)) {
      return;
    }
    isMoving = true;
    List<Run> moving = runs.find(RecordState.MOVING, 0, Runs.NONE, MAX_RECORDS);
    writer.whenWritten(
        failure -> {
          if (failure == null && moving.isEmpty()) {
            endOutputsOfPurged();
          } else if (failure == null) {
            endOutputs(moving);
          }
        });
  }

  /**
   * Purges as {@link SharePartition#purge} does, and ends the outputs of the jobs that have run.
   */
  long purge(long first, long last) {
    if (outputTopics(context, groupId).isEmpty()) {
      return partition.purge(first, last);
    }
    Runs runs = partition.backlog().runs();
    List<Run> begun =
        Stream.of(RecordState.DELAYED, RecordState.AVAILABLE)
            .flatMap(state -> runs.find(state, first, last, MAX_PURGED_RUNS).stream())
            .filter(run -> run.state() == RecordState.DELAYED || run.deliveryCount() > 0)
            .toList();
    long count = partition.purge(first, last);
    purged =
        Stream.concat(purged.stream(), begun.stream())
            .limit(MAX_PURGED_RUNS)
            .sorted(Comparator.comparingLong(Run::firstOffset))
            .toList();
    return count;
  }

  private void endOutputsOfPurged() {
    List<TopicImage> topics = outputTopics(context, groupId);
    long logStart = log.end(Isolation.UNCOMMITTED).logStartOffset();
    purged = topics.isEmpty() ? List.of() : without(purged, 0, logStart - 1);
    if (purged.isEmpty()) {
      done();
      return;
    }
    List<Run> next = purged.stream().limit(MAX_RECORDS).toList();
    endOutputs(
        topics,
        next,
        ended -> {
          purged = without(purged, ended.getFirst().firstOffset(), ended.getLast().lastOffset());
          done();
        });
  }

  /** The runs without these offsets. No run may lie on both sides of them. */
  private static List<Run> without(List<Run> runs, long first, long last) {
    return runs.stream()
        .filter(run -> run.firstOffset() < first || run.lastOffset() > last)
        .map(
            run ->
                run.firstOffset() < first
                    ? run
                    : run.of(Math.max(run.firstOffset(), last + 1), run.lastOffset()))
        .toList();
  }

  private static List<TopicImage> outputTopics(ShareContext context, String groupId) {
    return context.image().get().topics().stream()
        .filter(topic -> groupId.equals(topic.settings().get(TopicSettings.OUTPUT_QUEUE)))
        .filter(topic -> topic.readOnlyMirror().isEmpty())
        .toList();
  }

  private void endOutputs(List<Run> moving) {
    List<TopicImage> topics = outputTopics(context, groupId);
    if (topics.isEmpty() || !withoutOutputs.isEmpty()) {
      move(topics.isEmpty() ? moving : withoutOutputs);
      return;
    }
    endOutputs(
        topics,
        moving,
        ended -> {
          withoutOutputs = ended;
          move(ended);
        });
  }

  /** Ends the outputs of the first few of these jobs, and passes those jobs on. */
  private void endOutputs(List<TopicImage> topics, List<Run> runs, Consumer<List<Run>> then) {
    long first = runs.getFirst().firstOffset();
    long last = runs.getLast().lastOffset();
    log.read(
        first,
        last,
        READ_BYTES,
        Isolation.UNCOMMITTED,
        result -> {
          RecordSlice slice = sliceOf(result, first);
          if (slice == null) {
            return;
          }
          long budgetBytes = context.decompressionBudgetBytes();
          context.run(
              () ->
                  DeadJobs.of(slice, Batch.of(result, slice, last, READ_BYTES), runs, budgetBytes),
              jobs -> {
                slice.release();
                endOutputs(topics, jobs, then);
              },
              cause -> {
                slice.release();
                failed("cannot read offset %s: %s".formatted(first, cause.getMessage()));
              });
        });
  }

  private void endOutputs(List<TopicImage> topics, DeadJobs jobs, Consumer<List<Run>> then) {
    context
        .peers()
        .failOutputs(
            topics,
            jobs.reasons(),
            error -> {
              if (error.isError()) {
                failed("cannot end the outputs of dead letters: " + error.reason());
              } else {
                then.accept(jobs.runs());
              }
            });
  }

  private void move(List<Run> moving) {
    TopicName name = partition.config().deadLetterTopic().orElse(null);
    if (name == null) {
      moving.forEach(run -> finish(run.firstOffset(), run.lastOffset(), partition::onDead));
      done();
      return;
    }
    TopicImage topic = context.image().get().topic(name).orElse(null);
    if (topic == null) {
      create(name);
    } else if (name.equals(log.name().topic())) {
      failed(
          "topic '%s' cannot take its own dead letters; change errors.deadletterqueue.topic.name"
              .formatted(name));
    } else if (!topic.settings().get(TopicSettings.DEAD_LETTERS)) {
      failed(
          "topic '%s' takes no dead letters; set its %s=true"
              .formatted(name, TopicSettings.DEAD_LETTERS));
    } else if (context
        .settings()
        .ofTopic(topic)
        .get(TopicSettings.CLEANUP_POLICY)
        .contains(TopicSettings.CleanupPolicy.COMPACT)) {
      failed(
          "topic '%s' is compacted, which would remove dead letters; set its cleanup.policy=delete"
              .formatted(name));
    } else {
      long first = moving.get(0).firstOffset();
      // Only a read of committed records tells which transactions were aborted.
      boolean isStable = first < log.end(Isolation.COMMITTED).offset();
      log.read(
          first,
          moving.get(moving.size() - 1).lastOffset(),
          READ_BYTES,
          isStable ? Isolation.COMMITTED : Isolation.UNCOMMITTED,
          result -> copy(result, isStable, moving, topic));
    }
  }

  private void create(TopicName name) {
    String missing =
        "topic '%s' does not exist; create it with %s=true"
            .formatted(name, TopicSettings.DEAD_LETTERS);
    if (!context.settings().get(ShareSettings.ERRORS_DEADLETTERQUEUE_AUTO_CREATE_TOPICS_ENABLE)
        || !name.value()
            .startsWith(
                context.settings().get(ShareSettings.ERRORS_DEADLETTERQUEUE_TOPIC_NAME_PREFIX))) {
      failed(missing);
      return;
    }
    context
        .peers()
        .createTopic(
            name,
            error -> {
              if (error.isError() && error.code() != ErrorCode.TOPIC_ALREADY_EXISTS) {
                failed("cannot create topic '%s': %s".formatted(name, error.reason()));
              } else {
                isMoving = false;
              }
            });
  }

  /** The records of a read; null if it has none, which ends this move. */
  private @Nullable RecordSlice sliceOf(ReadResult result, long first) {
    RecordSlice slice = result.slice().orElse(null);
    if (slice == null && result.logStartOffset() > first) {
      partition.onLogStart(result.logStartOffset());
      done();
    } else if (slice == null) {
      failed(
          "cannot read offset %s: %s"
              .formatted(
                  first,
                  result.error() == ErrorCode.NONE
                      ? "the log returns no record yet"
                      : result.reason()));
    }
    return slice;
  }

  private void copy(ReadResult result, boolean isStable, List<Run> moving, TopicImage topic) {
    long first = moving.get(0).firstOffset();
    RecordSlice slice = sliceOf(result, first);
    if (slice == null) {
      return;
    }
    int maxBytes =
        Math.min(
            context.settings().ofTopic(topic).get(TopicSettings.MAX_MESSAGE_BYTES),
            RequestSizes.batchBytes(context.settings().ofBroker()));
    DeadLetterBatch.Form form =
        new DeadLetterBatch.Form(
            groupId,
            log.name(),
            topicId,
            isStable,
            context.settings().ofTopic(topic).get(TopicSettings.COMPRESSION_TYPE)
                == TopicSettings.BrokerCompression.PRODUCER,
            reasonsOf(moving),
            partition.config().copiesDeadLetters(),
            maxBytes,
            context.time().wallClockMs(),
            context.decompressionBudgetBytes());
    long last = moving.get(moving.size() - 1).lastOffset();
    context.run(
        () -> DeadLetterBatch.of(slice, Batch.of(result, slice, last, READ_BYTES), moving, form),
        batch -> {
          slice.release();
          append(batch, moving, topic);
        },
        cause -> {
          slice.release();
          failed("cannot read offset %s: %s".formatted(first, cause.getMessage()));
        });
  }

  private Map<Long, String> reasonsOf(List<Run> moving) {
    return moving.stream()
        .flatMap(run -> LongStream.rangeClosed(run.firstOffset(), run.lastOffset()).boxed())
        .collect(Collectors.toMap(offset -> offset, partition::reasonOf));
  }

  private void append(DeadLetterBatch batch, List<Run> moving, TopicImage topic) {
    Runnable finish =
        () -> {
          batch.offsets().forEach(offset -> finish(offset, offset, partition::onDead));
          moving.forEach(
              run ->
                  finish(
                      run.firstOffset(),
                      Math.min(run.lastOffset(), batch.lastOffset()),
                      partition::onDeleted));
          done();
        };
    ByteBuffer bytes = batch.bytes();
    if (bytes == null) {
      finish.run();
      return;
    }
    PartitionId target = topic.partitionId(log.name().partition() % topic.partitions().size());
    context
        .peers()
        .append(
            target,
            bytes,
            result -> {
              if (result.error() == ErrorCode.NONE) {
                finish.run();
              } else {
                failed(
                    "topic '%s' refuses dead letters: %s".formatted(topic.name(), result.reason()));
              }
            });
  }

  /** The log may have deleted some of the records meanwhile, which has finished them. */
  private void finish(long first, long last, Consumer<Run> how) {
    partition.backlog().runs().find(RecordState.MOVING, first, last, Long.MAX_VALUE).forEach(how);
  }

  private void done() {
    withoutOutputs = List.of();
    isMoving = false;
    partition.obstacles().clear(ShareObstacle.DEAD_LETTER_TOPIC);
    writer.flushSoon();
    whenMoved.run();
  }

  private void failed(String reason) {
    isMoving = false;
    retryNanos = context.inMs(RETRY_MS);
    if (partition.obstacles().note(ShareObstacle.DEAD_LETTER_TOPIC, reason)) {
      LOG.warn(
          "cannot move dead letters, will retry: group={} topic={} partition={} cause={}",
          groupId,
          log.name().topic(),
          log.name().partition(),
          reason);
    }
  }
}
