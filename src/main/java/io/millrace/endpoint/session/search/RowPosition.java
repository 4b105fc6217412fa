package io.millrace.endpoint.session.search;

import io.millrace.model.group.OpaqueBytes;
import java.util.Arrays;
import java.util.Optional;

/**
 * A position in a table's rows, which are ordered by key and then by partition. The rows from this
 * key and partition on are still to come.
 *
 * @param after a key after which an index can begin without missing one of these rows
 */
record RowPosition(OpaqueBytes key, int partition, Optional<OpaqueBytes> after) {
  static final RowPosition START = before(OpaqueBytes.EMPTY);

  static RowPosition before(OpaqueBytes key) {
    return new RowPosition(key, 0, Optional.empty());
  }

  static int compare(OpaqueBytes one, OpaqueBytes other) {
    return Arrays.compareUnsigned(one.array(), other.array());
  }

  static boolean startsWith(OpaqueBytes key, OpaqueBytes prefix) {
    int size = prefix.size();
    return key.size() >= size && Arrays.equals(key.array(), 0, size, prefix.array(), 0, size);
  }

  boolean hasPassed(OpaqueBytes otherKey, int otherPartition) {
    int order = compare(otherKey, key);
    return order < 0 || (order == 0 && otherPartition < partition);
  }

  /** Whether it has passed all keys with a prefix. */
  boolean hasPassed(OpaqueBytes prefix) {
    return compare(prefix, key) < 0 && !startsWith(key, prefix);
  }

  /** The position once all keys up to this one are done, in all partitions. */
  RowPosition past(OpaqueBytes lastKey) {
    return compare(lastKey, key) < 0
        ? new RowPosition(key, partition, Optional.of(lastKey))
        : new RowPosition(lastKey, Integer.MAX_VALUE, Optional.of(lastKey));
  }
}
