package io.millrace.protocol.stream;

import io.millrace.protocol.stream.message.AcknowledgeItem;
import io.millrace.protocol.stream.message.AclEntry;
import io.millrace.protocol.stream.message.AcquiredRange;
import io.millrace.protocol.stream.message.AncestorBoundary;
import io.millrace.protocol.stream.message.BlockedPartition;
import io.millrace.protocol.stream.message.CommitPosition;
import io.millrace.protocol.stream.message.CommittedPosition;
import io.millrace.protocol.stream.message.ComparisonCount;
import io.millrace.protocol.stream.message.ComparisonFinding;
import io.millrace.protocol.stream.message.CountedClients;
import io.millrace.protocol.stream.message.ErasureCopy;
import io.millrace.protocol.stream.message.ErasureObstacle;
import io.millrace.protocol.stream.message.GroupMember;
import io.millrace.protocol.stream.message.HistoryGap;
import io.millrace.protocol.stream.message.HistoryRecord;
import io.millrace.protocol.stream.message.LastDelivery;
import io.millrace.protocol.stream.message.LinkEntry;
import io.millrace.protocol.stream.message.ListedGroup;
import io.millrace.protocol.stream.message.ListedNode;
import io.millrace.protocol.stream.message.ListedOffset;
import io.millrace.protocol.stream.message.LostStream;
import io.millrace.protocol.stream.message.MarkerPlace;
import io.millrace.protocol.stream.message.MirrorEntry;
import io.millrace.protocol.stream.message.MirrorGapEntry;
import io.millrace.protocol.stream.message.MirrorPartitionEntry;
import io.millrace.protocol.stream.message.MoveDescription;
import io.millrace.protocol.stream.message.NewOffset;
import io.millrace.protocol.stream.message.NewStart;
import io.millrace.protocol.stream.message.NodeDescription;
import io.millrace.protocol.stream.message.OutputJob;
import io.millrace.protocol.stream.message.OutputPiece;
import io.millrace.protocol.stream.message.PartitionDescription;
import io.millrace.protocol.stream.message.PartitionLoss;
import io.millrace.protocol.stream.message.PlainHeader;
import io.millrace.protocol.stream.message.PlainRecord;
import io.millrace.protocol.stream.message.PlannedNode;
import io.millrace.protocol.stream.message.PlannedTrafficEntry;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.ProblemDescription;
import io.millrace.protocol.stream.message.ProblemEvidence;
import io.millrace.protocol.stream.message.ProducedBatch;
import io.millrace.protocol.stream.message.ProducedRange;
import io.millrace.protocol.stream.message.QueuePartitionEntry;
import io.millrace.protocol.stream.message.QueueRunEntry;
import io.millrace.protocol.stream.message.QuotaEntry;
import io.millrace.protocol.stream.message.RefusedRange;
import io.millrace.protocol.stream.message.RestoredRange;
import io.millrace.protocol.stream.message.RoundBatch;
import io.millrace.protocol.stream.message.SeenPartition;
import io.millrace.protocol.stream.message.SequencedBatch;
import io.millrace.protocol.stream.message.SetAsideFolder;
import io.millrace.protocol.stream.message.SettingDescription;
import io.millrace.protocol.stream.message.SettingOnNodes;
import io.millrace.protocol.stream.message.SplitChild;
import io.millrace.protocol.stream.message.StartOffset;
import io.millrace.protocol.stream.message.StreamPartition;
import io.millrace.protocol.stream.message.TableRow;
import io.millrace.protocol.stream.message.TicketPermission;
import io.millrace.protocol.stream.message.TopicDescription;
import io.millrace.protocol.stream.message.TopicLoadEntry;
import io.millrace.protocol.stream.message.TopicPreview;
import io.millrace.protocol.stream.message.TopicProduced;
import io.millrace.protocol.stream.message.TopicRecords;
import io.millrace.protocol.stream.message.TrafficEntry;
import io.millrace.protocol.stream.message.TrashedRecords;
import io.millrace.protocol.stream.message.UserEntry;
import io.millrace.protocol.stream.message.VerifierEntry;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.avro.Schema;
import org.apache.avro.generic.IndexedRecord;
import org.apache.avro.specific.SpecificRecordBase;

/** Factories for the records that are nested in messages. */
final class NestedRecords {
  private static final Map<String, Supplier<SpecificRecordBase>> CONSTRUCTORS =
      List.<Supplier<SpecificRecordBase>>of(
              AcknowledgeItem::new,
              LostStream::new,
              LastDelivery::new,
              RestoredRange::new,
              AclEntry::new,
              NewOffset::new,
              NewStart::new,
              SeenPartition::new,
              TopicPreview::new,
              AcquiredRange::new,
              BlockedPartition::new,
              CommitPosition::new,
              PartitionLoss::new,
              CommittedPosition::new,
              GroupMember::new,
              ListedGroup::new,
              ListedOffset::new,
              MoveDescription::new,
              PlannedNode::new,
              PlannedTrafficEntry::new,
              TrafficEntry::new,
              ListedNode::new,
              CountedClients::new,
              NodeDescription::new,
              PartitionDescription::new,
              HistoryGap::new,
              HistoryRecord::new,
              TableRow::new,
              OutputJob::new,
              OutputPiece::new,
              PlainHeader::new,
              PlainRecord::new,
              Position::new,
              ProblemDescription::new,
              ProblemEvidence::new,
              ProducedBatch::new,
              ProducedRange::new,
              RoundBatch::new,
              AncestorBoundary::new,
              QuotaEntry::new,
              LinkEntry::new,
              ComparisonCount::new,
              ComparisonFinding::new,
              QueuePartitionEntry::new,
              QueueRunEntry::new,
              MirrorEntry::new,
              MirrorGapEntry::new,
              MirrorPartitionEntry::new,
              RefusedRange::new,
              SequencedBatch::new,
              SettingDescription::new,
              SettingOnNodes::new,
              StartOffset::new,
              StreamPartition::new,
              TopicDescription::new,
              SplitChild::new,
              TopicLoadEntry::new,
              TopicProduced::new,
              TopicRecords::new,
              TrashedRecords::new,
              SetAsideFolder::new,
              MarkerPlace::new,
              ErasureObstacle::new,
              ErasureCopy::new,
              UserEntry::new,
              TicketPermission::new,
              VerifierEntry::new)
          .stream()
          .collect(
              Collectors.toMap(
                  constructor -> constructor.get().getSchema().getFullName(), Function.identity()));

  private NestedRecords() {}

  static IndexedRecord newRecord(Schema schema) {
    Supplier<SpecificRecordBase> constructor = CONSTRUCTORS.get(schema.getFullName());
    if (constructor == null) {
      throw new IllegalStateException("no class is known for " + schema.getFullName());
    }
    return constructor.get();
  }
}
