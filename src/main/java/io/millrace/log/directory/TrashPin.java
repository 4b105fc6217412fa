package io.millrace.log.directory;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import io.millrace.log.TransientDiskException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code trash/pinned}, a {@link KeyValueText} with the number of the last entry that was
 * there at a restore. One mistake often takes several topics, and the copy of the first would
 * otherwise push the others out of the trash.
 *
 * <p>Threading: under the lock of the trash; blocking.
 */
final class TrashPin {
  private static final Logger LOG = LoggerFactory.getLogger(TrashPin.class);
  private static final String NAME = "pinned";
  private static final String LAST = "last";

  private final Disk disk;
  private final Path file;
  private long lastNumber;

  /**
   * @param lastPresent the number of the newest entry, up to which a damaged file pins
   */
  TrashPin(Disk disk, Path shelf, long lastPresent) throws TransientDiskException {
    this.disk = disk;
    this.file = shelf.resolve(NAME);
    try {
      if (disk.exists(file)) {
        byte[] text = AtomicFile.read(disk, file, KeyValueText.MAX_BYTES);
        lastNumber = KeyValueText.parse(NAME, text).getLong(LAST);
      }
    } catch (TransientDiskException e) {
      throw e;
    } catch (IOException e) {
      LOG.warn("pinning all entries of the trash, since {} is corrupt: {}", file, e.toString());
      lastNumber = lastPresent;
    }
  }

  /** New entries must get higher numbers, also when the pinned ones are gone. */
  long lastNumber() {
    return lastNumber;
  }

  boolean covers(TrashFolder folder) {
    return folder.entry().number() <= lastNumber;
  }

  /** The size of those of the entries that are pinned. */
  long sizeBytes(Collection<TrashFolder> folders) {
    return folders.stream().filter(this::covers).mapToLong(each -> each.entry().sizeBytes()).sum();
  }

  /** Durably pins these entries. */
  void add(Collection<TrashFolder> folders) throws IOException {
    long newest = folders.stream().mapToLong(each -> each.entry().number()).max().orElse(0);
    if (newest > lastNumber) {
      AtomicFile.replace(disk, file, KeyValueText.format(Map.of(LAST, Long.toString(newest))));
      lastNumber = newest;
    }
  }
}
