package io.millrace.client;

import io.millrace.record.KeyHash;
import java.nio.ByteBuffer;

/**
 * Chooses the partition of each record that a producer sends.
 *
 * <p>Threading: called on the threads that send and on the producer's event loop, several at once.
 * It must not block.
 */
public interface Partitioner {
  /**
   * The partition of a record. Reading its buffers does not change what is sent. For a write with a
   * condition or a message id, the same record must always get the same partition.
   *
   * @param partitionCount 1 or more
   * @return 0 to {@code partitionCount - 1}, or {@link ProducerRecord#ANY_PARTITION}: the partition
   *     whose batch is being filled; batches go to all partitions in turn
   */
  int partition(ProducerRecord record, int partitionCount);

  /**
   * The default choice: by the murmur2 hash of the key, as in Kafka's Java client.
   *
   * @return {@link ProducerRecord#ANY_PARTITION} for a record without a key
   */
  static int byKey(ProducerRecord record, int partitionCount) {
    ByteBuffer key = record.unreadKey();
    return key == null ? ProducerRecord.ANY_PARTITION : KeyHash.partitionFor(key, partitionCount);
  }
}
