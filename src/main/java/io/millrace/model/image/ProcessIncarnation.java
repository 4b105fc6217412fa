package io.millrace.model.image;

/**
 * The identity of one run of a node's process, from start to end: KIP-631's incarnation id, with an
 * order. A registration carries it, so that a delayed copy of a registration is recognised: it has
 * the id of the registered process, or of one that has ended. A process keeps its identity over all
 * its registrations.
 *
 * <p>A later process of the same data directory has a larger {@code start}: the directory stores
 * the number of the last process that was registered. Two processes with the same number run on
 * copies of one directory, and have different ids.
 *
 * @param start the number of the process, from 1; 0 if unknown
 * @param id chosen at random by the process; empty if unknown
 */
public record ProcessIncarnation(long start, String id) {
  /** The identity of a broker that registered without one, or of a single-node cluster. */
  public static final ProcessIncarnation UNKNOWN = new ProcessIncarnation(0, "");

  /** Whether both are known, and the same process. */
  public boolean isSame(ProcessIncarnation other) {
    return !id.isEmpty() && equals(other);
  }

  /**
   * Whether the other process of the same data directory started later, or with the same number.
   */
  public boolean isSupersededBy(ProcessIncarnation other) {
    return start <= other.start && other.start > 0;
  }
}
