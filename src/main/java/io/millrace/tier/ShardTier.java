package io.millrace.tier;

import io.millrace.log.Workers;
import io.millrace.model.config.LogSettings;
import io.millrace.model.config.RemoteSettings;
import io.millrace.model.config.SettingValues;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * The parts of tiered storage that the partitions of a shard share.
 *
 * <p>Threading: the shard's thread.
 */
public final class ShardTier {
  /** The number of rounds that run at once on a node. */
  public static final int MAX_ROUNDS = 8;

  private static final long MAX_AUDIT_MS = TimeUnit.HOURS.toMillis(6);

  private final NodeTier node;
  private final ConcurrencyLimit uploads;
  private final ConcurrencyLimit copies;
  private final RemoteReads reads;
  private SettingValues broker;

  /**
   * @param local a pool that does not wait for the store
   * @param handBack runs a task on the shard's thread
   */
  public ShardTier(
      NodeTier node,
      TierLimits limits,
      SettingValues broker,
      Workers uploads,
      Workers downloads,
      Workers local,
      Executor handBack) {
    this.node = node;
    this.uploads = new ConcurrencyLimit(uploads, limits.rounds, handBack);
    this.copies = new ConcurrencyLimit(downloads, limits.copies, handBack);
    this.broker = broker;
    this.reads = new RemoteReads(node, limits, downloads, local);
  }

  public NodeTier node() {
    return node;
  }

  public RemoteReads reads() {
    return reads;
  }

  /** The limit on rounds, each of which holds slices of its log, and on checks. */
  public ConcurrencyLimit uploads() {
    return uploads;
  }

  /** The pool for the downloads that replicas wait for. */
  public Workers copies() {
    return copies;
  }

  public void onSettings(SettingValues next) {
    broker = next;
  }

  public long uploadIntervalNanos() {
    return TimeUnit.MILLISECONDS.toNanos(broker.get(RemoteSettings.UPLOAD_INTERVAL_MS));
  }

  /** The time between a leader's looks at all its objects: a quarter of the backups' life. */
  public long auditIntervalNanos() {
    long quarterMs = Math.min(MAX_AUDIT_MS, broker.get(RemoteSettings.BACKUP_RETENTION_MS) / 4);
    return Math.max(uploadIntervalNanos(), TimeUnit.MILLISECONDS.toNanos(quarterMs));
  }

  public long decompressionBytes() {
    return broker.get(LogSettings.DECOMPRESSION_MAX_BYTES);
  }

  public long retentionCheckNanos() {
    return TimeUnit.MILLISECONDS.toNanos(broker.get(LogSettings.LOG_RETENTION_CHECK_INTERVAL_MS));
  }
}
