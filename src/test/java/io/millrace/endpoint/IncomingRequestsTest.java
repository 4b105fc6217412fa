package io.millrace.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.MemoryBudget;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.config.BrokerSettings;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class IncomingRequestsTest {
  private static final long MIB = 1 << 20;
  private final MemoryBudget budget = new MemoryBudget(64 * MIB);
  private final Ticker time = new Ticker();
  private final ArrayDeque<Runnable> loop = new ArrayDeque<>();
  private final IncomingRequests requests =
      new IncomingRequests(budget, BrokerSettings.of(Map.of()), time);

  @Test
  void shouldLetOtherRequestsPassLargeOnesThatWait() {
    // given
    List<Upload> large = List.of(begin(50), begin(50), begin(50));

    // when
    Upload ordinary = begin(8);

    // then
    assertThat(ordinary.heldBytes()).isEqualTo(8 * MIB);
    assertThat(large).extracting(Upload::heldBytes).containsExactly(50 * MIB, 0L, 0L);
  }

  @Test
  void shouldPassTheTurnInOrderOverRequestsThatWereGivenUp() {
    // given
    List<Upload> large = List.of(begin(40), begin(50), begin(50), begin(10));

    // when
    large.get(1).memory.close();
    large.get(0).memory.close();
    runLoop();

    // then
    assertThat(large).extracting(Upload::heldBytes).containsExactly(0L, 0L, 50 * MIB, 0L);
  }

  @Test
  void shouldLetALargeRequestArriveSlowlyWhileOthersWait() {
    // given
    Upload slow = begin(56);
    begin(50);
    begin(8);
    begin(8);

    // when
    send(slow, 25, MIB);

    // then
    assertThat(slow.refusal).isEmpty();
    assertThat(slow.heldBytes()).isEqualTo(56 * MIB);
  }

  @Test
  void shouldRefuseAStalledLargeRequestOnlyOnceAnotherWaits() {
    // given
    Upload stalled = begin(50);
    send(stalled, 10, 1);
    assertThat(stalled.refusal).isEmpty();

    // when
    Upload next = begin(50);
    send(stalled, 1, 1);

    // then
    assertThat(stalled.refusal).contains("request.memory.bytes");
    assertThat(next.heldBytes()).isEqualTo(50 * MIB);
  }

  @Test
  void shouldNotRefuseARequestThatArrivesSteadily() {
    // given
    Upload steady = begin(8);
    begin(60);

    // when
    send(steady, 3, 2 * MIB);

    // then
    assertThat(steady.refusal).isEmpty();
  }

  private Upload begin(int sizeMib) {
    Upload upload = new Upload();
    requests.add(upload);
    upload.memory.begin(sizeMib * MIB);
    runLoop();
    return upload;
  }

  private void send(Upload upload, int seconds, long bytesPerSecond) {
    for (int i = 0; i < seconds; i++) {
      upload.received += bytesPerSecond;
      time.nanos += 1_000_000_000;
      requests.tick();
      runLoop();
    }
  }

  private void runLoop() {
    while (!loop.isEmpty()) {
      loop.remove().run();
    }
  }

  private static final class Ticker implements TimeSource {
    private long nanos;

    @Override
    public long wallClockMs() {
      return 0;
    }

    @Override
    public long monotonicNanos() {
      return nanos;
    }
  }

  private final class Upload implements IncomingRequest {
    private final RequestMemory memory = new RequestMemory(budget, loop::add, heldUp -> {});
    private long received;
    private String refusal = "";

    @Override
    public RequestMemory memory() {
      return memory;
    }

    @Override
    public boolean isIncomplete() {
      return !memory.isAsking();
    }

    @Override
    public long receivedBytes() {
      return received;
    }

    @Override
    public void releaseRest() {
      memory.releaseRest(received);
    }

    @Override
    public void refuse(StreamException reason) {
      refusal = reason.getMessage();
      memory.close();
    }

    @Override
    public String peer() {
      return "peer";
    }
  }
}
