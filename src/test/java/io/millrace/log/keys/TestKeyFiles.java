package io.millrace.log.keys;

import io.millrace.log.KeyIndexFolder;
import java.io.IOException;
import java.util.Set;

/** The writes to the directory of a key index, for tests in other packages. */
public final class TestKeyFiles {
  private TestKeyFiles() {}

  /** Writes a file with one key. */
  public static void write(KeyIndexFolder folder) throws IOException {
    KeyCoverage coverage =
        new KeyCoverage(0, 1, new KeyCoverage.Witness(1, 0, 0), 1, 0, KeyCoverage.Horizon.NONE);
    KeyCursor oneKey =
        new KeyCursor() {
          @Override
          boolean advance() {
            return to == 0 && moveTo(new byte[] {1}, 0, 1, 0);
          }
        };
    new KeyFileWriter(folder, TestKeyIndexes.PARTITION, coverage)
        .write(oneKey, version -> true, Long.MAX_VALUE)
        .orElseThrow();
  }

  /** Deletes the files, as if none fitted the log. */
  public static void deleteAll(KeyIndexFolder folder) throws IOException {
    new KeyDirectory(folder, TestKeyIndexes.PARTITION).deleteAllBut(Set.of());
  }
}
