package io.millrace.log.keys;

import io.millrace.model.ErrorCode;
import io.millrace.model.KeyPage;
import io.millrace.record.Erasure;
import io.millrace.record.ErasureFilter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The reads of a {@link KeyStore} as it was at one moment.
 *
 * <p>Threading: any thread; blocks, except for {@link #cachedVersion}.
 *
 * @param files the oldest first
 * @param lists the keys that no file has, for {@link #list}
 */
record KeySnapshot(
    NodeKeyIndexes node,
    List<KeyFile> files,
    List<KeyList> lists,
    long startOffset,
    long endOffset) {
  /** A page of a listing ends after so many bytes of keys, with or without a value. */
  private static final long MAX_LISTED_BYTES = 1 << 20;

  private static final KeyFile.Pages<RuntimeException> ONLY_CACHED = (slots, slot, address) -> null;

  /** A key's version in the files, as far as the cache has it. */
  long cachedVersion(IndexKey key) {
    long hash = hashOf(key);
    long version = KeyVersion.NONE;
    for (int i = files.size() - 1; i >= 0 && version == KeyVersion.NONE; i--) {
      version = files.get(i).find(key.stored(), hash, ONLY_CACHED);
    }
    return version;
  }

  /** Looks up the keys whose version is unknown, in their order, so no page is read twice. */
  long[] complete(List<IndexKey> keys, long[] versions) throws IOException {
    List<Integer> unknown =
        IntStream.range(0, versions.length)
            .filter(at -> versions[at] == KeyVersion.UNKNOWN)
            .boxed()
            .sorted(Comparator.comparing(at -> keys.get(at).stored(), Arrays::compareUnsigned))
            .toList();
    long[] hashes = keys.stream().mapToLong(KeySnapshot::hashOf).toArray();
    long[] found = versions.clone();
    for (int i = files.size() - 1; i >= 0; i--) {
      try (KeyFileReader reader = new KeyFileReader(node, files.get(i))) {
        for (int at : unknown) {
          if (found[at] < 0) {
            found[at] = files.get(i).find(keys.get(at).stored(), hashes[at], reader);
          }
        }
      }
    }
    return found;
  }

  private static long hashOf(IndexKey key) {
    return IndexPage.hash(key.stored(), 0, key.stored().length);
  }

  private static Erasure asStored(Erasure erasure) {
    ByteBuffer key = erasure.key();
    return key == null
        ? erasure
        : new Erasure(
            erasure.markerOffset(),
            IndexKey.storedForm(key),
            erasure.erasedOffset(),
            erasure.tag());
  }

  KeyPage list(KeyRange range, int limit, List<Erasure> erasures) throws IOException {
    ErasureFilter erased = ErasureFilter.of(erasures.stream().map(KeySnapshot::asStored).toList());
    List<KeyPage.Entry> entries = new ArrayList<>();
    try (MergedCursor keys = new MergedCursor(node, files, lists, range)) {
      for (long seenBytes = 0; keys.advance(); ) {
        long offset = KeyVersion.offset(keys.version);
        if (KeyVersion.hasValue(keys.version)
            && offset >= startOffset
            && !erased.hides(keys.copyOfKey(), offset)) {
          if (entries.size() == limit) {
            return new KeyPage(
                ErrorCode.NONE, "", endOffset, entries, Optional.of(entries.get(limit - 1).key()));
          }
          entries.add(new KeyPage.Entry(keys.copyOfKey(), offset));
        }
        seenBytes += keys.to - keys.from + IndexPage.ENTRY_BYTES;
        if (seenBytes >= MAX_LISTED_BYTES) {
          return new KeyPage(ErrorCode.NONE, "", endOffset, entries, Optional.of(keys.copyOfKey()));
        }
      }
    }
    return new KeyPage(ErrorCode.NONE, "", endOffset, entries, Optional.empty());
  }
}
