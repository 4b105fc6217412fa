package io.millrace.endpoint.admin;

import io.millrace.bus.report.StoreReport;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.ClusterOutlines;
import io.millrace.endpoint.access.Needs;
import io.millrace.model.BackupProgress;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.config.RemoteSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Predicate;

/** The operations that request a backup, and find the newest one. */
public final class BackupAdmin {
  public static final Needs TO_REQUEST =
      Needs.to(Operation.ALTER, ResourceType.CLUSTER).and(Operation.DESCRIBE, ResourceType.TOPIC);

  private static final int MAX_ID_LENGTH = 100;

  private final AdminServices services;
  private final NodeSettings settings;
  private final ClientAccess access;

  public BackupAdmin(AdminServices services, NodeSettings settings, ClientAccess access) {
    this.services = services;
    this.settings = settings;
    this.access = access;
  }

  /** The time of the newest backup; -1 if the controller knows none, or does not answer. */
  public Future<Long> newestMs() {
    access.require(Operation.DESCRIBE);
    return services.image().tiers().owner().isUnclaimed()
        ? Future.succeededFuture(-1L)
        : StoreReport.newestBackupMs(services.clients().reports());
  }

  /** Requests a backup, or asks for its progress if the id is known. */
  public Future<BackupProgress> request(String backupId) {
    access.require(Operation.ALTER);
    if (backupId.isEmpty() || backupId.length() > MAX_ID_LENGTH) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the id of a backup has 1 to %s characters".formatted(MAX_ID_LENGTH));
    }
    ClusterImage image = services.image();
    requireBackups(image);
    NodeId controller =
        image
            .controller()
            .orElseThrow(
                () ->
                    new StreamException(ErrorCode.LEADER_NOT_AVAILABLE, "there is no controller"));
    // The rows of a presence topic end with their connections, so a restore needs none.
    Predicate<TopicImage> isUncovered =
        topic -> !isUploaded(topic) && !topic.settings().get(TopicSettings.PRESENCE_ENABLE);
    int uncovered = ClusterOutlines.count(image, access, isUncovered);
    List<String> visible =
        ClusterOutlines.names(access.topics(Operation.DESCRIBE).stream().filter(isUncovered))
            .stream()
            .sorted()
            .toList();
    return services
        .restores()
        .backUp(controller, backupId)
        .map(
            reply ->
                new BackupProgress(
                    reply.done(), reply.backupMs(), reply.waitsFor(), visible, uncovered));
  }

  private void requireBackups(ClusterImage image) {
    if (settings.get(RemoteSettings.STORAGE_URL).isEmpty()) {
      throw refused("it has no object store outside its data directory; set remote.storage.url");
    } else if (image.tiers().owner().isReadOnly() || image.tiers().owner().isRestoring()) {
      throw refused("its restore is unfinished, or was made with --read-only");
    } else if (ClusterOutlines.count(image, access, this::isUploaded) == 0) {
      throw refused(
          "no topic is uploaded; set remote.storage.enable=true for the topics that a restore must bring back");
    }
  }

  private static StreamException refused(String reason) {
    return new StreamException(
        ErrorCode.POLICY_VIOLATION, "this cluster cannot be backed up: " + reason);
  }

  private boolean isUploaded(TopicImage topic) {
    SettingValues own = settings.ofTopic(topic);
    return own.get(TopicSettings.REMOTE_STORAGE_ENABLE)
        && !own.get(TopicSettings.REMOTE_LOG_COPY_DISABLE);
  }
}
