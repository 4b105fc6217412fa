package io.millrace.log.keys;

/**
 * A map from the digests of keys to offsets, in a fixed amount of memory: open addressing with
 * linear probing, 24 bytes a slot (16 of the digest, 8 of the offset plus one; zero is empty). It
 * counts as full at three quarters, beyond which probing becomes slow.
 *
 * <p>Threading: one thread at a time.
 */
public final class DigestMap {
  public static final int SLOT_BYTES = 24;
  public static final long NONE = -1;

  private static final int WORDS = 3;

  public static final int MAX_SLOTS = (Integer.MAX_VALUE - 8) / WORDS;

  private final long[] table;
  private final int slots;
  private int entries;

  /** The receiver of a map's entries. */
  @FunctionalInterface
  interface Visitor {
    void visit(long first, long second, long offset);
  }

  /**
   * @param slots 2 to {@link #MAX_SLOTS}
   */
  public DigestMap(int slots) {
    this.slots = slots;
    this.table = new long[slots * WORDS];
  }

  /** Stores an offset, 0 or more; false if the map is full and does not have the digest. */
  public boolean put(long first, long second, long offset) {
    int at = find(first, second) * WORDS;
    if (table[at + 2] == 0) {
      if (entries == maxEntries()) {
        return false;
      }
      entries++;
      table[at] = first;
      table[at + 1] = second;
    }
    table[at + 2] = offset + 1;
    return true;
  }

  /** The offset of a digest, or {@link #NONE}. */
  public long get(long first, long second) {
    return offsetIn(find(first, second));
  }

  /** A copy with more slots. */
  public DigestMap grownTo(int newSlots) {
    DigestMap grown = new DigestMap(newSlots);
    forEach(grown::put);
    return grown;
  }

  void remove(long first, long second) {
    int slot = find(first, second);
    if (offsetIn(slot) != NONE) {
      vacate(slot);
    }
  }

  /** Removes the entries whose offset is below this one. */
  void removeBelow(long offset) {
    for (int slot = 0; slot < slots; slot++) {
      while (offsetIn(slot) != NONE && offsetIn(slot) < offset) {
        vacate(slot);
      }
    }
  }

  /** Empties a slot, and moves the entries back whose search would end at the gap. */
  private void vacate(int slot) {
    int gap = slot;
    for (int next = after(gap); offsetIn(next) != NONE; next = after(next)) {
      int home = homeOf(table[next * WORDS]);
      if (Math.floorMod(next - home, slots) >= Math.floorMod(next - gap, slots)) {
        System.arraycopy(table, next * WORDS, table, gap * WORDS, WORDS);
        gap = next;
      }
    }
    table[gap * WORDS + 2] = 0;
    entries--;
  }

  void forEach(Visitor visitor) {
    for (int slot = 0; slot < slots; slot++) {
      if (offsetIn(slot) != NONE) {
        visitor.visit(table[slot * WORDS], table[slot * WORDS + 1], offsetIn(slot));
      }
    }
  }

  /** The slot of the digest, or the free slot for it. */
  private int find(long first, long second) {
    int slot = homeOf(first);
    while (offsetIn(slot) != NONE
        && (table[slot * WORDS] != first || table[slot * WORDS + 1] != second)) {
      slot = after(slot);
    }
    return slot;
  }

  /** The upper 31 bits scaled to the number of slots: no division. */
  private int homeOf(long first) {
    return (int) (((first >>> 33) * slots) >>> 31);
  }

  private int after(int slot) {
    return slot + 1 == slots ? 0 : slot + 1;
  }

  private long offsetIn(int slot) {
    return table[slot * WORDS + 2] - 1;
  }

  public int entries() {
    return entries;
  }

  public int maxEntries() {
    return maxEntries(slots);
  }

  /** The number of entries that so many slots hold. */
  public static int maxEntries(int slots) {
    return slots - Math.max(1, slots / 4);
  }

  public int slots() {
    return slots;
  }
}
