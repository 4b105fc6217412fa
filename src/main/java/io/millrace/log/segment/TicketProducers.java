package io.millrace.log.segment;

import io.millrace.log.AppendOutcome;
import io.millrace.model.ErrorCode;
import io.millrace.record.BatchHeader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The producers of one partition that have {@link TicketProducerIds}. They have limits of their
 * own, so any number of pages evicts no service.
 *
 * <p>A page often writes only one batch, whose sequence 0 would pass again after an eviction. So
 * the highest evicted id is kept, and no unknown id up to it is accepted. For example:
 *
 * <ol>
 *   <li>Producer 7 writes sequence 0, and the reply is lost.
 *   <li>Producer 7 is evicted.
 *   <li>Its retry is refused. Its next record gets a new id, which is above 7.
 * </ol>
 *
 * <p>In a snapshot, the highest evicted id is a producer without batches.
 *
 * <p>Threading: the log's owner thread.
 */
final class TicketProducers {
  private static final long NONE = -1;

  private final ProducerState state;
  private long highestEvictedId = NONE;

  TicketProducers(LogLimits limits) {
    this.state = new ProducerState(limits, limits.producers().ofTickets(), this::onEvicted);
  }

  private void onEvicted(long id) {
    highestEvictedId = Math.max(highestEvictedId, id);
  }

  ProducerState state() {
    return state;
  }

  /** See {@link ProducerState#check}. */
  @Nullable AppendOutcome check(ByteBuffer batch, int at, long nowNanos) {
    long id = BatchHeader.producerId(batch, at);
    ProducerEntry entry = state.evenIfExpired(id);
    return entry == null && id <= highestEvictedId
        ? new AppendOutcome.Refused(
            ErrorCode.UNKNOWN_PRODUCER_ID, "producer id " + id + " may have been evicted")
        : SequenceCheck.check(entry, batch, at);
  }

  void restore(long id, ProducerEntry entry) {
    if (entry.count() == 0) {
      onEvicted(id);
    } else {
      state.restore(id, entry);
    }
  }

  int size() {
    return state.size() + (highestEvictedId == NONE ? 0 : 1);
  }

  /** Adds the entries of a snapshot to a list. */
  void addTo(List<Map.Entry<Long, ProducerEntry>> entries) {
    if (highestEvictedId != NONE) {
      entries.add(Map.entry(highestEvictedId, new ProducerEntry((short) 0, 0)));
    }
    state.entries().forEach(entries::add);
  }
}
