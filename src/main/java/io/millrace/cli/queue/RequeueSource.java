package io.millrace.cli.queue;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.queue.DeadLetter.Origin;
import io.millrace.cli.records.RecordLookup;
import io.millrace.client.Admin;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.TopicDetails;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.share.QueueHeaders;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** The source of the records that {@code queue requeue} writes: the copies, or their originals. */
final class RequeueSource implements AutoCloseable {
  private final Admin admin;
  private final ClientOptions client;
  private final boolean force;
  private final Consumer<String> warn;
  private final Set<TopicName> unreadable = new HashSet<>();
  private final Map<String, RecordLookup> lookups = new HashMap<>();
  private final Map<TopicName, Optional<TopicDetails>> topics = new HashMap<>();

  private final ErasedOriginals erased;

  sealed interface Found {}

  record Whole(ConsumerRecord record) implements Found {}

  /**
   * @param problem the rest of a sentence that begins with the letter
   */
  record Missing(String problem) implements Found {}

  /** A record that readers of committed records must never get. */
  record Aborted() implements Found {}

  record Erased() implements Found {}

  /**
   * @param force whether a letter is taken whose original cannot be checked
   */
  RequeueSource(Admin admin, ClientOptions client, boolean force, Consumer<String> warn) {
    this.admin = admin;
    this.client = client;
    this.force = force;
    this.warn = warn;
    this.erased = new ErasedOriginals(() -> lookup("read_uncommitted"), warn);
  }

  private Optional<TopicDetails> topicOf(Origin origin) throws InterruptedException {
    TopicName name = origin.partition().topic();
    if (!topics.containsKey(name)) {
      topics.put(
          name,
          AdminSession.unless(
              ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
              admin.describeTopics(List.of(name)).map(all -> all.get(0))));
    }
    return topics.getOrDefault(name, Optional.empty());
  }

  /** Whether the topic of that name is known to be the one in which the record died. */
  boolean isOfPresentTopic(Origin origin) throws InterruptedException {
    return topicOf(origin)
        .filter(topic -> topic.topicId().toString().equals(origin.topicId()))
        .isPresent();
  }

  /** Whether the record's partition still exists, as far as its letter tells. */
  boolean hasPartition(Origin origin) throws InterruptedException {
    return (origin.topicId() == null || isOfPresentTopic(origin))
        && topicOf(origin)
            .filter(topic -> origin.partition().partition() < topic.partitions().size())
            .isPresent();
  }

  Found find(DeadLetter letter, Origin origin) throws InterruptedException {
    String transaction = letter.header(QueueHeaders.TRANSACTION);
    boolean isWhole = letter.header(QueueHeaders.OMITTED) == null;
    // Earlier releases, which wrote no topic id, did not mark uncommitted records either.
    boolean isCommitted = transaction == null && (origin.topicId() != null || force);
    if (QueueHeaders.ABORTED.equals(transaction)) {
      return new Aborted();
    } else if (topicOf(origin).isEmpty()) {
      return new Missing(
          "is of topic '%s', which does not exist".formatted(origin.partition().topic()));
    }
    Optional<Found> ofErasure = checkErasures(letter, origin);
    if (ofErasure.isPresent()) {
      return ofErasure.get();
    } else if (isWhole && isCommitted) {
      return new Whole(letter.copy());
    }
    Optional<ConsumerRecord> original =
        isWhole ? originalIfReadable(letter, origin) : original(letter, origin);
    if (original.isEmpty()) {
      if (!isWhole) {
        return new Missing("is no whole copy, and %s is gone".formatted(origin));
      }
      return transaction == null || force
          ? new Whole(letter.copy())
          : new Missing(
              "may be of an aborted transaction, and %s cannot be read; --force writes it, but also letters that may be erased or may have run already"
                  .formatted(origin));
    } else if (isCommitted) {
      return new Whole(original.get());
    }
    RecordLookup committed = lookup("read_committed");
    if (!committed.reaches(origin.partition(), origin.offset())) {
      return new Missing("is in or behind a transaction that is still open");
    }
    return committed.at(origin.partition(), origin.offset()).isEmpty()
        ? new Aborted()
        : new Whole(isWhole ? letter.copy() : original.get());
  }

  /** Empty unless an erasure keeps the letter from being written. */
  private Optional<Found> checkErasures(DeadLetter letter, Origin origin)
      throws InterruptedException {
    TopicDetails topic = topicOf(origin).orElseThrow();
    boolean isErasable = topic.settings().containsKey(TopicSettings.ERASURE_ENABLE.name());
    // A former mirror has the markers of its source, but not the setting.
    boolean mayBeMirror = force && !isOfPresentTopic(origin);
    TopicPartition partition = origin.partition();
    if (!(isErasable || mayBeMirror) || partition.partition() >= topic.partitions().size()) {
      return Optional.empty();
    }
    try {
      boolean isErased =
          !unreadable.contains(partition.topic())
              && original(letter, origin).isEmpty()
              && erased.includes(partition, origin.offset(), letter.copy().key());
      if (isErased) {
        return Optional.of(new Erased());
      }
    } catch (StreamException e) {
      onRefused(partition.topic(), e);
    }
    return unreadable.contains(partition.topic()) && !force
        ? Optional.of(
            new Missing(
                "may be of an erased record, and you may not read '%s'; ask for the permission Read on that topic. --force writes it, but also letters that may be of aborted transactions or may have run already"
                    .formatted(partition.topic())))
        : Optional.empty();
  }

  /** The original of a whole copy, which needs no right to read its topic. */
  private Optional<ConsumerRecord> originalIfReadable(DeadLetter letter, Origin origin)
      throws InterruptedException {
    TopicName topic = origin.partition().topic();
    try {
      return unreadable.contains(topic) ? Optional.empty() : original(letter, origin);
    } catch (StreamException e) {
      onRefused(topic, e);
      return Optional.empty();
    }
  }

  private void onRefused(TopicName topic, StreamException e) {
    if (e.code() != ErrorCode.TOPIC_AUTHORIZATION_FAILED) {
      throw e;
    }
    unreadable.add(topic);
    warn.accept(
        "you may not read '%s', so its dead letters are not checked for aborted transactions or erasures"
            .formatted(topic));
    close(); // The refusal has ended the reader.
    lookups.clear();
  }

  /** Without a topic id, a record that is newer than the letter is taken for another one. */
  private Optional<ConsumerRecord> original(DeadLetter letter, Origin origin)
      throws InterruptedException {
    if (!hasPartition(origin)) {
      return Optional.empty();
    }
    return lookup("read_uncommitted")
        .at(origin.partition(), origin.offset())
        .filter(
            found ->
                origin.topicId() != null
                    || force
                    || found.timestampMs() <= letter.copy().timestampMs())
        .filter(
            found ->
                "record".equals(letter.header(QueueHeaders.OMITTED))
                    || Objects.equals(found.key(), letter.copy().key()));
  }

  private RecordLookup lookup(String isolationLevel) {
    return lookups.computeIfAbsent(isolationLevel, level -> new RecordLookup(client, level));
  }

  @Override
  public void close() {
    lookups.values().forEach(RecordLookup::close);
  }
}
