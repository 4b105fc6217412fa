package io.millrace.endpoint.session.search;

import io.millrace.model.KeyPage;
import io.millrace.model.group.OpaqueBytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The merge of the keys of all partitions, one prefix after the other. If partition 0 has listed a,
 * c and f, and partition 1 has listed b and d, and both have more, then a to d are known. The key f
 * is dropped, because partition 1 may have e.
 */
final class KeyMerge {
  private final ArrayDeque<OpaqueBytes> prefixes;
  private final ArrayDeque<Key> known = new ArrayDeque<>();
  private RowPosition position;

  /** The key up to which all partitions have listed; null if that is the end of the prefix. */
  private @Nullable OpaqueBytes listedTo;

  /** A key as {@link KeyPage} has it, with its latest record. */
  record Key(OpaqueBytes bytes, int partition, long offset) {}

  /**
   * @param prefixes sorted, and none within another
   */
  KeyMerge(List<OpaqueBytes> prefixes, RowPosition start) {
    this.prefixes = new ArrayDeque<>(prefixes);
    this.prefixes.removeIf(start::hasPassed);
    this.position = start;
  }

  RowPosition position() {
    return position;
  }

  boolean isExhausted() {
    return prefixes.isEmpty();
  }

  /** The next keys in order. If there are none, the partitions have to list more. */
  Collection<Key> known() {
    return Collections.unmodifiableCollection(known);
  }

  /** The prefix to list next. */
  OpaqueBytes prefix() {
    return prefixes.getFirst();
  }

  /** The key after which to list next. */
  Optional<OpaqueBytes> after() {
    return position.after().filter(key -> RowPosition.startsWith(key, prefix()));
  }

  /** Takes the pages of all partitions, in their order. */
  void onListed(List<KeyPage> pages) {
    listedTo =
        pages.stream()
            .flatMap(page -> page.next().stream())
            .map(OpaqueBytes::copyOf)
            .min(RowPosition::compare)
            .orElse(null);
    List<Key> keys = new ArrayList<>();
    for (int partition = 0; partition < pages.size(); partition++) {
      for (KeyPage.Entry entry : pages.get(partition).entries()) {
        OpaqueBytes key = OpaqueBytes.copyOf(entry.key());
        if (!position.hasPassed(key, partition)
            && (listedTo == null || RowPosition.compare(key, listedTo) <= 0)) {
          keys.add(new Key(key, partition, entry.offset()));
        }
      }
    }
    keys.sort(
        Comparator.comparing(Key::bytes, RowPosition::compare).thenComparingInt(Key::partition));
    known.addAll(keys);
    if (known.isEmpty()) {
      passListed();
    }
  }

  /** Moves the position past the first known key. */
  void advance() {
    Key key = known.removeFirst();
    boolean isInFurtherPartitions =
        !known.isEmpty() && known.getFirst().bytes().equals(key.bytes());
    position =
        isInFurtherPartitions
            ? new RowPosition(key.bytes(), key.partition() + 1, position.after())
            : position.past(key.bytes());
    if (known.isEmpty()) {
      passListed();
    }
  }

  /** Drops the known keys, whose offsets may be out of date. */
  void forget() {
    known.clear();
  }

  private void passListed() {
    if (listedTo != null) {
      position = position.past(listedTo);
      return;
    }
    prefixes.removeFirst();
    if (!prefixes.isEmpty()) {
      position = RowPosition.before(prefix());
    }
  }
}
