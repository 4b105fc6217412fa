package io.millrace.verticle.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.control.ControllerResult.Done;
import io.millrace.model.image.Disconnects.Disconnect;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DisconnectBatchesTest {
  private final List<List<Disconnect>> records = new ArrayList<>();
  private final List<Promise<Done>> commits = new ArrayList<>();
  private final DisconnectBatches batches =
      new DisconnectBatches(
          batch -> {
            records.add(List.copyOf(batch));
            return Future.future(commits::add);
          });

  @Test
  void shouldShareARecordAmongThoseThatArriveDuringACommit() {
    // given
    List<Future<Done>> replies =
        IntStream.range(0, DisconnectBatches.MAX_PER_RECORD + 3)
            .mapToObj(i -> batches.store(new Disconnect("shop", "user" + i, i)))
            .toList();

    // when
    commits.get(0).fail("the controller has changed");
    commits.get(1).complete(new Done(1, 7));

    // then
    assertThat(records).map(List::size).containsExactly(1, DisconnectBatches.MAX_PER_RECORD, 2);
    assertThat(replies.get(0).failed()).isTrue();
    assertThat(replies.subList(1, replies.size() - 2)).allMatch(Future::succeeded);
    assertThat(replies.subList(replies.size() - 2, replies.size())).noneMatch(Future::isComplete);
  }
}
