package io.millrace.verticle.backup;

import io.millrace.bus.request.BackupReply;
import io.millrace.bus.request.BackupRequest;
import io.millrace.diagnosis.BackupStatus;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.RemoteSettings;
import io.millrace.model.limit.Backoff;
import io.millrace.tier.Manifests;
import io.millrace.tier.backup.Backup;
import io.millrace.tier.backup.BackupRequests;
import io.millrace.tier.backup.Catalog;
import io.millrace.tier.backup.Catalogs;
import io.millrace.tier.backup.NotOwnerException;
import io.millrace.tier.backup.OwnerProbe;
import io.millrace.tier.backup.Sweep;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The loops of backups, of sweeps and of answers to probes, from the moment this node has to run
 * them until it no longer has. They are apart, because a sweep of a large store takes hours.
 *
 * <p>Threading: each loop has its thread; the rest is thread-safe.
 */
final class BackupTerm {
  private static final Logger LOG = LoggerFactory.getLogger(BackupTerm.class);
  private static final long FIRST_RETRY_MS = 200;
  private static final long MAX_RETRY_MS = 30_000;

  private final BackupEnvironment node;
  private final BusClusterPort cluster;
  private final Backup backup;
  private final long intervalMs;
  private final long sinceMs;
  private boolean isWarned;
  private volatile OptionalLong lastMs = OptionalLong.empty();
  private volatile List<TopicPartition> late = List.of();
  private volatile Optional<IOException> backupFailure = Optional.empty();
  private volatile Sweep.Result swept = new Sweep.Result(List.of(), "", Map.of());

  /** One round of a loop, which returns the pause before the next. */
  private interface Round {
    long run() throws IOException;
  }

  BackupTerm(Context context, BackupEnvironment node) {
    this.node = node;
    this.cluster = new BusClusterPort(context, node);
    this.backup =
        new Backup(node.store(), cluster, node.settings(), node.maxSchemaBytes(), node.time());
    this.intervalMs = node.settings().get(RemoteSettings.UPLOAD_INTERVAL_MS);
    this.sinceMs = node.time().wallClockMs();
  }

  void start() {
    node.threads()
        .start(
            "backup",
            () ->
                repeat(
                    1,
                    backup.requests()::interrupting,
                    this::backUp,
                    Math.min(intervalMs, MAX_RETRY_MS),
                    this::onBackupFailed));
    node.threads()
        .start(
            "sweep",
            () ->
                repeat(
                    intervalMs,
                    UnaryOperator.identity(),
                    this::sweep,
                    sweepIntervalMs(),
                    this::onSweepFailed));
    node.threads()
        .start(
            "probes",
            () ->
                repeat(
                    1,
                    UnaryOperator.identity(),
                    this::answerProbes,
                    probeIntervalMs(),
                    // The backup meets the same store, and reports what is wrong with it.
                    failure -> LOG.debug("probes are not answered: {}", failure.getMessage())));
  }

  private long answerProbes() throws IOException {
    if (cluster.image().tierOwner().isPresent()) {
      OwnerProbe.answer(node.store(), cluster);
    }
    return probeIntervalMs();
  }

  private long probeIntervalMs() {
    return Math.min(intervalMs, OwnerProbe.MAX_INTERVAL_MS);
  }

  private void repeat(
      long firstPauseMs,
      UnaryOperator<CompletableFuture<Long>> pauses,
      Round round,
      long maxRetryMs,
      Consumer<IOException> whenFailed) {
    long pauseMs = firstPauseMs;
    Backoff backoff = new Backoff(Math.max(FIRST_RETRY_MS, firstPauseMs), maxRetryMs);
    long retryMs = 0;
    while (!cluster.isClosed()) {
      try {
        cluster.await("wait", pauses.apply(node.threads().timer(pauseMs)));
        pauseMs = round.run();
        retryMs = 0;
      } catch (IOException | RuntimeException e) {
        if (!cluster.isClosed()) {
          whenFailed.accept(
              e instanceof IOException known ? known : new IOException(e.toString(), e));
        }
        retryMs = backoff.nextMs(retryMs);
        pauseMs = retryMs;
      }
    }
  }

  private long backUp() throws IOException {
    long beganNanos = node.time().monotonicNanos();
    if (lastMs.isEmpty()) {
      int owner = cluster.image().tiers().owner().number();
      lastMs =
          Catalogs.list(node.store()).stream()
              .filter(id -> id.owner() <= owner)
              .mapToLong(Catalog.Id::timeMs)
              .findFirst();
    }
    Catalog catalog = backup.write();
    if (isWarned) {
      isWarned = false;
      LOG.info("the backup is written again");
    }
    lastMs = OptionalLong.of(catalog.id().timeMs());
    late = catalog.late();
    backupFailure = Optional.empty();
    return intervalMs - TimeUnit.NANOSECONDS.toMillis(node.time().monotonicNanos() - beganNanos);
  }

  private void onBackupFailed(IOException failure) {
    // Coordinators load after each start; if that lasts, the backup's age tells.
    boolean isRetriable = failure.getCause() instanceof StreamException cause && cause.retriable();
    if (!isWarned && !isRetriable) {
      isWarned = true;
      LOG.warn("no backup is written: {}", failure.getMessage());
    }
    backupFailure = Optional.of(failure);
  }

  private long sweep() throws IOException {
    if (cluster.image().tierOwner().isEmpty()) {
      return intervalMs;
    }
    swept =
        Sweep.run(
            node.store(), cluster, Manifests::reachable, retentionMs(), node.time().wallClockMs());
    return sweepIntervalMs();
  }

  private void onSweepFailed(IOException failure) {
    if (swept.problem().isEmpty()) {
      LOG.warn("the object store is not swept: {}", failure.getMessage());
    }
    swept =
        new Sweep.Result(
            swept.unnamed(), String.valueOf(failure.getMessage()), swept.erasedBelow());
  }

  private long retentionMs() {
    return node.settings().get(RemoteSettings.BACKUP_RETENTION_MS);
  }

  private long sweepIntervalMs() {
    return RemoteSettings.sweepIntervalMs(node.settings());
  }

  BackupReply request(BackupRequest request) {
    BackupRequests requests = backup.requests();
    OptionalLong servedMs = requests.request(request.backupId());
    String failure =
        backupFailure.map(last -> "; the last attempt failed: " + last.getMessage()).orElse("");
    return new BackupReply(
        request.correlationId(),
        servedMs.isPresent(),
        servedMs.orElse(lastMs.orElse(-1)),
        servedMs.isPresent() ? "" : requests.waitsFor() + failure);
  }

  BackupStatus status() {
    Optional<IOException> failure = backupFailure;
    Sweep.Result sweep = swept;
    return new BackupStatus(
        sinceMs,
        lastMs,
        late,
        failure.map(IOException::getMessage).orElse(""),
        failure.filter(NotOwnerException.class::isInstance).isPresent()
            && cluster.image().tierOwner().isEmpty(),
        sweep.problem(),
        sweep.unnamed(),
        sweep.erasedBelow());
  }

  /** A sweep that is under way goes on to its end: what it has found unused stays so. */
  Future<?> stop() {
    return cluster.close();
  }
}
