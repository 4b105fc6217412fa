package io.millrace.diagnosis;

import io.millrace.model.ErasureStatus;
import io.millrace.model.ErasureStatus.Copy;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.config.RemoteSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TierPointer;
import java.util.Map;
import java.util.Optional;

/**
 * The backups that may still have erased records, as the controller's node knows them.
 *
 * @param swept see {@link BackupStatus#erasedBelow}
 * @param settings those of that node
 */
public record OlderBackups(ClusterImage image, Map<String, Long> swept, SettingValues settings) {
  private static final String KIND = "backup";

  /**
   * The copy that the object store keeps of a topic's erased records; empty if it has none.
   *
   * @param markers the offset of the erasure's marker in each partition
   */
  public Optional<Copy> of(TopicName topic, Map<PartitionId, Long> markers, long nowMs) {
    boolean remains =
        image.tiers().releasedFolders().stream()
            .anyMatch(folder -> TierPointer.isFolderOf(folder, topic));
    for (Map.Entry<PartitionId, Long> marker : markers.entrySet()) {
      TierPointer pointer = image.tier(marker.getKey()).orElse(null);
      if (pointer == null || pointer.manifest().isEmpty()) {
        continue;
      } else if (pointer.erasedBelow() <= marker.getValue()) {
        return Optional.of(
            new Copy(
                KIND,
                "backups have the records until the objects in the store are replaced",
                ErasureStatus.UNTIL_DELETED));
      }
      remains |= swept.getOrDefault(pointer.folder(), 0L) <= marker.getValue();
    }
    String description =
        "older backups in the object store may have the records; they expire after %s, and a versioned bucket keeps them longer"
            .formatted(RemoteSettings.BACKUP_RETENTION_MS);
    return remains ? Optional.of(new Copy(KIND, description, expiredMs(nowMs))) : Optional.empty();
  }

  /**
   * The next backup must be written and outlive the retention. One sweep then deletes the older
   * catalogs, and the next their objects.
   */
  private long expiredMs(long nowMs) {
    long withoutRetention =
        nowMs + RemoteSettings.lateAfterMs(settings) + 2 * RemoteSettings.sweepIntervalMs(settings);
    return withoutRetention
        + Math.min(
            settings.get(RemoteSettings.BACKUP_RETENTION_MS), Long.MAX_VALUE - withoutRetention);
  }
}
