package io.millrace.verticle.restore;

import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.RestoreReport;
import io.millrace.model.RestoreRequest;
import io.millrace.model.RestoreSource;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.TopicRestoreReport;
import io.millrace.model.image.ClusterImage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The choice between the trash and the object store for the restore of a topic. The store comes
 * first, since it has the whole history and the offsets of groups. A tiered topic comes from the
 * trash only on request.
 *
 * <p>Threading: the restore's thread.
 */
final class SourceChoice {
  /** The restore from the store; it throws NOT_FOUND before it changes anything. */
  interface FromStore {
    RestoreReport run() throws IOException;
  }

  private static final String TRASH_HAS_SOME =
      "the nodes have deleted records of this topic too, which --from trash restores";

  private SourceChoice() {}

  static TopicRestoreReport restore(
      RestoreRequest request, ClusterImage image, TrashRestore trash, FromStore store)
      throws IOException {
    boolean isAuto = request.source() == RestoreSource.AUTO;
    if (request.source() == RestoreSource.STORE) {
      if (!image.tiers().owner().isUnclaimed()) {
        trash.pin();
      }
      return TopicRestoreReport.ofStore(store.run());
    }
    requireAllowed(request, image);
    trash.refuseIfDone();
    boolean hasStore = isAuto && !image.tiers().owner().isUnclaimed();
    if (image.topic(request.name()).isPresent()) {
      if (hasStore) {
        return TopicRestoreReport.ofStore(store.run()); // It continues an unfinished restore.
      }
      throw new StreamException(
          ErrorCode.TOPIC_ALREADY_EXISTS,
          "topic '%s' exists; a restore creates a new topic, so give that a name with --as"
              .formatted(request.name()));
    }
    List<TrashPlan> plans = trash.survey();
    // A backup of a deleted topic that was not tiered would be that of an older one with its name.
    if (hasStore && (plans.isEmpty() || !isOnlyInTrash(plans.get(0)))) {
      trash.pin(); // A compacted topic is downloaded.
      try {
        return ofStore(store.run(), !plans.isEmpty());
      } catch (StreamException e) {
        if (e.code() != ErrorCode.NOT_FOUND) {
          throw e;
        } else if (plans.isEmpty() || plans.get(0).isTiered()) {
          String ofTrash = plans.isEmpty() ? trash.nothingFound() : TRASH_HAS_SOME;
          throw new StreamException(e.code(), e.getMessage() + "; " + ofTrash, e);
        }
      } catch (IOException e) {
        throw plans.isEmpty() ? e : new IOException(e.getMessage() + "; " + TRASH_HAS_SOME, e);
      }
    }
    if (plans.isEmpty()) {
      throw new StreamException(ErrorCode.NOT_FOUND, trash.nothingFound());
    }
    return trash.run(plans);
  }

  private static boolean isOnlyInTrash(TrashPlan plan) {
    return plan.isDeleted() && plan.isLayoutKnown() && !plan.isTiered();
  }

  private static void requireAllowed(RestoreRequest request, ClusterImage image) {
    TopicName name = request.topic().isInternal() ? request.topic() : request.name();
    if (name.isInternal() || name.equals(InternalTopics.SCHEMAS)) {
      throw new StreamException(
          ErrorCode.INVALID_TOPIC, "'" + name + "' is the name of an internal topic");
    } else if (image.tiers().owner().isRestoring()) {
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION,
          "the restore of this cluster is unfinished; repeat 'cluster restore' first");
    }
  }

  private static TopicRestoreReport ofStore(RestoreReport report, boolean trashHasSome) {
    List<String> warnings = new ArrayList<>(report.warnings());
    if (trashHasSome) {
      warnings.add(TRASH_HAS_SOME + "; they may be newer than the backup");
    }
    return new TopicRestoreReport(
        RestoreSource.STORE, report.backupMs(), report.groups(), List.of(), warnings);
  }
}
