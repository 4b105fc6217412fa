package io.millrace.metadata.codec;

import io.millrace.metadata.MetadataRecord;
import io.millrace.metadata.record.TierCommitted;
import io.millrace.metadata.record.TierFoldersChanged;
import io.millrace.metadata.record.TierOwnerChanged;
import io.millrace.metadata.record.TierRemoved;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.image.TierOwner;
import io.millrace.model.image.TierPointer;

/** The conversion of the facts about the object store to Avro records and back. */
final class TierRecords {
  private TierRecords() {}

  static TierCommitted encode(PartitionId partition, TierPointer pointer) {
    return new TierCommitted(
        partition.topicId().toString(),
        partition.partition(),
        pointer.folder(),
        pointer.round(),
        pointer.manifest(),
        pointer.startOffset(),
        pointer.endOffset(),
        pointer.lastEpoch(),
        pointer.sizeBytes());
  }

  static MetadataRecord committed(TierCommitted record) {
    return new MetadataRecord.TierCommitted(
        new PartitionId(TopicId.parse(record.getTopicId()), record.getPartition()),
        new TierPointer(
            record.getFolder(),
            record.getRound(),
            record.getManifest(),
            record.getStartOffset(),
            record.getEndOffset(),
            record.getLastEpoch(),
            record.getSizeBytes()));
  }

  static MetadataRecord removed(TierRemoved record) {
    return new MetadataRecord.TierRemoved(TopicId.parse(record.getTopicId()));
  }

  static TierOwnerChanged encode(TierOwner owner, long leastProducerId) {
    return new TierOwnerChanged(
        owner.number(),
        owner.restoredFrom(),
        owner.isRestoring(),
        owner.claimedAs(),
        owner.isSuspended(),
        owner.backupIndex(),
        leastProducerId,
        owner.isBehind());
  }

  static MetadataRecord ownerChanged(TierOwnerChanged record) {
    return new MetadataRecord.TierOwnerChanged(
        new TierOwner(
            record.getNumber(),
            record.getRestoredFrom(),
            record.getRestoring(),
            record.getClaimedAs(),
            record.getSuspended(),
            record.getBackupIndex(),
            record.getBehind()),
        record.getLeastProducerId());
  }

  static MetadataRecord foldersChanged(TierFoldersChanged record) {
    return new MetadataRecord.TierFoldersChanged(record.getReleased(), record.getForgotten());
  }
}
