package io.millrace.bus;

import io.millrace.bus.request.BusMessage;
import io.millrace.bus.request.ControllerReply;
import io.millrace.bus.request.ControllerRequest;
import io.millrace.bus.request.HelloReply;
import io.millrace.bus.request.HelloRequest;
import io.millrace.bus.request.MetadataFetchReply;
import io.millrace.bus.request.MetadataFetchRequest;
import io.millrace.bus.request.RaftEnvelope;
import io.millrace.bus.request.RelayEnvelope;
import io.millrace.bus.request.ReplicaFetchRequest;
import io.millrace.bus.request.ReplyBatch;

/**
 * A class of messages to another node with its own limit of bytes in flight, so that control
 * messages never wait for records, and the metadata log never waits for either.
 */
enum Lane {
  RECORDS(0),
  /** The fetches of followers, which also acknowledge records. */
  FETCHES(0),
  /** Records for in-sync replicas, while {@link ReplyMemory} has no room. */
  IN_SYNC(0),
  /** Records for replicas that are catching up, while {@link ReplyMemory} has no room. */
  CATCH_UP(0),
  /** Batches that are too large for {@link ReplyMemory}; a follower gets one at a time. */
  OVERSIZED(0),

  /** Requests to the controller and its replies, and fetches from the metadata log. */
  CONTROL(0),

  /** Messages on a detour. Their senders limit them as records, and several may share a hop. */
  RELAY(32L * 1024 * 1024),
  /** Raft messages between members of the metadata log: one of 1 MiB always passes. */
  METADATA_LOG(2L * 1024 * 1024);

  private final long leastBytes;

  Lane(long leastBytes) {
    this.leastBytes = leastBytes;
  }

  /** The lane's limit, given the limit for records. */
  long bytes(long recordBytes) {
    return Math.max(recordBytes, leastBytes);
  }

  /** The lane of a message. */
  static Lane of(BusMessage message) {
    return switch (message) {
      case RaftEnvelope _ -> METADATA_LOG;
      case RelayEnvelope envelope -> envelope.sizeBytes() > 0 ? RELAY : CONTROL;
      case ReplicaFetchRequest _ -> FETCHES;
      case ReplyBatch mail -> {
        for (BusMessage reply : mail.replies()) {
          if (!isControl(reply)) {
            yield RECORDS;
          }
        }
        yield mail.replies().isEmpty() ? RECORDS : CONTROL;
      }
      default -> isControl(message) ? CONTROL : RECORDS;
    };
  }

  private static boolean isControl(BusMessage message) {
    return message instanceof ControllerRequest
        || message instanceof ControllerReply
        || message instanceof HelloRequest
        || message instanceof HelloReply
        || message instanceof MetadataFetchRequest
        || message instanceof MetadataFetchReply;
  }
}
