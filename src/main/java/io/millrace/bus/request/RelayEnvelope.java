package io.millrace.bus.request;

import io.millrace.model.NodeId;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A message between two nodes that can pass a third, for when their own link has failed.
 *
 * @param via the node that passes it on; empty on the direct link
 * @param process a random id of the sender's process, in which its numbers grow
 * @param number the number of a MESSAGE, also in its RECEIPT. In a probe, the number below which
 *     the sender has given up its messages; 0 if it has lost none
 * @param ageMs in a probe, the time since the last message that may be lost
 * @param address the address of a MESSAGE; empty if that only asks for a receipt
 * @param bytes the frame of a MESSAGE, which must not change any more
 */
public record RelayEnvelope(
    Kind kind,
    NodeId from,
    Optional<NodeId> via,
    NodeId to,
    long process,
    long number,
    long ageMs,
    String address,
    ByteBuffer bytes)
    implements BusMessage {
  /** The purpose of an envelope. */
  public enum Kind {
    /** A request for an ECHO on the same path. */
    PROBE,
    /** A PROBE of a node that has found the direct link dead. */
    DETOUR_PROBE,
    ECHO,
    MESSAGE,
    RECEIPT
  }

  public RelayEnvelope {
    bytes = bytes.slice();
  }

  /** The bytes, in a buffer of the caller's own. */
  @Override
  public ByteBuffer bytes() {
    return bytes.duplicate();
  }

  @Override
  public long sizeBytes() {
    return bytes.remaining();
  }
}
