package io.millrace.endpoint.session.queue;

import io.millrace.endpoint.session.RecordSchemas;
import io.millrace.endpoint.session.UnparsedSchemaException;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.share.AcknowledgeType;
import io.millrace.model.share.AcquiredRecords;
import io.millrace.protocol.stream.JsonRecords;
import io.millrace.record.RecordSlice;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The records of a delivery as JSON objects, one after the other. Those that cannot be read are
 * left out and released, so that they use up their attempts and end as dead letters.
 *
 * <p>Threading: its loop's. Close it: decompressors hold native memory.
 */
final class AcquiredJson implements AutoCloseable {
  private final QueueAccess access;
  private final QueueDelivery delivery;
  private final Deque<AcquiredRecords> rest;
  private final List<AcquiredRecords> unreadable = new ArrayList<>(0);
  private final JsonRecords records;

  /**
   * Copies the delivery's slice, which stays the caller's.
   *
   * @param schemas shows content that names its schema; null for none
   */
  AcquiredJson(QueueAccess access, QueueDelivery delivery, RecordSchemas.@Nullable View schemas) {
    this.access = access;
    this.delivery = delivery;
    this.rest = new ArrayDeque<>(delivery.acquired());
    long firstOffset = rest.element().firstOffset();
    this.records =
        new JsonRecords(
            read(delivery.slice()),
            firstOffset,
            firstOffset,
            access.loop().decompressionBudgetBytes(),
            schemas == null ? null : schemas.of(delivery.topic()));
  }

  private static ByteBuffer read(RecordSlice slice) {
    try {
      return slice.readAll();
    } catch (IOException e) {
      LoggerFactory.getLogger(AcquiredJson.class).warn("cannot read records of a queue", e);
      return ByteBuffer.allocate(0); // All of its records are unreadable.
    }
  }

  /** The members of an object that name the partition, with a comma after them. */
  static String partitionMembers(QueueDelivery delivery) {
    // No character of a topic's name or id needs an escape.
    return "\"topic\":\""
        + delivery.topic().value()
        + "\",\"topicId\":\""
        + delivery.partition().topicId()
        + "\",\"partition\":"
        + delivery.partition().partition()
        + ",";
  }

  /** Moves to the next of the worker's records; false if there is none. */
  boolean hasMore() {
    while (!rest.isEmpty()) {
      long wanted = rest.element().firstOffset();
      if (!records.hasMore()) {
        takeBelow(Long.MAX_VALUE, unreadable::add);
      } else if (records.isDamaged()) {
        takeBelow(records.skipDamaged(), unreadable::add);
      } else if (records.offset() < wanted) {
        records.skip();
      } else if (records.offset() > wanted) {
        takeBelow(records.offset(), unreadable::add);
      } else {
        return true;
      }
    }
    return false;
  }

  /**
   * Writes the record that {@link #hasMore} has found.
   *
   * @param opening the text before its members, with the brace
   * @param maxBytes the room for it
   * @return false, having written nothing, if it does not fit
   * @throws UnparsedSchemaException having written nothing; it may be called again later
   */
  boolean write(String opening, int maxBytes, ByteBuf target) {
    int start = target.writerIndex();
    AcquiredRecords range = rest.element();
    try {
      ByteBufUtil.writeAscii(target, opening);
      records.writeMembers(target);
    } catch (UnparsedSchemaException e) {
      target.writerIndex(start);
      throw e;
    }
    ByteBufUtil.writeAscii(target, ",\"deliveryCount\":" + range.deliveryCount() + "}");
    if (target.writerIndex() - start > maxBytes) {
      target.writerIndex(start);
      return false;
    }
    records.skip();
    takeBelow(range.firstOffset() + 1, written -> {});
    return true;
  }

  private void takeBelow(long offset, Consumer<AcquiredRecords> taker) {
    while (!rest.isEmpty() && rest.element().firstOffset() < offset) {
      AcquiredRecords range = rest.remove();
      long last = Math.min(range.lastOffset(), offset - 1);
      taker.accept(new AcquiredRecords(range.firstOffset(), last, range.deliveryCount()));
      if (last < range.lastOffset()) {
        rest.addFirst(new AcquiredRecords(offset, range.lastOffset(), range.deliveryCount()));
      }
    }
  }

  /** The records that were neither written nor found unreadable. */
  List<AcquiredRecords> rest() {
    return List.copyOf(rest);
  }

  /** Releases the records that were found unreadable; returns the error if there are any. */
  Optional<StreamException> releaseUnreadable(HeldRecords held) {
    PartitionId partition = delivery.partition();
    access.giveUp(partition, unreadable, AcknowledgeType.RELEASE);
    unreadable.forEach(range -> held.end(partition, range.acknowledge(AcknowledgeType.RELEASE)));
    return unreadable.stream()
        .findFirst()
        .map(
            first ->
                new StreamException(
                    ErrorCode.CORRUPT_MESSAGE,
                    ("%s-%s: records from offset %s on are corrupt or too large to be read, and"
                            + " were released")
                        .formatted(delivery.topic(), partition.partition(), first.firstOffset())));
  }

  @Override
  public void close() {
    records.close();
  }
}
