package io.millrace.log.keys;

import java.util.Arrays;
import java.util.function.LongPredicate;

/**
 * A map from the digests of keys to offsets that grows and shrinks within the node's memory for key
 * indexes. It is resized to 48 bytes a key when it reaches 32 or 62. A large one consists of many
 * parts, so that resizing needs little extra memory and never holds up its thread for long.
 *
 * <p>Threading: one thread at a time.
 */
public final class KeyTable {
  private static final int PARTS = 256;
  private static final int SPLIT_KEYS = 32_768;
  private static final int MERGE_KEYS = 16_384;
  private static final int MIN_SLOTS = 16;
  private static final int MAX_KEY_BYTES = 62;
  private static final int SWEEP_SLOTS = 65_536;

  /** The heap of a part beside its slots. */
  private static final int PART_BYTES = 48;

  private static final DigestMap[] NO_PARTS = {};

  private final LongPredicate memory;
  private DigestMap[] parts = NO_PARTS;
  private long keys;
  private long sizeBytes;
  private long floor;
  private int unsweptParts;
  private int nextToSweep;

  public KeyTable(NodeKeyIndexes node) {
    this(node::reserve);
  }

  /**
   * @param memory takes so many bytes, or releases them if negative; false if it has too few
   */
  KeyTable(LongPredicate memory) {
    this.memory = memory;
  }

  /** Stores an offset, 0 or more; false if the digest is new and there is no memory for it. */
  public boolean put(long first, long second, long offset) {
    if (parts.length == 0 && !divide(1)) {
      return false;
    }
    DigestMap part = parts[partOf(second, parts.length)];
    int before = part.entries();
    if (part.put(first, second, offset)) {
      keys += part.entries() - before;
      return true;
    }
    boolean splits = parts.length == 1 && keys >= SPLIT_KEYS;
    return (splits ? divide(PARTS) : resize(partOf(second, parts.length)))
        && put(first, second, offset);
  }

  /** The offset of a digest, or {@link DigestMap#NONE}. */
  public long get(long first, long second) {
    return parts.length == 0
        ? DigestMap.NONE
        : parts[partOf(second, parts.length)].get(first, second);
  }

  public void remove(long first, long second) {
    if (parts.length > 0) {
      int index = partOf(second, parts.length);
      int before = parts[index].entries();
      parts[index].remove(first, second);
      onRemoved(index, before);
    }
  }

  /**
   * Does about a millisecond of the work to remove the entries below an offset.
   *
   * @return whether none of them is left; otherwise call it again
   */
  public boolean removeBelow(long offset) {
    if (offset != floor) {
      floor = offset;
      unsweptParts = parts.length;
    }
    for (long slots = 0; unsweptParts > 0 && slots < SWEEP_SLOTS; ) {
      int index = nextToSweep % parts.length;
      nextToSweep = index + 1;
      unsweptParts--;
      slots += parts[index].slots();
      int before = parts[index].entries();
      parts[index].removeBelow(offset);
      onRemoved(index, before);
    }
    return unsweptParts == 0;
  }

  private void onRemoved(int index, int entriesBefore) {
    DigestMap part = parts[index];
    keys -= entriesBefore - part.entries();
    if (parts.length > 1 && keys < MERGE_KEYS && divide(1)) {
      return;
    }
    if (part.slots() > MIN_SLOTS
        && (long) part.slots() * DigestMap.SLOT_BYTES > (long) part.entries() * MAX_KEY_BYTES) {
      resize(index);
    }
  }

  /** Gives a part the size that fits its entries; false if there is no memory for that. */
  private boolean resize(int index) {
    DigestMap old = parts[index];
    int slots = slotsFor(old.entries());
    if (!account(sizeBytes + (long) (slots - old.slots()) * DigestMap.SLOT_BYTES)) {
      return false;
    }
    parts[index] = new DigestMap(slots);
    old.forEach(parts[index]::put);
    return true;
  }

  /** Moves all entries into so many new parts; false if there is no memory for that. */
  private boolean divide(int count) {
    int[] entries = new int[count];
    forEach((first, second, offset) -> entries[partOf(second, count)]++);
    long slots = Arrays.stream(entries).mapToLong(KeyTable::slotsFor).sum();
    if (!account(slots * DigestMap.SLOT_BYTES + (long) count * PART_BYTES)) {
      return false;
    }
    DigestMap[] next = new DigestMap[count];
    Arrays.setAll(next, index -> new DigestMap(slotsFor(entries[index])));
    forEach((first, second, offset) -> next[partOf(second, count)].put(first, second, offset));
    parts = next;
    unsweptParts = unsweptParts == 0 ? 0 : count;
    return true;
  }

  private void forEach(DigestMap.Visitor visitor) {
    for (DigestMap part : parts) {
      part.forEach(visitor);
    }
  }

  private boolean account(long newSizeBytes) {
    boolean isGranted = memory.test(newSizeBytes - sizeBytes);
    if (isGranted) {
      sizeBytes = newSizeBytes;
    }
    return isGranted;
  }

  private static int slotsFor(int entries) {
    return Math.max(MIN_SLOTS, 2 * entries);
  }

  private static int partOf(long second, int count) {
    return (int) second & (count - 1);
  }

  /** Removes all entries and releases their memory. */
  public void clear() {
    account(0);
    parts = NO_PARTS;
    keys = 0;
    unsweptParts = 0;
  }

  public long keys() {
    return keys;
  }

  public long sizeBytes() {
    return sizeBytes;
  }
}
