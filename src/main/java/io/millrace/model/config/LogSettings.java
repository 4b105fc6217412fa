package io.millrace.model.config;

import java.util.List;

/**
 * The settings of this node's logs that are not topic settings: caches, checks, threads, producers.
 */
public final class LogSettings {
  public static final Setting<LogThreading> LOG_THREADING =
      Setting.choice("log.threading", LogThreading.AUTO)
          .doc(
              "Where shards append: on event loops, on workers, or (auto) on workers only while a"
                  + " disk stalls.");
  public static final Setting<Integer> LOG_THREADING_STALL_MS =
      Setting.integer("log.threading.stall.ms", 50, 1, 60_000)
          .doc(
              "Latency at which a write counts as slow. Slow writes under 1 s apart that total"
                  + " four times this move the shard to a worker.");
  public static final Setting<Integer> LOG_THREADING_QUIET_MS =
      Setting.integer("log.threading.quiet.ms", 60_000, 1, 86_400_000)
          .doc(
              "Time without a stall after which the shard moves back to its event loop"
                  + " (log.threading=auto).");
  public static final Setting<Long> LOG_HOT_BYTES =
      Setting.longInteger("log.hot.bytes", -1, -1, Long.MAX_VALUE)
          .doc(
              "Cache of the newest records of all partitions, which are sent without a disk read"
                  + " and check; -1 for a quarter of the memory.");
  public static final Setting<Integer> LOG_TAIL_BYTES =
      Setting.integer("log.tail.bytes", 1 << 20, 0, 64 << 20)
          .doc(
              "Heap per processor (at most 8) for the newest small batches, which readers and the"
                  + " write-ahead log get without a file read; 0 for none.");
  public static final Setting<Integer> LOG_READ_THREADS =
      Setting.integer("log.read.threads", 4, 1, 256)
          .doc("Number of threads that read and check records outside the cache.");
  public static final Setting<Integer> LOG_READ_QUEUE_MAX =
      Setting.integer("log.read.queue.max", 10_000, 1, Integer.MAX_VALUE)
          .doc("Maximum number of disk reads waiting for a thread; more fail with THROTTLED.");
  public static final Setting<Integer> LOG_READ_STEP_BYTES =
      Setting.integer("log.read.step.bytes", 1_048_576, 65_536, 67_108_864)
          .doc("Maximum size of one step of reading and checking records from disk.");
  public static final Setting<Long> LOG_SCRUB_BYTES_PER_SECOND =
      Setting.longInteger("log.scrub.bytes.per.second", 4_194_304, 0, Long.MAX_VALUE)
          .live(SettingScope.NODE)
          .doc(
              "Rate at which old segments are checked for corruption in the background, at most"
                  + " once a day; 0 to disable.");
  public static final Setting<Long> LOG_RETENTION_CHECK_INTERVAL_MS =
      Setting.longInteger("log.retention.check.interval.ms", 300_000, 1, Long.MAX_VALUE)
          .live(SettingScope.NODE)
          .doc(
              "Interval at which segments are checked for retention. Compaction of an idle topic waits for this check too.");
  public static final Setting<Long> LOG_CHECKPOINT_INTERVAL_MS =
      Setting.longInteger("log.checkpoint.interval.ms", 5_000, 1, Long.MAX_VALUE)
          .doc(
              "Interval at which recovery points and high watermarks are stored; only records below"
                  + " them are compacted.");
  public static final Setting<Long> LOG_RESERVE_BYTES =
      Setting.longInteger("log.reserve.bytes", 1_048_576, 0, 1L << 30)
          .doc(
              "Size of the file 'reserve', whose space lets checkpoints and a start succeed on a"
                  + " full disk; 100 bytes per partition or more.");
  public static final Setting<Integer> LOG_WRITE_JOURNAL_BYTES =
      Setting.integer("log.write.journal.bytes", 1 << 30, 0, 1 << 30)
          .doc(
              "Maximum size of the write-ahead log, which lets partitions share an fsync. It grows"
                  + " with the write rate. 0 to disable.");
  public static final Setting<Long> QUEUE_AUTO_RETENTION_MS =
      Setting.longInteger("queue.auto.retention.ms", 3_888_000_000L, 0, Long.MAX_VALUE)
          .live(SettingScope.CLUSTER)
          .doc(
              "The queue.retention.ms that a topic with the default retention gets once a queue reads it; 0 for none.");
  public static final Setting<Long> LOG_TRASH_MS =
      Setting.longInteger("log.trash.ms", 86_400_000, 0, Long.MAX_VALUE)
          .doc(
              "Maximum time that deleted records stay in the node's trash; 0 to disable the"
                  + " trash.");
  public static final Setting<Long> LOG_TRASH_EXTRA_BYTES =
      Setting.longInteger("log.trash.extra.bytes", 268_435_456, 0, 1L << 60)
          .doc(
              "How far logs plus trash may exceed the logs' peak size of the last day; at least"
                  + " a tenth of that peak is allowed.");
  public static final Setting<Integer> LOG_TRASH_MIN_FREE_PERCENT =
      Setting.integer("log.trash.min.free.percent", 20, 0, 100)
          .doc(
              "Share of the volume that the trash leaves free; if unset, capped at 10 GiB or the logs' size, whichever is larger.");
  public static final Setting<Integer> LOG_TRASH_ENTRIES_MAX =
      Setting.integer("log.trash.entries.max", 10_000, 1, 1_000_000)
          .doc("Maximum number of trash entries; each deletion from a partition creates one.");
  public static final Setting<Integer> LOG_JOURNAL_BYTES =
      Setting.integer("log.journal.bytes", 8_388_608, 65_536, 33_554_432)
          .doc("Size of the deletion log; when it is full, its oldest quarter is dropped.");

  public static final Setting<Long> PRODUCER_ID_EXPIRATION_MS =
      Setting.longInteger("producer.id.expiration.ms", 86_400_000, 1, Long.MAX_VALUE)
          .doc(
              "Time without a write after which an idempotent producer's state expires in a"
                  + " partition.");
  public static final Setting<Long> PRODUCER_ID_EXPIRATION_CHECK_INTERVAL_MS =
      Setting.longInteger("producer.id.expiration.check.interval.ms", 600_000, 1, Long.MAX_VALUE)
          .doc(
              "Accepted for compatibility with Kafka, without effect: expired producers are removed"
                  + " every second.");
  public static final Setting<Integer> MAX_PRODUCER_IDS_PER_PARTITION =
      Setting.integer("max.producer.ids.per.partition", 10_000, 1, 10_000_000)
          .doc(
              "Maximum number of idempotent producers tracked per partition; at the limit, the"
                  + " longest idle one is evicted.");
  public static final Setting<Long> PRODUCER_IDS_MEMORY_BYTES =
      Setting.longInteger("producer.ids.memory.bytes", -1, -1, Long.MAX_VALUE)
          .doc(
              "Memory for idempotent producer state in all partitions; at the limit, the longest"
                  + " idle are evicted; -1 for 1/8 of the heap.");
  public static final Setting<Integer> DECOMPRESSION_MAX_BYTES =
      Setting.integer("decompression.max.bytes", 67_108_864, 1_024, Integer.MAX_VALUE)
          .doc("Maximum decompressed size of one batch, where the server reads its records.");
  public static final Setting<Integer> LOG_CLEANER_THREADS =
      Setting.integer("log.cleaner.threads", 1, 1, 64)
          .doc("Number of partitions compacted at the same time.");
  public static final Setting<Long> LOG_CLEANER_DEDUPE_BUFFER_SIZE =
      Setting.longInteger("log.cleaner.dedupe.buffer.size", 0, 0, 8L << 30)
          .doc(
              "Memory for compaction's deduplication across all threads, at 32 bytes per key;"
                  + " 0 for 32 MiB plus a fifth of the heap above 256 MiB.");
  public static final Setting<Long> LOG_CLEANER_BACKOFF_MS =
      Setting.longInteger("log.cleaner.backoff.ms", 15_000, 1, Long.MAX_VALUE)
          .doc(
              "Interval at which compaction looks for work when there was none and no checkpoint"
                  + " followed.");
  public static final Setting<Long> LOG_CLEANER_IO_MAX_BYTES_PER_SECOND =
      Setting.longInteger(
              "log.cleaner.io.max.bytes.per.second", Long.MAX_VALUE, 1_024, Long.MAX_VALUE)
          .live(SettingScope.NODE)
          .doc("Maximum read and write throughput of each compaction thread.");

  public static final Setting<Long> LOG_ERASURE_INTERVAL_MS =
      Setting.longInteger("log.erasure.interval.ms", 3_600_000, 0, Long.MAX_VALUE)
          .doc(
              "Minimum time between two rewrites of a replica that remove erased records, unless"
                  + " a client waits for one.");

  public static final Setting<Long> LOG_ERASURE_PENDING_BYTES =
      Setting.longInteger("log.erasure.pending.bytes", 2 << 20, 1_024, 8 << 20)
          .doc(
              "Memory for the erasures of a partition that wait for its rewrite; each takes 160"
                  + " bytes and its key. At half of it the rewrite starts early.");

  static final List<Setting<?>> ALL = Setting.constantsOf(LogSettings.class);

  private LogSettings() {}

  /** The kind of thread that a shard runs on. */
  public enum LogThreading {
    AUTO,
    EVENT_LOOP,
    WORKER
  }
}
