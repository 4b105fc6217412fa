package io.millrace.share.state;

import io.millrace.coordinator.codec.AvroRecordCodec;
import io.millrace.coordinator.codec.RecordKind;
import io.millrace.coordinator.codec.ReleasedSchemas;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.group.ShareProgress;
import io.millrace.model.share.SharePage;
import io.millrace.share.record.HeadKey;
import io.millrace.share.record.HeadPage;
import io.millrace.share.record.PageKey;
import io.millrace.share.record.StoredHead;
import io.millrace.share.record.StoredPage;
import io.millrace.share.state.ShareStateRecord.Head;
import io.millrace.share.state.ShareStateRecord.HeadStored;
import io.millrace.share.state.ShareStateRecord.PageStored;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The codec of {@link ShareStateRecord}s: their keys and values in {@code __share_group_state}.
 *
 * <p>Threading: any thread.
 */
public final class ShareStateCodec extends AvroRecordCodec<ShareStateRecord> {
  static final ReleasedSchemas RELEASED = new ReleasedSchemas("share-schemas", List.of("v1"));

  static final List<RecordKind<? extends ShareStateRecord, ?, ?, ?>> KINDS =
      List.of(
          new RecordKind<>(
              (short) 1,
              HeadStored.class,
              HeadKey::new,
              StoredHead::new,
              record ->
                  new HeadKey(
                      record.groupId(), high(record), low(record), record.partition().partition()),
              HeadStored::value,
              ShareStateCodec::encoded,
              ShareStateCodec::decoded,
              (key, value) ->
                  new HeadStored(
                      key.getGroupId(),
                      partition(key.getTopicIdHigh(), key.getTopicIdLow(), key.getPartition()),
                      value)),
          new RecordKind<>(
              (short) 2,
              PageStored.class,
              PageKey::new,
              StoredPage::new,
              record ->
                  new PageKey(
                      record.groupId(),
                      high(record),
                      low(record),
                      record.partition().partition(),
                      record.number()),
              PageStored::value,
              runs -> new StoredPage(ByteBuffer.wrap(runs.array())),
              page -> OpaqueBytes.copyOf(page.getRuns()),
              (key, value) ->
                  new PageStored(
                      key.getGroupId(),
                      partition(key.getTopicIdHigh(), key.getTopicIdLow(), key.getPartition()),
                      key.getNumber(),
                      value)));

  public ShareStateCodec() {
    super(KINDS, RELEASED);
  }

  private static StoredHead encoded(Head head) {
    ShareProgress progress = head.progress();
    List<HeadPage> pages = new ArrayList<>(head.pages().size());
    head.pages()
        .forEach(
            page -> pages.add(new HeadPage(page.number(), ByteBuffer.wrap(page.runs().array()))));
    return new StoredHead(
        head.leaderEpoch(),
        head.stateEpoch(),
        head.sequence(),
        head.partitionCount(),
        progress.startOffset(),
        progress.endOffset(),
        progress.logEpoch(),
        progress.longestLockMs(),
        progress.unfinished(),
        progress.deadLetters(),
        pages);
  }

  private static Head decoded(StoredHead head) {
    return new Head(
        head.getLeaderEpoch(),
        head.getStateEpoch(),
        head.getSequence(),
        head.getPartitionCount(),
        new ShareProgress(
            head.getStartOffset(),
            head.getEndOffset(),
            head.getLogEpoch(),
            head.getLongestLockMs(),
            head.getUnfinished(),
            head.getDeadLetters()),
        head.getPages().stream()
            .map(page -> new SharePage(page.getNumber(), OpaqueBytes.copyOf(page.getRuns())))
            .toList());
  }

  private static long high(ShareStateRecord record) {
    return record.partition().topicId().mostSignificantBits();
  }

  private static long low(ShareStateRecord record) {
    return record.partition().topicId().leastSignificantBits();
  }

  private static PartitionId partition(long high, long low, int partition) {
    return new PartitionId(new TopicId(high, low), partition);
  }
}
