package io.millrace.metadata.raft;

import io.millrace.testing.SimulatedTime;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The transports of Raft's members, which delay, lose, double and reorder, and can be cut one way.
 * Unlike the network of the test kit, they spread all delays evenly, and a cut spares messages
 * under way, so votes of old terms still arrive.
 */
final class SimulatedTransports {
  private record Way(String from, String to) {}

  private final SimulatedTime time;
  private final SplittableRandom random;
  private final Map<String, Consumer<ByteBuffer>> receivers = new HashMap<>();
  private final Set<Way> cut = new HashSet<>();
  private final Set<Way> keeping = new HashSet<>();
  private final List<Runnable> kept = new ArrayList<>();
  private final Map<Way, Long> lastArrivalNanos = new HashMap<>();
  private boolean keepsOrder;
  private double lossRate;
  private double doubleRate;
  private int maxDelayMs = 1;
  private long messages;

  SimulatedTransports(SimulatedTime time, SplittableRandom random) {
    this.time = time;
    this.random = random;
  }

  void disturb(double loss, double doubled, int delayMs) {
    lossRate = loss;
    doubleRate = doubled;
    maxDelayMs = delayMs;
  }

  void heal() {
    cut.clear();
    disturb(0, 0, 1);
  }

  /** What takes this way from now on is on its way until {@link #deliverKept}. */
  void keep(String from, String to) {
    keeping.add(new Way(from, to));
  }

  /** From now on nothing is kept. */
  void keepNoMore() {
    keeping.clear();
  }

  void deliverKept() {
    List<Runnable> arriving = List.copyOf(kept);
    kept.clear();
    arriving.forEach(Runnable::run);
  }

  void cut(String from, String to) {
    cut.add(new Way(from, to));
  }

  long messages() {
    return messages;
  }

  void unplug(String member) {
    receivers.remove(member);
  }

  /** Whether the messages of each way arrive in their order, as on one connection. */
  void keepOrder(boolean keeps) {
    keepsOrder = keeps;
  }

  RaftTransport transportOf(String member) {
    return transportOf(member, () -> 0);
  }

  /**
   * @param blockedNanos how long the sender's thread is blocked before a message leaves
   */
  RaftTransport transportOf(String member, LongSupplier blockedNanos) {
    return new RaftTransport() {
      @Override
      public void send(String memberKey, ByteBuffer message) {
        if (blockedNanos.getAsLong() == 0) {
          leave(memberKey, message);
        } else {
          time.after(
              blockedNanos.getAsLong(),
              () -> {
                if (receivers.containsKey(member)) {
                  leave(memberKey, message);
                }
              });
        }
      }

      private void leave(String memberKey, ByteBuffer message) {
        messages++;
        Way way = new Way(member, memberKey);
        if (!cut.contains(way) && random.nextDouble() >= lossRate) {
          if (keeping.contains(way)) {
            kept.add(() -> deliver(way, message));
            return;
          }
          deliver(way, message);
          if (random.nextDouble() < doubleRate) {
            deliver(way, message.duplicate());
          }
        }
      }

      @Override
      public void onReceive(Consumer<ByteBuffer> handler) {
        receivers.put(member, handler);
      }
    };
  }

  private void deliver(Way way, ByteBuffer message) {
    long atNanos = time.monotonicNanos() + random.nextInt(maxDelayMs + 1) * SimulatedTime.MS;
    if (keepsOrder) {
      atNanos = lastArrivalNanos.merge(way, atNanos, Math::max);
    }
    time.after(
        atNanos - time.monotonicNanos(),
        () -> {
          Consumer<ByteBuffer> receiver = receivers.get(way.to());
          if (receiver != null) {
            receiver.accept(message);
          }
        });
  }
}
