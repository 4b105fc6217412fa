package io.millrace.log.keys;

/**
 * The keys that no file has yet, each with its latest {@link KeyVersion}. A hash table with linear
 * probing points into a list. A slot has 32 bits of the key's digest, and its index plus one.
 *
 * <p>Threading: one thread at a time.
 */
final class RecentKeys {
  /** About the heap of a key beside its bytes. */
  static final int ENTRY_BYTES = 32;

  private final KeyList list = new KeyList();
  private long[] slots = new long[1];
  private long lowestOffset = Long.MAX_VALUE;
  private int keysWithValue;

  void addAll(KeyBlock block) {
    KeyList keys = block.keys();
    for (int i = 0; i < block.size(); i++) {
      put((int) block.first(i), keys, i);
    }
  }

  private void put(int hash, KeyList source, int index) {
    long version = source.value(index);
    if (4L * (list.size() + 1) > 3L * slots.length) {
      grow();
    }
    int slot = find(hash, source.bytes(), source.from(index), source.to(index));
    if (slots[slot] == 0) {
      list.add(source.bytes(), source.from(index), source.to(index), KeyVersion.NONE);
      slots[slot] = (long) hash << 32 | list.size();
    }
    int at = indexIn(slots[slot]);
    keysWithValue += count(version) - count(list.value(at));
    list.setValue(at, version);
    lowestOffset = Math.min(lowestOffset, KeyVersion.offset(version));
  }

  private static int count(long version) {
    return KeyVersion.hasValue(version) ? 1 : 0;
  }

  long get(IndexKey key) {
    long slot = slots[find((int) key.first(), key.stored(), 0, key.stored().length)];
    return slot == 0 ? KeyVersion.NONE : list.value(indexIn(slot));
  }

  /** The slot of the key, or the free slot for it. */
  private int find(int hash, byte[] key, int from, int to) {
    int slot = hash & (slots.length - 1);
    while (slots[slot] != 0
        && (hashIn(slots[slot]) != hash || !list.hasAt(indexIn(slots[slot]), key, from, to))) {
      slot = (slot + 1) & (slots.length - 1);
    }
    return slot;
  }

  private void grow() {
    long[] grown = new long[2 * slots.length];
    for (long entry : slots) {
      if (entry != 0) {
        int slot = hashIn(entry) & (grown.length - 1);
        while (grown[slot] != 0) {
          slot = (slot + 1) & (grown.length - 1);
        }
        grown[slot] = entry;
      }
    }
    slots = grown;
  }

  private static int hashIn(long slot) {
    return (int) (slot >>> 32);
  }

  private static int indexIn(long slot) {
    return (int) slot - 1;
  }

  /** These keys without those whose record is below an offset. */
  RecentKeys from(long offset) {
    if (offset <= lowestOffset) {
      return this;
    }
    RecentKeys rest = new RecentKeys();
    for (long slot : slots) {
      if (slot != 0 && KeyVersion.offset(list.value(indexIn(slot))) >= offset) {
        rest.put(hashIn(slot), list, indexIn(slot));
      }
    }
    return rest;
  }

  KeyList list() {
    return list;
  }

  int keysWithValue() {
    return keysWithValue;
  }

  long sizeBytes() {
    return list.size() == 0 ? 0 : list.heapBytes() + (long) slots.length * Long.BYTES;
  }
}
