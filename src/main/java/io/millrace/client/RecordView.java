package io.millrace.client;

import io.millrace.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import org.jspecify.annotations.Nullable;

/**
 * A record as a partitioner or an interceptor gets it: with duplicates of its buffers, which that
 * code may consume. The view travels as the record's header list, since a Java record has no other
 * place for it. So {@link ProducerRecord#keyText} still finds a key whose buffer was read.
 */
final class RecordView extends AbstractList<RecordHeader> {
  private final ProducerRecord original;
  private final ProducerRecord duplicate;

  RecordView(ProducerRecord original) {
    this.original = original;
    this.duplicate = original.duplicate();
  }

  ProducerRecord record() {
    return duplicate.withHeaders(this);
  }

  /** The original of one of the view's buffers, and any other buffer as it is. */
  @SuppressWarnings("ReferenceEquality") // All consumed buffers are equal.
  @Nullable ByteBuffer unread(@Nullable ByteBuffer buffer) {
    if (buffer == duplicate.key()) {
      return original.key();
    } else if (buffer == duplicate.value()) {
      return original.value();
    }
    for (int at = 0; at < size(); at++) {
      if (buffer == get(at).value()) {
        return original.headers().get(at).value();
      }
    }
    return buffer;
  }

  @Override
  public RecordHeader get(int index) {
    return duplicate.headers().get(index);
  }

  @Override
  public int size() {
    return duplicate.headers().size();
  }
}
