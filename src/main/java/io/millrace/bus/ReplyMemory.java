package io.millrace.bus;

import io.millrace.model.ReplyRoute;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The memory of a leader for replies to all its followers, until they are written to their
 * connections. Without room here, a reply takes its follower's own small {@link Lane}, so a stalled
 * follower stops no other.
 *
 * <p>Threading: any thread.
 */
final class ReplyMemory {
  private final long maxBytes;
  private final Admission shared;

  ReplyMemory(long maxBytes) {
    this.maxBytes = maxBytes;
    this.shared = new Admission(Integer.MAX_VALUE, maxBytes);
  }

  Admission shared() {
    return shared;
  }

  long freeBytes() {
    return maxBytes - shared.bytes();
  }

  /**
   * Reserves room for a reply. Replicas that are catching up leave a quarter to the others.
   *
   * @param lanes the limits of the follower
   * @return the limit to which the caller releases the bytes; null if there is no room
   */
  @Nullable Admission tryTake(ReplyRoute route, long sizeBytes, Map<Lane, Admission> lanes) {
    long quarter = maxBytes / 4;
    Lane lane = route.isCatchUp() ? Lane.CATCH_UP : Lane.IN_SYNC;
    if (sizeBytes > maxBytes - quarter) {
      lane = Lane.OVERSIZED;
    } else if ((lane == Lane.IN_SYNC || freeBytes() - sizeBytes >= quarter)
        && shared.tryTake(sizeBytes)) {
      return shared;
    }
    Admission own = Objects.requireNonNull(lanes.get(lane));
    return own.tryTake(sizeBytes) ? own : null;
  }
}
