package io.millrace.diagnosis;

import static io.millrace.diagnosis.Quantities.count;
import static io.millrace.diagnosis.Quantities.duration;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.ShellCommand;
import io.millrace.model.TopicPartition;
import io.millrace.model.access.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** The rule that finds transactions that hang: readers of committed records wait behind them. */
public final class TransactionRules {
  /** Stream processors keep one open from checkpoint to checkpoint, for minutes. */
  private static final int DELAYS = 10;

  static final String TODO =
      "Start its producer again: one with the same transactional.id aborts the open transaction"
          + " first. Otherwise it is aborted after its timeout. Nothing that was committed is"
          + " lost.";

  private final long delayMs;

  public TransactionRules(long delayMs) {
    this.delayMs = DELAYS * delayMs;
  }

  /** Whether a transaction that began then is open for too long. */
  public boolean isLate(long startMs, long nowMs) {
    return startMs >= 0 && nowMs - startMs >= delayMs;
  }

  /** The problem with a transaction that is open in a partition, and at no coordinator. */
  public static Problem hanging(TopicPartition partition, long startOffset, long producerId) {
    String topic = partition.topic().value();
    return new Problem(
        Kind.OPEN_TRANSACTION,
        List.of("partition " + topic + " " + partition.partition(), "topic " + topic),
        Problem.SINCE_SEEN,
        "A transaction in partition %s of %s never ends; readers of committed records wait at offset %s."
            .formatted(partition.partition(), topic, startOffset),
        "No coordinator knows it, so no timeout applies. Its state was lost, as by a forced recovery.",
        List.of(new Evidence("producer id", Long.toString(producerId))),
        "Abort it, which hides its records in this partition from readers of committed records.",
        "kafka-transactions.sh --bootstrap-server HOST:PORT abort --topic %s --partition %s --start-offset %s"
            .formatted(topic, partition.partition(), startOffset),
        List.of(Resource.topic(topic)));
  }

  /** The problem with a transaction of a link's source that stays open in a mirror. */
  public static Problem ofSource(TopicPartition partition, long startOffset, String link) {
    String topic = partition.topic().value();
    return new Problem(
        Kind.OPEN_TRANSACTION,
        List.of(
            "partition " + topic + " " + partition.partition(), "topic " + topic, "link " + link),
        Problem.SINCE_SEEN,
        "A transaction stays open in partition %s of mirror %s; readers of committed records wait at offset %s."
            .formatted(partition.partition(), topic, startOffset),
        "It is open at the source of link %s, or its end is not copied yet.".formatted(link),
        List.of(),
        "End it at the source; a promotion waits for that. A failover aborts it here.",
        "millrace link describe " + link,
        List.of(Resource.CLUSTER, Resource.topic(topic)));
  }

  /** The problem with a transaction; empty if it is not open for long. */
  public Optional<Problem> examine(OpenTransaction transaction, long nowMs) {
    if (!isLate(transaction.startMs(), nowMs) || transaction.partitions().isEmpty()) {
      return Optional.empty();
    }
    String id = transaction.transactionalId();
    long ageMs = nowMs - transaction.startMs();
    List<String> subjects = new ArrayList<>();
    List<Resource> resources = new ArrayList<>();
    resources.add(new Resource(ResourceType.TRANSACTIONAL_ID, id));
    TreeSet<String> topics = new TreeSet<>();
    transaction.partitions().forEach(one -> topics.add(one.topic().value()));
    for (String topic : topics) {
      subjects.add("topic " + topic);
      resources.add(Resource.topic(topic));
    }
    transaction
        .partitions()
        .forEach(one -> subjects.add("partition " + one.topic() + " " + one.partition()));
    subjects.add("client " + id);
    return Optional.of(
        new Problem(
            Kind.OPEN_TRANSACTION,
            subjects,
            transaction.startMs(),
            "A transaction in %s has been open for %s; readers of committed records wait behind it."
                .formatted(String.join(", ", topics), duration(ageMs)),
            "The producer %s has begun it, and neither committed nor aborted it since."
                .formatted(id),
            List.of(
                new Evidence("transactional id", id),
                new Evidence("written to", count(transaction.partitions().size(), "partition")),
                new Evidence("aborted in", duration(transaction.timeoutMs() - ageMs))),
            TODO,
            ShellCommand.of("millrace topic describe", topics.first()),
            resources));
  }
}
