package io.millrace.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.request.RelayEnvelope;
import io.millrace.model.NodeId;
import io.millrace.model.status.PeerTraffic;
import io.millrace.testing.Seeds;
import io.millrace.testing.SimulatedTime;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Two nodes that call each other all the time, over a direct link or through a slower third node.
 */
class PeerPathSimulationTest {
  private static final List<NodeId> NODES = List.of(new NodeId(1), new NodeId(2), new NodeId(3));

  private SimulatedTime time;
  private End one;
  private End two;
  private long directMs = 1;
  private double relayLoss;

  static LongStream seeds() {
    return LongStream.range(0, Seeds.count(10));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void shouldTakeADetourAndReturnWithoutLoss(long seed) {
    // given
    start(seed);
    one.isCut = true;
    two.isCut = seed % 2 == 0;
    time.runMs(4_000);
    assertThat(List.of(one, two)).allMatch(end -> end.path.isDead());
    int failed = one.failed + two.failed;
    time.runMs(5_000);

    // when
    heal();

    // then
    assertThat(one.failed + two.failed).isEqualTo(failed);
    assertAllEndedWithin(4_000);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void shouldEndEveryCallWhileTheLinkFlapsAndTheDetourLosesMessages(long seed) {
    // given
    start(seed);
    relayLoss = 0.02;

    // when
    for (int i = 0; i < 10; i++) {
      one.isCut = i % 2 == 0;
      two.isCut = one.isCut && time.random().nextBoolean();
      time.run(time.between(1_500, 7_000));
    }
    heal();

    // then
    assertAllEndedWithin(8_000);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void shouldNotTakeASlowLinkForADeadOne(long seed) {
    // given
    start(seed);

    // when
    directMs = 700;

    // then
    assertThat(time.runUntil(() -> one.path.isDead() || two.path.isDead(), 30_000)).isFalse();
    assertThat(one.failed + two.failed).isZero();
  }

  @Test
  void shouldNotBlameTheLinkForANodeThatNobodyReaches() {
    // given
    start(1);
    relayLoss = 1;

    // when
    one.isCut = true;
    two.isCut = true;

    // then
    assertThat(time.runUntil(one.path::isDead, 10_000)).isFalse();
  }

  @Test
  void shouldGiveUpADetourWhoseThirdNodeFails() {
    // given
    start(1);
    one.isCut = true;
    time.runMs(5_000);

    // when
    relayLoss = 1;
    heal();

    // then
    assertAllEndedWithin(5_000);
  }

  private void start(long seed) {
    time = new SimulatedTime(seed);
    one = new End(NODES.get(0), NODES.get(1));
    two = new End(NODES.get(1), NODES.get(0));
    time.run(time.between(3_000, 4_000));
  }

  private void heal() {
    one.isCut = false;
    two.isCut = false;
    time.runMs(10_000);
  }

  private void assertAllEndedWithin(long ms) {
    for (End end : List.of(one, two)) {
      assertThat(end.path.isDead()).isFalse();
      assertThat(end.calls).as("calls without an end").hasSizeLessThan(2);
      assertThat(end.longestNanos / SimulatedTime.MS).isLessThan(ms);
    }
  }

  private void every(long ms, Runnable task) {
    time.after(time.between(0, ms), () -> repeat(ms, task));
  }

  private void repeat(long ms, Runnable task) {
    task.run();
    time.afterMs(ms, () -> repeat(ms, task));
  }

  /** A node with its outgoing connection. A call is named by the time at which it was made. */
  private final class End implements PeerPath.Host {
    final PeerTraffic traffic = new PeerTraffic();
    final PeerPath path;
    final Set<Long> calls = new HashSet<>();
    final List<Runnable> unsent = new ArrayList<>();
    boolean isCut;
    int missedPongs;
    int failed;
    long longestNanos;
    long lastRequest;

    End(NodeId self, NodeId peer) {
      path = new PeerPath(self, peer, self.value(), traffic, time, this);
      every(PeerPath.TICK_MS, () -> path.onTick(NODES));
      every(1_000, this::ping);
      every(
          20,
          () -> {
            calls.add(time.monotonicNanos());
            post("request", time.monotonicNanos());
          });
    }

    End other() {
      return this == one ? two : one;
    }

    void ping() {
      if (!isCut) {
        missedPongs = 0;
        write(() -> time.afterMs(directMs, traffic.link()::onHeard));
      } else if (++missedPongs >= 3 && traffic.link().isOpen()) {
        unsent.clear();
        traffic.link().onClosed(time.monotonicNanos());
      }
    }

    /** As TCP does, the connection delivers its queue late unless it is reset. */
    void write(Runnable arrival) {
      if (!isCut && !traffic.link().isOpen()) {
        traffic.link().onOpened();
      }
      if (traffic.link().isOpen()) {
        unsent.add(arrival);
      }
      if (!isCut) {
        unsent.forEach(each -> time.afterMs(directMs, each));
        unsent.clear();
      }
    }

    void post(String address, long call) {
      Letter letter = new Letter(this, address, call);
      if (path.divert()) {
        path.send(letter);
      } else {
        letter.sendDirectly();
      }
    }

    @Override
    public void send(RelayEnvelope envelope) {
      Runnable arrival = () -> other().path.onEnvelope(envelope);
      if (envelope.via().isEmpty()) {
        write(arrival);
      } else if (time.random().nextDouble() >= relayLoss) {
        time.afterMs(50, arrival);
      }
    }

    @Override
    public void deliver(String address, ByteBuffer frame) {
      long call = frame.getLong();
      if (address.equals("request")) {
        assertThat(call).as("neither repeated nor overtaken").isGreaterThan(lastRequest);
        lastRequest = call;
        post("reply", call);
      } else {
        end(call);
      }
    }

    @Override
    public void onLoss() {
      for (long call : List.copyOf(calls)) {
        if (path.mayHaveLost(call)) {
          failed++;
          end(call);
        }
      }
    }

    void end(long call) {
      if (calls.remove(call)) {
        longestNanos = Math.max(longestNanos, time.monotonicNanos() - call);
      }
    }
  }

  private record Letter(End from, String address, long call) implements PeerPath.Parcel {
    @Override
    public void sendDirectly() {
      from.write(() -> from.other().deliver(address, encode()));
    }

    @Override
    public ByteBuffer encode() {
      return ByteBuffer.allocate(Long.BYTES).putLong(0, call);
    }

    @Override
    public void onEnd(boolean hasArrived) {}
  }
}
