package io.millrace.tier.backup;

import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import io.millrace.model.control.TierChange;
import io.millrace.model.control.TierCommit;
import io.millrace.model.image.ClusterImage;
import io.millrace.tier.backup.Catalog.Position;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * The port through which a backup and a sweep see their cluster.
 *
 * <p>Assumes: a call that throws may have taken effect, and its message is one sentence. Once this
 * node is no longer the controller, all calls but {@link #image} throw.
 *
 * <p>Threading: thread-safe; all calls but {@link #image} block.
 */
public interface ClusterPort {
  /** The newest image, which has the changes that have returned. */
  ClusterImage image();

  void change(TierChange change) throws IOException;

  /** Stops uploads, and writes to tiered topics, until {@link TierChange.SetOwner}. */
  void awaitStore() throws IOException;

  /** Moves a pointer as its leader would; a refusal is thrown. */
  void commit(TierCommit commit) throws IOException;

  /** The positions of all groups and queues, or an exception: never those of some. */
  List<Position> positions() throws IOException;

  /** The ends that a reader would see, without the partitions that do not answer. */
  Map<PartitionId, Long> ends(List<PartitionId> partitions, Isolation isolation) throws IOException;

  /**
   * Has the leaders upload now; returns the ends of their logs, without the partitions that do not
   * answer.
   */
  Map<PartitionId, Long> upload(List<PartitionId> partitions) throws IOException;

  /** Reads all records of {@code _schemas}; their buffers are valid only during a visit. */
  void schemas(Catalog.SchemaVisitor visitor) throws IOException;

  void pause(long ms) throws IOException;
}
