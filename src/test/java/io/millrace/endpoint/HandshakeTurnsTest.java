package io.millrace.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HandshakeTurnsTest {
  @Test
  void shouldStartTheNextTaskOnlyAfterATurnOfTheLoop() {
    // given
    EmbeddedChannel channel = new EmbeddedChannel();
    ArrayDeque<Runnable> workers = new ArrayDeque<>();
    Executor line = new HandshakeTurns().of(channel.eventLoop(), workers::add);
    List<String> done = new ArrayList<>();
    line.execute(() -> done.add("first"));
    line.execute(() -> done.add("second"));
    workers.remove().run();
    assertThat(workers).isEmpty();

    // when
    channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
    channel.runPendingTasks();

    // then
    workers.remove().run();
    assertThat(done).containsExactly("first", "second");
  }
}
