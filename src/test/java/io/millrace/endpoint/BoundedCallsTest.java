package io.millrace.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BoundedCallsTest {
  private final List<Promise<Integer>> made = new ArrayList<>();

  private Future<Integer> call(int item) {
    Promise<Integer> promise = Promise.promise();
    made.add(promise);
    return promise.future();
  }

  @Test
  void shouldMakeTheNextCallOnlyWhenOneHasEnded() {
    // given
    Future<List<Integer>> all = BoundedCalls.forEach(List.of(1, 2, 3), 2, this::call);
    int before = made.size();

    // when
    made.get(1).complete(20);
    int after = made.size();
    made.get(2).complete(30);
    boolean early = all.isComplete();
    made.get(0).complete(10);

    // then
    assertThat(before).isEqualTo(2);
    assertThat(after).isEqualTo(3);
    assertThat(early).isFalse();
    assertThat(all.result()).containsExactly(10, 20, 30);
  }

  @Test
  void shouldTakeAnyNumberOfCallsThatEndAtOnce() {
    // given
    List<Integer> items = IntStream.range(0, 100_000).boxed().toList();

    // when
    Future<List<Integer>> all = BoundedCalls.forEach(items, 1, Future::succeededFuture);
    Future<List<Integer>> none = BoundedCalls.forEach(List.<Integer>of(), 1, this::call);

    // then
    assertThat(all.result()).isEqualTo(items);
    assertThat(none.result()).isEmpty();
  }

  @Test
  void shouldFailWithTheFirstFailureAndStartNothingMore() {
    // given
    Future<List<Integer>> all = BoundedCalls.forEach(List.of(1, 2, 3, 4), 2, this::call);
    Future<List<Integer>> thrown =
        BoundedCalls.forEach(
            List.of(1, 2),
            2,
            item -> {
              throw new IllegalStateException("call " + item);
            });

    // when
    made.get(0).fail("first");
    made.get(1).fail("second");

    // then
    assertThat(all.cause()).hasMessage("first");
    assertThat(made).hasSize(2);
    assertThat(thrown.cause()).hasMessage("call 1");
  }
}
