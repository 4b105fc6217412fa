package io.millrace.endpoint.session.tail;

import io.millrace.endpoint.session.cursor.LiveViews;
import io.millrace.endpoint.session.cursor.StreamCursor;
import io.millrace.filter.FilterIndex;
import io.millrace.filter.RecordFields;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.record.RecordReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The cursors that one {@link SharedScan} reads for. The queries of key readers are in their
 * topic's index, and all others in the scan's own. Cursors that are {@link FoldableCursors folded}
 * are only counted.
 *
 * <p>Threading: its loop's event loop.
 */
final class ScanRecipients implements FilterIndex.Verdicts<QueryIndex.Audience> {
  /** A larger audience is evaluated without a look at whether one of its streams follows. */
  private static final int MAX_CHECKED_MEMBERS = 4;

  final RoundMatches matches = new RoundMatches(this::holdersOf);

  private final SharedScan scan;
  private final LiveViews liveViews;
  private final QueryIndex own = new QueryIndex(false);
  private final QueryIndex ofTopic;
  private final List<QueryIndex.Audience> matched = new ArrayList<>();
  private final List<QueryIndex.Audience> undecodable = new ArrayList<>();
  private final List<QueryIndex.Audience> ownMatched = new ArrayList<>();
  private final FilterIndex.Verdicts<QueryIndex.Audience> ownVerdicts =
      (audience, isMatch, isUndecodable) -> {
        if (isMatch) {
          ownMatched.add(audience);
        }
      };
  private Map<StreamCursor, Recipient> recipients = new LinkedHashMap<>(2);
  private int keyReaders;
  private int folded;
  private int tables;

  /**
   * A cursor.
   *
   * @param member its place in the scan's own index; null for a key reader
   */
  record Recipient(
      TailClient client,
      StreamCursor cursor,
      QueryIndex.@Nullable Member member,
      boolean isOfTable) {}

  ScanRecipients(SharedScan scan, LiveViews liveViews, QueryIndex ofTopic) {
    this.scan = scan;
    this.liveViews = liveViews;
    this.ofTopic = ofTopic;
  }

  void add(TailClient client, StreamCursor cursor) {
    QueryIndex.Member member = client.readsKeys() ? null : own.add(client, cursor.rows() != null);
    recipients.put(cursor, new Recipient(client, cursor, member, cursor.table() != null));
    keyReaders += member == null ? 1 : 0;
    tables += cursor.table() == null ? 0 : 1;
  }

  void remove(StreamCursor cursor) {
    Recipient recipient = Objects.requireNonNull(recipients.remove(cursor));
    tables -= recipient.isOfTable() ? 1 : 0;
    if (recipient.member() == null) {
      keyReaders--;
    } else {
      recipient.member().leave();
    }
  }

  void fold(StreamCursor cursor) {
    recipients.remove(cursor);
    folded++;
    if (recipients.isEmpty()) {
      recipients = new LinkedHashMap<>(2); // A hash map never shrinks.
    }
  }

  void unfold(TailClient client, StreamCursor cursor) {
    recipients.put(cursor, new Recipient(client, cursor, null, false));
    folded--;
  }

  Recipient get(StreamCursor cursor) {
    return Objects.requireNonNull(recipients.get(cursor));
  }

  /** All recipients, each with a cursor from now on. */
  List<Recipient> all() {
    if (folded > 0) {
      for (QueryIndex.Member member : ofTopic.members()) {
        var _ = member.client.cursorAt(scan);
      }
    }
    return List.copyOf(recipients.values());
  }

  int size() {
    return recipients.size() + folded;
  }

  boolean hasTables() {
    return tables > 0;
  }

  private List<QueryIndex.Audience> holdersOf(String row) {
    List<QueryIndex.Audience> audiences = new ArrayList<>();
    for (StreamCursor holder : liveViews.holdersOf(scan.key().partition(), row)) {
      Recipient recipient = recipients.get(holder);
      if (recipient != null && recipient.member() != null) {
        audiences.add(recipient.member().audience);
      }
    }
    return audiences;
  }

  /** Notes a record for those whose query it matches; for nobody if the decoder throws. */
  void match(RecordReader reader, ContentDecoder decoder) {
    matched.clear();
    undecodable.clear();
    RecordFields forKeys = keyReaders == 0 ? null : ofTopic.match(reader, decoder, this);
    if (!own.isEmpty()) {
      ownMatched.clear();
      RecordFields record = own.match(reader, decoder, ownVerdicts);
      ownMatched.forEach(audience -> matches.add(audience, record));
      if (own.hasViews()) {
        matches.addRemovals(record, ownMatched);
      }
    }
    if (forKeys != null) {
      matched.forEach(audience -> matches.add(audience, forKeys));
      undecodable.forEach(matches::addUndecodable);
    }
  }

  @Override
  public boolean isWanted(QueryIndex.Audience audience) {
    if (audience.members().size() > MAX_CHECKED_MEMBERS) {
      return true;
    }
    for (QueryIndex.Member member : audience.members()) {
      if (member.client.follows(scan)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void onEvaluated(QueryIndex.Audience audience, boolean isMatch, boolean isUndecodable) {
    if (isMatch) {
      matched.add(audience);
    }
    if (isUndecodable) {
      undecodable.add(audience);
    }
  }

  /** Runs a round's matching, and divides its time between the indexes by their steps. */
  void timed(LongSupplier nowNanos, Runnable matching) {
    long beganNanos = nowNanos.getAsLong();
    long ownSteps = own.steps();
    long topicSteps = ofTopic.steps();
    try {
      matching.run();
    } finally {
      long nanos = nowNanos.getAsLong() - beganNanos;
      ownSteps = own.steps() - ownSteps;
      long ownNanos = nanos * ownSteps / Math.max(1, ownSteps + ofTopic.steps() - topicSteps);
      own.onWorked(ownNanos);
      ofTopic.onWorked(nanos - ownNanos);
    }
  }
}
