package io.millrace.diagnosis;

import io.millrace.model.TopicPartition;
import io.millrace.model.status.StoreStall;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A node's view of the object store.
 *
 * @param uploads of the tiered partitions that it leads, and its stalled followers
 * @param late those that have missed two rounds, the latest first
 * @param failure of requests that go on failing
 * @param damaged a sentence for each object that was damaged or missing when it was last read
 * @param backup present on the controller's node
 * @param diskFullInMs at the rate of the last minutes; empty unless uploads are late and the disk
 *     fills
 */
public record StoreStatus(
    List<Upload> uploads,
    List<Upload> late,
    Optional<Failure> failure,
    List<String> damaged,
    Optional<BackupStatus> backup,
    OptionalLong diskFullInMs) {

  /**
   * The uploads of one partition.
   *
   * @param problem why the last attempt failed; empty if it did not
   */
  public record Upload(
      TopicPartition partition,
      long lagBytes,
      long lagMs,
      long storedBytes,
      String problem,
      StoreStall stall) {}

  /**
   * Failures of requests.
   *
   * @param sinceMs the time of the first, by the wall clock
   */
  public record Failure(String cause, long sinceMs) {}
}
