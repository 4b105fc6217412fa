package io.millrace.link.kafka;

import io.millrace.link.SourceException;
import io.millrace.model.link.LagCause;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.HostResolver;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.network.InvalidReceiveException;

/**
 * The limits on what a source can make this node do: to which addresses it connects, and how much
 * memory a reply takes. The library only logs why a connection ends, so this keeps the reasons.
 *
 * <p>Threading: the link's thread.
 */
final class SourceGuard implements HostResolver, MemoryPool {
  private final int maxReplyBytes;
  private final Map<String, String> refusedHosts = new HashMap<>();
  private int refusedBytes;
  private boolean hasBegunReply;

  SourceGuard(int maxReplyBytes) {
    this.maxReplyBytes = maxReplyBytes;
  }

  /** Link-local addresses are refused, since clouds serve a machine's credentials there. */
  @Override
  public InetAddress[] resolve(String host) throws UnknownHostException {
    refusedHosts.put(host, "its name is not known");
    InetAddress[] addresses = InetAddress.getAllByName(host);
    if (Arrays.stream(addresses)
        .anyMatch(each -> each.isLinkLocalAddress() || each.isMulticastAddress())) {
      refusedHosts.put(host, "links never connect to link-local or multicast addresses");
      throw new UnknownHostException(host + " is link-local or multicast");
    }
    refusedHosts.remove(host);
    return addresses;
  }

  /** The failure of a connection that could not be made, or has just ended. */
  SourceException lost(SourceAddress address) {
    if (hasRefusedReply()) {
      return SourceException.tooLarge(
          "%s announced a reply of %s bytes, more than %s (half of link.memory.bytes, or the node's largest batch: see socket.request.max.bytes); if it has no batch of that size, it speaks TLS or is no Kafka listener"
              .formatted(address, refusedBytes, maxReplyBytes));
    }
    return new SourceException(
        LagCause.UNREACHABLE,
        "no connection to %s: %s"
            .formatted(
                address,
                refusedHosts.getOrDefault(
                    address.host(),
                    "it is down, or closes connections that lack its TLS or authentication"
                        + " (--client-config)")));
  }

  /** Called when the connections that ended in one poll are dealt with. */
  void forgetReplies() {
    refusedBytes = 0;
    hasBegunReply = false;
  }

  /** Whether a reply was too large since {@link #forgetReplies}. */
  boolean hasRefusedReply() {
    return refusedBytes > 0;
  }

  /** Whether the first bytes of a reply have arrived since {@link #forgetReplies}. */
  boolean hasBegunReply() {
    return hasBegunReply;
  }

  @Override
  public ByteBuffer tryAllocate(int sizeBytes) {
    if (sizeBytes > maxReplyBytes) {
      refusedBytes = sizeBytes;
      throw new InvalidReceiveException("a reply of " + sizeBytes + " bytes is too large");
    }
    hasBegunReply = true;
    return ByteBuffer.allocate(sizeBytes);
  }

  @Override
  public void release(ByteBuffer buffer) {}

  @Override
  public long size() {
    return Long.MAX_VALUE;
  }

  @Override
  public long availableMemory() {
    return Long.MAX_VALUE;
  }

  @Override
  public boolean isOutOfMemory() {
    return false;
  }
}
