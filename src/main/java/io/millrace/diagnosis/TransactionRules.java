package io.millrace.diagnosis;

import static io.millrace.diagnosis.Quantities.count;
import static io.millrace.diagnosis.Quantities.duration;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.TopicPartition;
import io.millrace.model.access.ResourceType;
import io.millrace.model.system.ShellCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** The rule that finds transactions that hang: readers of committed records wait behind them. */
public final class TransactionRules {
  /** Stream processors keep one open from checkpoint to checkpoint, for minutes. */
  private static final int DELAYS = 10;

  static final String TODO =
      "Restart the producer with the same transactional.id, which aborts the open transaction."
          + " Otherwise it is aborted when it times out. No committed records are lost.";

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
        ("A transaction is hanging in partition %s of %s. It blocks read_committed consumers at"
                + " offset %s.")
            .formatted(partition.partition(), topic, startOffset),
        "No coordinator knows the transaction, so it never times out. Its state was lost, for"
            + " example in a forced recovery.",
        List.of(new Evidence("producer id", Long.toString(producerId))),
        "Abort it, which hides its records in this partition from read_committed consumers.",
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
        ("A transaction is still open in partition %s of mirror %s. It blocks read_committed"
                + " consumers at offset %s.")
            .formatted(partition.partition(), topic, startOffset),
        "It is open at the source of link %s, or its commit or abort marker is not copied yet."
            .formatted(link),
        List.of(),
        "Commit or abort it at the source. A promotion waits for that, and a failover aborts it"
            + " on this cluster.",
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
            "A transaction in %s has been open for %s. It blocks read_committed consumers."
                .formatted(String.join(", ", topics), duration(ageMs)),
            "The producer %s started it and has not committed or aborted it.".formatted(id),
            List.of(
                new Evidence("transactional id", id),
                new Evidence("written to", count(transaction.partitions().size(), "partition")),
                new Evidence("aborted in", duration(transaction.timeoutMs() - ageMs))),
            TODO,
            ShellCommand.of("millrace topic describe", topics.first()),
            resources));
  }
}
