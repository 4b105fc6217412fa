package io.millrace.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Brokers are numbers here, in the order of their starts. */
class BrokerPoolTest {
  private final List<Integer> stopped = new ArrayList<>();
  private int starts;
  private boolean failing;
  private final BrokerPool<Integer> pool = new BrokerPool<>(this::start, stopped::add);

  private int start(BrokerSpec spec) {
    if (failing) {
      throw new IllegalStateException("no start");
    }
    return starts++;
  }

  private static BrokerSpec shared(int partitions) {
    return new BrokerSpec(Set.of(), partitions, Map.of(), Optional.empty());
  }

  @Test
  void shouldKeepASharedBrokerForTheNextClass() {
    // given
    pool.acquire(shared(1)).release();

    // when // then
    assertThat(pool.acquire(shared(1)).broker()).isZero();
    assertThat(pool.acquire(shared(2)).broker()).isOne();
    assertThat(stopped).isEmpty();
  }

  @Test
  void shouldStopAFreshBrokerAfterItsLastLease() {
    // given
    BrokerSpec fresh = new BrokerSpec(Set.of(), 1, Map.of(), Optional.of(getClass()));
    var ofSpring = pool.acquire(fresh);
    pool.acquire(fresh).release();
    assertThat(stopped).isEmpty();

    // when
    ofSpring.release();

    // then
    assertThat(stopped).containsExactly(0);
    assertThat(pool.acquire(fresh).broker()).isOne();
  }

  @Test
  void shouldStopTheBrokerThatIsIdleLongestBeyondTheLimit() {
    // given
    pool.acquire(shared(100)).release();
    pool.acquire(shared(100));
    for (int i = 1; i <= BrokerPool.MAX_IDLE; i++) {
      pool.acquire(shared(i)).release();
    }
    pool.acquire(shared(1)).release();

    // when
    pool.acquire(shared(200)).release();

    // then
    assertThat(stopped).containsExactly(2);
    assertThat(pool.acquire(shared(2)).broker()).isEqualTo(BrokerPool.MAX_IDLE + 2);
  }

  @Test
  void shouldLeaveALeasedBrokerToItsHolderAtTheExit() {
    // given
    var ofSpring = pool.acquire(shared(1));
    pool.acquire(shared(2)).release();

    // when
    pool.drain();
    ofSpring.release();

    // then
    assertThat(stopped).containsExactly(1, 0);
  }

  @Test
  void shouldTryAFailedStartAgain() {
    // given
    failing = true;
    assertThatThrownBy(() -> pool.acquire(shared(1))).hasMessage("no start");
    failing = false;

    // when
    pool.acquire(shared(1)).release();
    pool.drain();

    // then
    assertThat(stopped).containsExactly(0);
  }
}
