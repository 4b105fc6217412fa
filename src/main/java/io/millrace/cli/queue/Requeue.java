package io.millrace.cli.queue;

import io.millrace.cli.queue.DeadLetter.Origin;
import io.millrace.client.Admin;
import io.millrace.client.BlockingProducer;
import io.millrace.client.CommittedOffset;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.GroupPositions;
import io.millrace.client.ProducerRecord;
import io.millrace.client.Transaction;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.share.DeadLetterCause;
import io.millrace.model.share.QueueHeaders;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The writes of one {@code queue requeue}. The position in the dead-letter topic is in the same
 * transactions as the records, so that none is written twice or left out.
 */
final class Requeue {
  /** The size from which a transaction takes no further record. */
  private static final int TRANSACTION_BYTES = 256 << 10;

  private static final Set<ErrorCode> OF_ONE_RECORD =
      Set.of(ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.INVALID_RECORD, ErrorCode.LIMIT_EXCEEDED);

  /**
   * After other failures the letters may be written, by this run or by one that has replaced it.
   */
  private static final Set<ErrorCode> NOT_WRITTEN =
      Set.of(
          ErrorCode.NOT_FOUND,
          ErrorCode.TOPIC_AUTHORIZATION_FAILED,
          ErrorCode.GROUP_AUTHORIZATION_FAILED,
          ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);

  private final Options options;
  private final Admin admin;
  private final RequeueSource source;
  private final BlockingProducer producer;
  private final Consumer<String> warn;

  private final Set<String> topics = new TreeSet<>();
  private final Set<String> placedByKey = new HashSet<>();
  private long requeued;
  private long settled;

  record Options(String group, boolean skipsMissing, boolean force) {}

  /**
   * @param record null if the letter is passed over
   */
  private record Step(DeadLetter letter, @Nullable ProducerRecord record) {}

  Requeue(
      Options options,
      Admin admin,
      RequeueSource source,
      BlockingProducer producer,
      Consumer<String> warn) {
    this.options = options;
    this.admin = admin;
    this.source = source;
    this.producer = producer;
    this.warn = warn;
  }

  long requeued() {
    return requeued;
  }

  /** The number of letters that were passed over since the queue had redelivered or purged them. */
  long settled() {
    return settled;
  }

  /** The topics that got records. */
  Set<String> topics() {
    return topics;
  }

  /** Writes those of these letters that are the queue's, and moves the position behind them. */
  void write(List<DeadLetter> letters, GroupPositions member) throws InterruptedException {
    new Round(member).run(letters);
  }

  private boolean isOwn(DeadLetter letter) {
    return options.group().equals(letter.header(QueueHeaders.GROUP));
  }

  /** Some letters that are claimed together. */
  private final class Round {
    private final GroupPositions member;
    private final RequeueClaims claims = new RequeueClaims(admin, options.group());
    private final Set<Origin> unwritten = new LinkedHashSet<>();
    private final List<Step> unsent = new ArrayList<>();
    private long unsentBytes;

    Round(GroupPositions member) {
      this.member = member;
    }

    void run(List<DeadLetter> letters) throws InterruptedException {
      for (DeadLetter letter : letters) {
        Origin origin = letter.origin().orElse(null);
        if (origin != null && isOwn(letter) && source.isOfPresentTopic(origin)) {
          unwritten.add(origin);
        }
      }
      try {
        claims.claim(List.copyOf(unwritten));
        for (DeadLetter letter : letters) {
          ProducerRecord record = isOwn(letter) ? recordOf(letter) : null;
          long bytes = record == null ? 0 : sizeOf(record);
          if (unsentBytes + bytes > TRANSACTION_BYTES) {
            flush();
          }
          unsent.add(new Step(letter, record));
          unsentBytes += bytes;
        }
        flush();
      } catch (StreamException e) {
        if (OF_ONE_RECORD.contains(e.code()) || NOT_WRITTEN.contains(e.code())) {
          claims.unclaim(List.copyOf(unwritten));
        } else if (!unwritten.isEmpty()) {
          warn.accept(
              "run this command again: 'queue redeliver' leaves out the dead letters that it has begun with");
        }
        throw e;
      }
    }

    private @Nullable ProducerRecord recordOf(DeadLetter letter) throws InterruptedException {
      Origin origin = letter.origin().orElse(null);
      if (origin == null) {
        refuse(letter, ErrorCode.NOT_FOUND, "does not name its origin");
        return null;
      } else if (claims.verdictOn(origin) == RequeueClaims.Verdict.UNFINISHED) {
        flush();
        throw new StreamException(
            ErrorCode.NOT_FOUND,
            letter
                + " is of a redelivered job that is not done yet, and is needed if the topic removes that job; run this command again once a worker has had it, or 'millrace queue purge' has given it up");
      } else if (claims.verdictOn(origin) == RequeueClaims.Verdict.SETTLED) {
        settled++;
        return null;
      }
      RequeueSource.Found found = source.find(letter, origin);
      switch (found) {
        case RequeueSource.Whole whole -> {
          if (claims.verdictOn(origin) == RequeueClaims.Verdict.FORGOTTEN && !options.force()) {
            // Also with --skip-missing, which would drop every letter after a restore.
            flush();
            throw new StreamException(
                ErrorCode.NOT_FOUND,
                "%s may have been redelivered: the queue does not remember it, as after a restore, a failover, a reset or a deletion; --force writes such letters, whose jobs may then run twice, and 'millrace group reset %s --topic %s' can move past them. --force also writes letters that may be erased or of aborted transactions"
                    .formatted(letter, member.group(), letter.copy().topic()));
          }
          return written(letter, origin, whole.record());
        }
        case RequeueSource.Missing missing ->
            refuse(letter, ErrorCode.NOT_FOUND, missing.problem());
        case RequeueSource.Erased _ ->
            leaveOut(letter, "is of an erased record; erase it in that topic too");
        default -> leaveOut(letter, "is of an aborted transaction");
      }
      return null;
    }

    private ProducerRecord written(DeadLetter letter, Origin origin, ConsumerRecord record)
        throws InterruptedException {
      String topic = origin.partition().topic().value();
      boolean moves =
          !source.hasPartition(origin) || (record.key() != null && claims.hasMovedKey(origin));
      if (moves && placedByKey.add(topic)) {
        warn.accept(
            "the partitions of '%s' have changed; records go to where the default partitioner puts their keys now"
                .formatted(topic));
      }
      // With that header the record would be a dead letter again at once.
      boolean hadInvalidTime =
          DeadLetterCause.INVALID_DUE_TIME.sentence().equals(letter.header(QueueHeaders.MESSAGE));
      return new ProducerRecord(
          topic,
          moves ? ProducerRecord.ANY_PARTITION : origin.partition().partition(),
          ProducerRecord.NOW,
          record.key(),
          record.value(),
          record.headers().stream()
              .filter(header -> !hadInvalidTime || !header.key().equals(QueueHeaders.DELIVER_AT))
              .filter(header -> !header.key().startsWith(QueueHeaders.DEAD_LETTER_PREFIX))
              .toList());
    }

    /** Ends the run before a letter, unless that may be left out. */
    private void refuse(DeadLetter letter, ErrorCode code, String problem)
        throws InterruptedException {
      if (!options.skipsMissing()) {
        flush();
        throw new StreamException(code, letter + " " + problem + "; --skip-missing leaves it out");
      }
      leaveOut(letter, problem);
    }

    private void leaveOut(DeadLetter letter, String problem) throws InterruptedException {
      claims.unclaim(letter.origin().stream().toList());
      warn.accept("left out: " + letter + " " + problem);
    }

    private void flush() throws InterruptedException {
      List<Step> steps = List.copyOf(unsent);
      unsent.clear();
      unsentBytes = 0;
      if (!steps.isEmpty()) {
        send(steps);
      }
    }

    /** A refused transaction is halved until the letter is found that it fails for. */
    private void send(List<Step> steps) throws InterruptedException {
      try {
        commit(steps);
      } catch (StreamException e) {
        if (!OF_ONE_RECORD.contains(e.code())) {
          throw e;
        } else if (steps.size() > 1) {
          send(steps.subList(0, steps.size() / 2));
          send(steps.subList(steps.size() / 2, steps.size()));
        } else {
          DeadLetter letter = steps.get(0).letter();
          refuse(
              letter,
              e.code(),
              "cannot be written (%s); 'queue redeliver' needs no write".formatted(e.getMessage()));
          commit(List.of(new Step(letter, null)));
        }
      }
    }

    private void commit(List<Step> steps) throws InterruptedException {
      Map<TopicPartition, CommittedOffset> reached = new HashMap<>();
      steps.forEach(
          step ->
              reached.put(
                  step.letter().partition(),
                  new CommittedOffset(step.letter().copy().offset() + 1, -1, "")));
      List<ProducerRecord> records =
          steps.stream().map(Step::record).filter(Objects::nonNull).toList();
      producer.sendTransaction(
          Transaction.of(records)
              .withPositions(
                  new GroupPositions(
                      member.group(), member.memberId(), member.memberEpoch(), reached)));
      requeued += records.size();
      records.forEach(record -> topics.add(record.topic()));
      steps.stream()
          .filter(step -> step.record() != null)
          .forEach(step -> step.letter().origin().ifPresent(unwritten::remove));
    }
  }

  private static long sizeOf(ProducerRecord record) {
    return sizeOf(record.key())
        + sizeOf(record.value())
        + record.headers().stream()
            .mapToLong(header -> header.key().length() + sizeOf(header.value()))
            .sum();
  }

  private static long sizeOf(@Nullable ByteBuffer bytes) {
    return bytes == null ? 0 : bytes.remaining();
  }
}
