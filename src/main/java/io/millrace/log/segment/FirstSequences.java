package io.millrace.log.segment;

import io.millrace.record.BatchHeader;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The lowest sequence that has arrived from each producer whose transaction is being verified, and
 * of which the log has no batch in that epoch. Such a producer may go on with any sequence, but not
 * ahead of a batch that it has to resend because the coordinator did not answer.
 *
 * <p>Threading: the log's owner thread.
 */
final class FirstSequences {
  /** Beyond it the earliest producer is dropped, and has to begin at 0 or try again. */
  static final int MAX_PRODUCERS = 256;

  private record First(short epoch, int sequence) {}

  private final Map<Long, First> byProducer = new LinkedHashMap<>();

  /** Notes a batch that waits for its coordinator. */
  void arrived(ByteBuffer batch, int at) {
    byProducer.merge(
        BatchHeader.producerId(batch, at),
        of(batch, at),
        (known, next) ->
            known.epoch() == next.epoch() && known.sequence() <= next.sequence() ? known : next);
    if (byProducer.size() > MAX_PRODUCERS) {
      remove(byProducer.keySet().iterator().next());
    }
  }

  boolean isFirst(ByteBuffer batch, int at) {
    return of(batch, at).equals(byProducer.get(BatchHeader.producerId(batch, at)));
  }

  private static First of(ByteBuffer batch, int at) {
    return new First(BatchHeader.producerEpoch(batch, at), BatchHeader.baseSequence(batch, at));
  }

  void remove(long producerId) {
    byProducer.remove(producerId);
  }

  boolean isEmpty() {
    return byProducer.isEmpty();
  }
}
