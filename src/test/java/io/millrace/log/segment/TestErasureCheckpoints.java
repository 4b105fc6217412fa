package io.millrace.log.segment;

import io.millrace.log.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The write of an erasure checkpoint, for tests in other packages. */
public final class TestErasureCheckpoints {
  private TestErasureCheckpoints() {}

  public static void write(Disk disk, Path directory) throws IOException {
    new ErasureCheckpoint(1, 0, List.of()).write(disk, directory);
  }
}
