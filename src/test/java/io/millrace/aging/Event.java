package io.millrace.aging;

import io.millrace.model.image.TierPointer;
import java.util.Optional;
import java.util.regex.Pattern;

/** The things that must happen again and again, up to the end of a run. */
enum Event {
  TRANSACTION_COMMITTED,
  TRANSACTION_ABORTED,
  TRANSACTION_ABANDONED,
  JOB_RELEASED,
  JOB_ABANDONED,
  TABLE_COMPARED,
  VISIT_COMPLETED,
  TOPIC_DELETED,
  USER_DELETED,
  QUEUE_DELETED,
  GROUP_EXPIRED,
  TRANSACTIONAL_ID_EXPIRED,
  PRODUCER_EXPIRED,
  TOMBSTONE_EXPIRED,
  SEGMENT_EXPIRED("node-3/orders-\\d/\\d+\\.log"),
  MIRRORED_SEGMENT_EXPIRED("node-3/feed-\\d/\\d+\\.log"),
  UPLOADED_SEGMENT_EXPIRED("node-3/history-\\d/\\d+\\.log"),
  TABLE_SEGMENT_COMPACTED("node-3/accounts-\\d/\\d+\\.log"),
  OFFSETS_SEGMENT_COMPACTED("node-3/__consumer_offsets-\\d/\\d+\\.log"),
  TRANSACTIONS_SEGMENT_COMPACTED("node-3/__transaction_state-\\d/\\d+\\.log"),
  QUEUES_SEGMENT_COMPACTED("node-3/__share_group_state-\\d/\\d+\\.log"),
  PRODUCER_SNAPSHOT_REPLACED("node-3/orders-\\d/\\d+\\.producers"),
  METADATA_SNAPSHOT_REPLACED("node-3/metadata/\\d+\\.raft"),
  TRASH_EXPIRED("node-3/trash/.*\\.log"),
  DOWNLOAD_EVICTED("node-3/remote-cache/.*"),
  BACKUP_EXPIRED("store/catalogs/.*"),
  OBJECT_SWEPT("store/" + TierPointer.FOLDERS + ".*");

  private final Pattern files;

  Event() {
    this.files = null;
  }

  Event(String files) {
    this.files = Pattern.compile(files);
  }

  /** The files of the run that show the event by going away; empty if an application counts it. */
  Optional<Pattern> files() {
    return Optional.ofNullable(files);
  }
}
