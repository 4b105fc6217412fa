package io.millrace.partition.storage;

import io.millrace.log.Disk;
import io.millrace.log.DiskFullException;
import io.millrace.log.TransientDiskException;
import java.nio.file.Path;

/**
 * A cut of a log that failed for lack of space or of open files, and left the files as a kill does.
 *
 * @param wasOfDamage whether it was to remove damage, which an opening need not find again
 * @param copiedBytes the size of the records that it has to copy
 */
record InterruptedCut(TransientDiskException cause, boolean wasOfDamage, long copiedBytes) {
  /** Room for the small files that a cut writes. */
  private static final long MARGIN_BYTES = 1 << 20;

  /** Fails while another attempt would only take the last free space from other partitions. */
  void requireSpace(Disk disk, Path directory) throws DiskFullException {
    long neededBytes = copiedBytes + MARGIN_BYTES;
    if (disk.space(directory).usableBytes() < neededBytes) {
      throw new DiskFullException(
          "truncating the log needs " + neededBytes + " free bytes in " + directory, cause);
    }
  }
}
