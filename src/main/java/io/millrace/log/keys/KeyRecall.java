package io.millrace.log.keys;

import io.millrace.log.LogTask;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The read of one key from the files of a {@link KeyStore}, for a condition that is checked
 * afterwards. Until it ends, it follows the records that the store gets, so that the store knows
 * the key without a disk read, whatever is written or evicted meanwhile.
 *
 * <p>Threading: the log's owner thread, except for {@link #run}.
 */
public final class KeyRecall {
  private final KeyStore store;
  private final IndexKey key;
  private final LogTask<long[]> lookup;
  private long laterVersion = KeyVersion.NONE;
  private volatile long storedVersion = KeyVersion.UNKNOWN;
  private volatile @Nullable IOException failure;

  KeyRecall(KeyStore store, IndexKey key) {
    this.store = store;
    this.key = key;
    this.lookup = store.lookup(List.of(key), new long[] {KeyVersion.UNKNOWN});
  }

  /** Reads the files; blocks. After a failure the key stays unknown. */
  public void run() {
    try {
      storedVersion = lookup.run()[0];
    } catch (IOException e) {
      failure = e;
    }
  }

  void onIndexed(RecentKeys recent) {
    laterVersion = Math.max(laterVersion, recent.get(key));
  }

  long versionOf(IndexKey asked) {
    if (!Arrays.equals(asked.stored(), key.stored())) {
      return KeyVersion.UNKNOWN;
    }
    return laterVersion == KeyVersion.NONE ? storedVersion : laterVersion;
  }

  /** Called once, after the condition was checked or its batch was refused. */
  public void end() {
    store.onEnded(this);
    IOException cause = failure;
    if (cause != null) {
      store.onFailed(cause);
    }
  }
}
