package io.millrace.partition;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WaitingFetchesTest {
  private final WaitingFetches fetches = new WaitingFetches();
  private final List<String> woken = new ArrayList<>();

  private FetchWatch add(String name, int entry) {
    FetchWatch watch = new FetchWatch(1, () -> woken.add(name));
    fetches.add(watch, entry);
    return watch;
  }

  @Test
  void shouldWakeInOrderOfArrivalWhenTheFirstHasEnded() {
    // given
    FetchWatch ended = add("ended", 0);
    add("second", 0);
    ended.end();
    add("third", 0);

    // when
    fetches.onCommitted(1);

    // then
    assertThat(woken).containsExactly("second", "third");
  }

  @Test
  void shouldTellEachFetchItsOwnEntry() {
    // given
    add("ended", 1).end();
    FetchWatch first = add("first", 2);
    FetchWatch second = add("second", 3);

    // when
    fetches.fireAll();

    // then
    assertThat(woken).containsExactly("first", "second");
    assertThat(first.end().stream()).containsExactly(2);
    assertThat(second.end().stream()).containsExactly(3);
  }
}
