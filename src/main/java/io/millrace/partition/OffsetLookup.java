package io.millrace.partition;

import io.millrace.log.LogTask;
import io.millrace.log.PartitionLog.TimestampOffset;
import io.millrace.model.OffsetResult;
import java.util.Optional;

/** The result of an offset lookup in one partition. */
public sealed interface OffsetLookup {
  record Found(OffsetResult result) implements OffsetLookup {}

  /**
   * The lookup must read files: run the task, and pass its result to {@link
   * PartitionReader#finishLookup}.
   *
   * @param isRemote whether it waits for the object store
   */
  record Search(LogTask<Optional<TimestampOffset>> task, boolean isRemote)
      implements OffsetLookup {}
}
