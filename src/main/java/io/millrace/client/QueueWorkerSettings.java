package io.millrace.client;

import io.millrace.client.ConsumerSettings.OffsetReset;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import java.util.List;
import java.util.Map;

/** The settings of a worker of a queue; most are those of a consumer. */
public final class QueueWorkerSettings {
  public static final Setting<String> GROUP_ID =
      Setting.text("group.id", "").doc("The share group, which is the name of the queue.");
  public static final Setting<Integer> MAX_LOCKED_RECORDS =
      Setting.integer("max.locked.records", 10, 1, Integer.MAX_VALUE)
          .doc(
              "Maximum number of records that the worker holds, including those that wait for a"
                  + " poll. Raise it for short jobs. A JobWorker holds as many as its concurrency"
                  + " instead.");
  public static final Setting<Integer> JOB_TIMEOUT_MS =
      Setting.integer("job.timeout.ms", 3_600_000, 1, Integer.MAX_VALUE)
          .doc(
              "How long the lock of a running job is renewed. Then a JobWorker interrupts the handler.");
  public static final Setting<Integer> JOB_BACKOFF_MS =
      Setting.integer("job.backoff.ms", 1_000, 0, Integer.MAX_VALUE)
          .doc(
              "Delay of a job whose handler has failed in process or a JobWorker; doubles with every attempt."
                  + " With 0, the queue's share.retry.backoff.ms applies.");
  public static final Setting<Integer> JOB_BACKOFF_MAX_MS =
      Setting.integer("job.backoff.max.ms", 3_600_000, 0, Integer.MAX_VALUE)
          .doc("Longest delay of a job whose handler has thrown.");
  public static final Setting<OffsetReset> AUTO_OFFSET_RESET =
      Setting.choice("auto.offset.reset", OffsetReset.EARLIEST)
          .doc(
              "Where a new queue starts. The queue's share.auto.offset.reset wins, unless you set this to earliest.");
  public static final Setting<Integer> FETCH_MAX_BYTES = ConsumerSettings.FETCH_MAX_BYTES;
  public static final Setting<Integer> MAX_POLL_RECORDS = ConsumerSettings.MAX_POLL_RECORDS;
  public static final Setting<Integer> DECOMPRESSION_MAX_BYTES =
      ConsumerSettings.DECOMPRESSION_MAX_BYTES;
  public static final Setting<Integer> RECONNECT_TIMEOUT_MS = ConsumerSettings.RECONNECT_TIMEOUT_MS;
  public static final Setting<Integer> RETRY_BACKOFF_MS = ProducerSettings.RETRY_BACKOFF_MS;
  public static final Setting<Integer> RETRY_BACKOFF_MAX_MS = ProducerSettings.RETRY_BACKOFF_MAX_MS;

  private static final List<Setting<?>> ALL =
      ClientSettings.and(Setting.constantsOf(QueueWorkerSettings.class));

  private QueueWorkerSettings() {}

  /** These and the settings of every client. */
  public static List<Setting<?>> all() {
    return ALL;
  }

  /**
   * Parses and checks the settings of a {@link QueueWorker}.
   *
   * @throws io.millrace.model.StreamException INVALID_CONFIG for an unknown name, a value out of
   *     range, or settings that contradict each other
   */
  public static SettingValues of(Map<String, String> given) {
    SettingValues values = ClientSettings.checked(KafkaCounterparts.parse(ALL, given));
    ClientSettings.requireOrdered(values, RETRY_BACKOFF_MS, RETRY_BACKOFF_MAX_MS);
    ClientSettings.requireOrdered(values, JOB_BACKOFF_MS, JOB_BACKOFF_MAX_MS);
    if (values.get(GROUP_ID).isBlank()) {
      throw ClientSettings.contradiction("a worker needs group.id, the name of its queue");
    }
    return values;
  }
}
