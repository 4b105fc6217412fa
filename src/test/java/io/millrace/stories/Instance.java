package io.millrace.stories;

import java.util.List;

/**
 * One of the instances of a service, with a client of its own. It begins to work when it is made.
 * Its handler fails at the first attempt for a value that ends with an exclamation mark.
 *
 * <p>Threading: its story's.
 */
interface Instance {
  enum Kind {
    /** A member of a group that commits automatically. */
    GROUP,
    /** The only member of a group, which never commits and stores offsets with its results. */
    OWN_OFFSETS,
    QUEUE
  }

  /**
   * The work of an instance.
   *
   * @param topic also the name of its group or queue
   * @param where null for all records
   * @param offsets those that the service has stored, by partition
   */
  record Role(String name, Kind kind, String topic, String where, List<Integer> offsets) {}

  /** Waits until it is connected and, as a member, can miss nothing that is written afterwards. */
  void awaitJoined() throws Exception;

  /** Finishes its work in hand and ends, as in a deployment. */
  void leave() throws Exception;

  /** Ends the client. */
  void close() throws Exception;
}
