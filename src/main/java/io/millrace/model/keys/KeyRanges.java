package io.millrace.model.keys;

import io.millrace.model.group.OpaqueBytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A set of stored keys, given as whole keys and prefixes.
 *
 * @param ranges sorted by their bytes, and none within another
 * @param withEncoded whether every key that names a schema belongs to it too, since it may decode
 *     to any text
 */
public record KeyRanges(List<Range> ranges, boolean withEncoded) {
  /** Every key. */
  public static final KeyRanges ALL =
      new KeyRanges(List.of(new Range(OpaqueBytes.EMPTY, true)), false);

  /** One key, or all keys that begin with these bytes. */
  public record Range(OpaqueBytes bytes, boolean isPrefix) {
    /** Negative, 0 or positive if a key is below, in or above the range. */
    private int locate(ByteBuffer key) {
      byte[] own = bytes.array();
      int start = key.position();
      int common = Math.min(own.length, key.remaining());
      for (int i = 0; i < common; i++) {
        if (key.get(start + i) != own[i]) {
          return Byte.compareUnsigned(key.get(start + i), own[i]);
        }
      }
      return (isPrefix ? common : key.remaining()) - own.length;
    }

    private boolean covers(Range other) {
      return (isPrefix || !other.isPrefix) && locate(ByteBuffer.wrap(other.bytes.array())) == 0;
    }
  }

  public KeyRanges {
    List<Range> sorted = new ArrayList<>(ranges);
    sorted.sort(
        Comparator.comparing((Range range) -> range.bytes.array(), Arrays::compareUnsigned)
            .thenComparing(range -> !range.isPrefix));
    List<Range> disjoint = new ArrayList<>();
    for (Range range : sorted) {
      if (disjoint.isEmpty() || !disjoint.get(disjoint.size() - 1).covers(range)) {
        disjoint.add(range);
      }
    }
    ranges = List.copyOf(disjoint);
  }

  /** Whether the remaining bytes are in one of the ranges. */
  public boolean contains(ByteBuffer key) {
    return indexOf(key) >= 0;
  }

  private int indexOf(ByteBuffer key) {
    int low = 0;
    int high = ranges.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int side = ranges.get(middle).locate(key);
      if (side == 0) {
        return middle;
      } else if (side < 0) {
        high = middle - 1;
      } else {
        low = middle + 1;
      }
    }
    return -1;
  }

  private boolean covers(Range other) {
    int index = indexOf(ByteBuffer.wrap(other.bytes.array()));
    return index >= 0 && ranges.get(index).covers(other);
  }

  /** The keys in both sets, and the encoded keys if either has them. */
  public KeyRanges intersect(KeyRanges other) {
    return new KeyRanges(
        Stream.concat(
                ranges.stream().filter(other::covers), other.ranges.stream().filter(this::covers))
            .toList(),
        withEncoded || other.withEncoded);
  }

  /** The bytes with which all ranges begin. */
  public byte[] commonPrefix() {
    if (ranges.isEmpty()) {
      return new byte[0];
    }
    byte[] first = ranges.get(0).bytes.array();
    int differing = Arrays.mismatch(first, ranges.get(ranges.size() - 1).bytes.array());
    return Arrays.copyOf(first, differing < 0 ? first.length : differing);
  }

  /** About its size in a message. */
  public int sizeBytes() {
    return ranges.stream().mapToInt(range -> 2 + range.bytes.size()).sum();
  }
}
