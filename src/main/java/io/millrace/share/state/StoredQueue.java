package io.millrace.share.state;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.share.SharePage;
import io.millrace.model.share.ShareStateReply;
import io.millrace.model.share.ShareStateRequest;
import io.millrace.share.state.ShareStateRecord.Head;
import io.millrace.share.state.ShareStateRecord.HeadStored;
import io.millrace.share.state.ShareStateRecord.PageStored;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of a queue in one partition. Compaction may leave its pages before its head in
 * the log.
 */
final class StoredQueue {
  private static final int HEAD_BYTES = 600;
  private static final int PAGE_BYTES = 120;

  /** The size of the pages in the head, each with some bytes for its number. */
  private static final int MAX_HEAD_PAGES_BYTES = 1_024;

  private static final int NUMBER_BYTES = 8;

  /** The size from which an answer gets no more pages. */
  private static final int LOAD_BYTES = 262_144;

  private final String groupId;
  private final PartitionId partition;
  private final TreeMap<Long, OpaqueBytes> pages = new TreeMap<>();
  private @Nullable Head head;
  private long pagesBytes;

  StoredQueue(String groupId, PartitionId partition) {
    this.groupId = groupId;
    this.partition = partition;
  }

  PartitionId partition() {
    return partition;
  }

  @Nullable Head head() {
    return head;
  }

  void replay(ShareStateRecord record) {
    if (record instanceof HeadStored stored) {
      head = stored.value();
    } else if (record instanceof PageStored page) {
      OpaqueBytes runs = page.value();
      OpaqueBytes before =
          runs == null ? pages.remove(page.number()) : pages.put(page.number(), runs);
      pagesBytes += bytesOf(runs) - bytesOf(before);
    }
  }

  /** The first offset that is unfinished or a dead letter; 0 if that is not known. */
  long neededOffset() {
    if (head == null) {
      return 0;
    }
    OpaqueBytes ledger = pages.get(SharePage.LEDGER);
    return Math.min(
        head.progress().startOffset(),
        ledger == null ? Long.MAX_VALUE : SharePage.firstDeadOffset(ledger));
  }

  boolean isDeleted() {
    return head == null && pages.isEmpty();
  }

  /** Adds the records of a write. */
  void write(Head before, ShareStateRequest.Write write, List<ShareStateRecord> records) {
    TreeMap<Long, SharePage> inHead = new TreeMap<>();
    before.pages().forEach(page -> inHead.put(page.number(), page));
    for (SharePage page : write.pages()) {
      // Dead letters stay, and would push the records in flight out of the head.
      if (pages.containsKey(page.number()) || !page.isOfUnfinished()) {
        records.add(stored(page));
      } else if (page.runs().size() == 0) {
        inHead.remove(page.number());
      } else {
        inHead.put(page.number(), page);
      }
    }
    long sizeBytes = 0;
    for (SharePage page : inHead.values()) {
      sizeBytes += NUMBER_BYTES + page.runs().size();
    }
    while (sizeBytes > MAX_HEAD_PAGES_BYTES) {
      SharePage oldest = Objects.requireNonNull(inHead.pollFirstEntry()).getValue();
      records.add(stored(oldest));
      sizeBytes -= NUMBER_BYTES + oldest.runs().size();
    }
    records.add(
        stored(
            new Head(
                before.leaderEpoch(),
                before.stateEpoch(),
                write.sequence(),
                before.partitionCount(),
                write.progress(),
                List.copyOf(inHead.values()))));
  }

  /** Adds the records that replace the unfinished records by this head, or delete all state. */
  void replace(@Nullable Head next, List<ShareStateRecord> records) {
    (next == null || head == null ? pages : pages.headMap(SharePage.FIRST_OF_DEAD))
        .keySet()
        .forEach(number -> records.add(new PageStored(groupId, partition, number, null)));
    records.add(stored(next));
  }

  HeadStored stored(@Nullable Head next) {
    return new HeadStored(groupId, partition, next);
  }

  private PageStored stored(SharePage page) {
    return new PageStored(
        groupId, partition, page.number(), page.runs().size() == 0 ? null : page.runs());
  }

  /** The answer with the pages from this number on. */
  ShareStateReply.Loaded loaded(Head of, long fromPage) {
    TreeMap<Long, SharePage> found = new TreeMap<>();
    long sizeBytes = 0;
    long untilPage = Long.MAX_VALUE;
    for (Map.Entry<Long, OpaqueBytes> page : pages.tailMap(fromPage).entrySet()) {
      if (sizeBytes >= LOAD_BYTES) {
        untilPage = page.getKey();
        break;
      }
      found.put(page.getKey(), new SharePage(page.getKey(), page.getValue()));
      sizeBytes += NUMBER_BYTES + page.getValue().size();
    }
    of.pages().forEach(page -> found.put(page.number(), page));
    return new ShareStateReply.Loaded(
        ErrorCode.NONE,
        "",
        of.stateEpoch(),
        Optional.of(of.progress()),
        List.copyOf(found.subMap(fromPage, untilPage).values()),
        untilPage != Long.MAX_VALUE,
        false);
  }

  /** An estimate of its heap, with room for the pages in its head. */
  long sizeBytes() {
    return isDeleted() ? 0 : bytesOfNew(groupId) + pagesBytes;
  }

  static long bytesOfNew(String groupId) {
    return HEAD_BYTES + MAX_HEAD_PAGES_BYTES + StateMemory.bytesOf(groupId);
  }

  private static long bytesOf(@Nullable OpaqueBytes runs) {
    return runs == null ? 0 : PAGE_BYTES + runs.size();
  }
}
