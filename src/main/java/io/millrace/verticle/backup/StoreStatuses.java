package io.millrace.verticle.backup;

import io.millrace.diagnosis.BackupStatus;
import io.millrace.diagnosis.DiskTrend;
import io.millrace.diagnosis.StoreStatus;
import io.millrace.diagnosis.StoreStatus.Upload;
import io.millrace.model.Metrics;
import io.millrace.model.Metrics.Sample;
import io.millrace.model.TimeSource;
import io.millrace.model.config.RemoteSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.status.DownloadStatus;
import io.millrace.tier.NodeStore;
import io.millrace.tier.TierStatus;
import java.io.File;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The collector of a node's {@link StoreStatus}, and its metrics.
 *
 * <p>Threading: thread-safe. Asks the file system if the node leads tiered partitions.
 */
public final class StoreStatuses {
  private final NodeStore store;
  private final TierStatus tiers;
  private final Supplier<Optional<BackupStatus>> backup;
  private final long lateAfterMs;
  private final File data;
  private final TimeSource time;
  private final DiskTrend disk = new DiskTrend();

  public StoreStatuses(
      NodeStore store,
      TierStatus tiers,
      Supplier<Optional<BackupStatus>> backup,
      SettingValues settings,
      TimeSource time) {
    this.store = store;
    this.tiers = tiers;
    this.backup = backup;
    this.lateAfterMs = RemoteSettings.lateAfterMs(settings);
    this.data = new File(settings.get(ServerSettings.DATA_DIR));
    this.time = time;
  }

  public StoreStatus status() {
    List<Upload> uploads =
        tiers.uploads().stream()
            .map(
                each ->
                    new Upload(
                        each.name(),
                        each.lagBytes(),
                        each.lagMs(),
                        each.storedBytes(),
                        each.problem(),
                        each.stall()))
            .toList();
    List<Upload> late =
        uploads.stream()
            .filter(each -> each.lagMs() > lateAfterMs)
            .sorted(Comparator.comparingLong(Upload::lagMs).reversed())
            .toList();
    // Also while nothing is late, so that the rate is known by then.
    OptionalLong fullInMs =
        uploads.isEmpty()
            ? OptionalLong.empty()
            : disk.fullInMs(
                TimeUnit.NANOSECONDS.toMillis(time.monotonicNanos()), data.getUsableSpace());
    return new StoreStatus(
        uploads,
        late,
        store
            .failure()
            .map(failure -> new StoreStatus.Failure(failure.message(), failure.sinceMs())),
        tiers.damagedObjects(),
        backup.get(),
        late.isEmpty() ? OptionalLong.empty() : fullInMs);
  }

  public List<DownloadStatus> downloads() {
    return tiers.downloads();
  }

  public void measure(Metrics metrics) {
    metrics.gauges(
        "millrace.remote.failing.seconds",
        "How long this node's requests to the object store have been failing.",
        () ->
            sample(store.failure().map(failure -> (time.wallClockMs() - failure.sinceMs()) / 1e3)));
    metrics.gauges(
        "millrace.remote.damaged.objects",
        "Objects or blocks that were corrupt or missing when this node last read them.",
        () -> sample(Optional.of(tiers.damagedObjects().size()).filter(count -> count > 0)));
    metrics.gauges(
        "millrace.remote.disk.full.seconds",
        "Estimated time until this node's disk is full, while its uploads are lagging.",
        () -> status().diskFullInMs().stream().mapToObj(ms -> Sample.of(ms / 1e3)).toList());
    metrics.gauges(
        "millrace.remote.backup.age.seconds",
        "Age of the newest backup, on the controller's node.",
        () -> sample(backup.get().map(status -> status.ageMs(time.wallClockMs()) / 1e3)));
    metrics.gauges(
        "millrace.remote.backup.late.partitions",
        "Partitions whose recent records are missing from the newest backup.",
        () -> sample(backup.get().map(status -> status.late().size())));
    metrics.gauges(
        "millrace.remote.unnamed.folders",
        "Orphaned folders found in the object store at the last cleanup.",
        () -> sample(backup.get().map(status -> status.unnamed().size())));
  }

  private static List<Sample> sample(Optional<? extends Number> value) {
    return value.stream().map(known -> Sample.of(known.doubleValue())).toList();
  }
}
