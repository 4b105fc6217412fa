package io.millrace.workload;

import io.millrace.checker.HistoryEvent;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/**
 * A transactional producer of the workload, Kafka's own. Each transaction has one value for each
 * partition; every fifth is aborted. After an error another producer takes over the transactional
 * id, which ends what is open.
 *
 * <p>Threading: the event loop; the producer blocks, so it is used on workers, by one task at a
 * time.
 */
final class TransactionalSender implements Sender {
  private static final int ABORTED_EVERY = 5;

  /** Attempts of 10 s each, which together wait as long as a producer with default settings. */
  private static final int FIRST_SESSION_ATTEMPTS = 6;

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private final Vertx vertx;
  private final WorkloadPlan plan;
  private final String name;
  private final HistoryRecorder recorder;
  private final ValueFormat values;
  private final Progress progress;
  private @Nullable KafkaProducer<String, String> producer;
  private Future<?> busy = Future.succeededFuture();
  private long sequence;
  private long transactions;
  private double due;

  /**
   * The end of a transaction.
   *
   * @param metadata of each value, if it is committed
   * @param failure why it is not, or may not be; null if it is
   */
  private record Outcome(
      List<RecordMetadata> metadata, @Nullable String failure, boolean isUnknown) {}

  TransactionalSender(
      Vertx vertx, WorkloadPlan plan, int number, HistoryRecorder recorder, Progress progress) {
    this.vertx = vertx;
    this.plan = plan;
    this.name = "t" + number;
    this.recorder = recorder;
    this.values = new ValueFormat(plan.valueSizeBytes());
    this.progress = progress;
  }

  @Override
  public Future<Void> start() {
    return vertx.executeBlocking(
        () -> {
          beginFirstSession(open(), plan.topic().value());
          return null;
        },
        false);
  }

  /**
   * Waits for the coordinator. The first transactional producer of a cluster has the coordinators'
   * topic created, which can take a busy cluster longer than one attempt.
   */
  static void beginFirstSession(Producer<?, ?> producer, String topic) {
    producer.partitionsFor(topic); // A wrong address fails after one attempt.
    for (int attempt = 1; ; attempt++) {
      try {
        producer.initTransactions();
        return;
      } catch (TimeoutException e) {
        if (attempt == FIRST_SESSION_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private KafkaProducer<String, String> ready() {
    KafkaProducer<String, String> opened = producer;
    if (opened == null) {
      opened = open();
      opened.initTransactions();
    }
    return opened;
  }

  private KafkaProducer<String, String> open() {
    Map<String, Object> settings = KafkaLoginSettings.of(plan.clientSettings());
    settings.putAll(
        Map.of(
            "bootstrap.servers", plan.kafkaAddresses(),
            "client.id", plan.topic().value() + "-" + name,
            "transactional.id", plan.topic().value() + "-" + name,
            "transaction.timeout.ms", 10_000,
            "max.block.ms", 10_000,
            "request.timeout.ms", 5_000,
            "delivery.timeout.ms", 10_000,
            "reconnect.backoff.max.ms", 200,
            "enable.metrics.push", false));
    KafkaProducer<String, String> opened =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    producer = opened;
    return opened;
  }

  @Override
  public void tick(double seconds) {
    int size = plan.partitions();
    due = Math.min(size, due + seconds * plan.valuesPerSecondOfEach());
    if (due >= size && busy.isComplete()) {
      due = 0;
      List<String> written = new ArrayList<>();
      for (int i = 0; i < size; i++) {
        written.add(sent(i));
      }
      recorder.add(atUs -> new HistoryEvent.Transaction(atUs, written));
      boolean commits = ++transactions % ABORTED_EVERY != 0;
      busy =
          vertx
              .executeBlocking(() -> write(written, commits), false)
              .onSuccess(outcome -> record(written, outcome));
    }
  }

  private String sent(int partition) {
    long number = sequence++;
    String value = name + "-" + number;
    recorder.add(atUs -> new HistoryEvent.Sent(atUs, name, number, value, partition));
    progress.onSent();
    return value;
  }

  private Outcome write(List<String> written, boolean commits) {
    boolean isCommitting = false;
    try {
      KafkaProducer<String, String> ready = ready();
      ready.beginTransaction();
      RecordMetadata[] metadata = new RecordMetadata[written.size()];
      for (int i = 0; i < metadata.length; i++) {
        int at = i;
        // A send that fails makes the commit fail.
        var _ =
            ready.send(
                new ProducerRecord<>(plan.topic().value(), i, name, values.of(written.get(i))),
                (where, failure) -> metadata[at] = where);
      }
      if (!commits) {
        ready.flush();
        ready.abortTransaction();
        return new Outcome(List.of(), "ABORTED", false);
      }
      isCommitting = true;
      ready.commitTransaction();
      return new Outcome(List.of(metadata), null, false);
    } catch (KafkaException e) {
      close(Duration.ZERO);
      return new Outcome(List.of(), e.getClass().getSimpleName(), isCommitting);
    }
  }

  private void record(List<String> written, Outcome outcome) {
    String failure = outcome.failure();
    for (int i = 0; i < written.size(); i++) {
      String value = written.get(i);
      if (failure == null) {
        RecordMetadata metadata = outcome.metadata().get(i);
        progress.onAcked(metadata.partition(), metadata.offset());
        recorder.add(
            atUs -> new HistoryEvent.Acked(atUs, value, metadata.partition(), metadata.offset()));
      } else {
        progress.onFailed(failure);
        recorder.add(
            atUs ->
                outcome.isUnknown()
                    ? new HistoryEvent.Unknown(atUs, value, failure)
                    : new HistoryEvent.Failed(atUs, value, failure));
      }
    }
  }

  private void close(Duration timeout) {
    KafkaProducer<String, String> opened = producer;
    producer = null;
    if (opened != null) {
      opened.close(timeout);
    }
  }

  /** Another session begins only when the markers of the last transaction are written. */
  @Override
  public Future<Void> finish() {
    return busy.otherwiseEmpty()
        .compose(
            done ->
                vertx.executeBlocking(
                    () -> {
                      close(CLOSE_TIMEOUT);
                      ready();
                      close(CLOSE_TIMEOUT);
                      return null;
                    },
                    false))
        .<Void>mapEmpty()
        .otherwiseEmpty();
  }
}
