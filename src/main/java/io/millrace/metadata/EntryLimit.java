package io.millrace.metadata;

import io.millrace.metadata.MetadataRecord.PartitionsChanged;
import io.millrace.metadata.MetadataRecord.TierCommitted;
import io.millrace.metadata.MetadataRecord.TopicReplicationChanged;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntBiFunction;

/**
 * The size limit of an entry of the metadata log, and the division of decisions that exceed it.
 *
 * @param maxRecordBytes of all records of an entry together
 * @param recordBytes the encoded size of a record in a metadata version
 */
public record EntryLimit(int maxRecordBytes, ToIntBiFunction<MetadataRecord, Integer> recordBytes) {
  /** The most partitions that a part changes, which bounds the time that it takes to decide. */
  static final int MAX_PARTITIONS = 10_000;

  /** The limit of a log whose entries have room for any part. */
  public static final EntryLimit NONE = new EntryLimit(Integer.MAX_VALUE, (record, version) -> 0);

  /**
   * The first part of a decision; equal to the records if they fit. A part ends only behind the
   * change of a partition or of a topic's replication, and has at least one such change whatever
   * the limit. So the records before the first change stay together, as do those behind the last.
   */
  List<MetadataRecord> firstPart(List<MetadataRecord> records, int version) {
    long freeBytes = maxRecordBytes;
    int freePartitions = MAX_PARTITIONS;
    int end = 0;
    for (int i = 0; i < records.size(); i++) {
      MetadataRecord record = records.get(i);
      int bytes = recordBytes.applyAsInt(record, version);
      int partitions = record instanceof PartitionsChanged changed ? changed.changes().size() : 0;
      boolean fits = bytes <= freeBytes && partitions <= freePartitions;
      if (!fits && end > 0) {
        return records.subList(0, end);
      } else if (!fits && record instanceof PartitionsChanged changed) {
        List<MetadataRecord> part = new ArrayList<>(records.subList(0, i));
        part.add(shortened(changed, freeBytes, version));
        return part;
      }
      freeBytes -= bytes;
      freePartitions -= partitions;
      end = mayEndPart(record) ? i + 1 : end;
    }
    return records;
  }

  private PartitionsChanged shortened(PartitionsChanged record, long freeBytes, int version) {
    PartitionsChanged part = record;
    while (part.changes().size() > MAX_PARTITIONS
        || (part.changes().size() > 1 && recordBytes.applyAsInt(part, version) > freeBytes)) {
      part =
          new PartitionsChanged(
              part.topicId(), part.changes().subList(0, part.changes().size() / 2));
    }
    return part;
  }

  private static boolean mayEndPart(MetadataRecord record) {
    return record instanceof PartitionsChanged
        || record instanceof TierCommitted
        || record instanceof TopicReplicationChanged;
  }
}
