package io.millrace.log.segment;

import java.io.IOException;
import java.nio.file.Path;

/** The place for records that are cut off a log but must not be deleted. Blocking. */
@FunctionalInterface
public interface CutRecords {
  /** Durably creates a directory for the segments that are cut between these offsets. */
  Path createDirectory(long fromOffset, long endOffset, long sizeBytes) throws IOException;
}
