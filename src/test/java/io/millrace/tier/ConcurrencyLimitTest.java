package io.millrace.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.Workers;
import io.millrace.model.limit.Permits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ConcurrencyLimitTest {
  @Test
  void shouldShareTheSlotsAmongShardsInOrderAndOnTheirOwnThreads() {
    // given
    Permits slots = new Permits(2);
    ArrayDeque<Runnable> secondThread = new ArrayDeque<>();
    Workers pool = TestTiers.workers(Runnable::run);
    ConcurrencyLimit first = new ConcurrencyLimit(pool, slots, Runnable::run);
    ConcurrencyLimit second = new ConcurrencyLimit(pool, slots, secondThread::add);
    List<String> begun = new ArrayList<>();
    first.take(() -> begun.add("a"));
    first.take(() -> begun.add("b"));
    second.take(() -> begun.add("c"));
    first.take(() -> begun.add("d"));

    // when / then
    first.end();
    assertThat(begun).containsExactly("a", "b");
    secondThread.remove().run();
    assertThat(begun).containsExactly("a", "b", "c");
    second.end();
    first.end();
    second.take(() -> begun.add("e"));
    second.take(() -> begun.add("f"));
    assertThat(begun).containsExactly("a", "b", "c", "d", "e");
  }
}
