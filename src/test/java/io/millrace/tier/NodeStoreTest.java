package io.millrace.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metrics.MicrometerMetrics;
import io.millrace.model.TimeSource;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.Await;
import io.millrace.tier.InMemoryStore.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Also holds the store in memory to the contract, through the limits of a node. */
class NodeStoreTest extends ObjectStoreContract {
  private final InMemoryStore memory = new InMemoryStore();
  private final MicrometerMetrics metrics = new MicrometerMetrics(10, 100);
  private final AtomicLong nowMs = new AtomicLong(1_000);

  @Override
  protected ObjectStore newStore() {
    return node(() -> memory, Map.of()).uploads();
  }

  private NodeStore node(NodeStore.Opener opener, Map<String, String> settings) {
    TimeSource time =
        new TimeSource() {
          @Override
          public long wallClockMs() {
            return nowMs.get();
          }

          @Override
          public long monotonicNanos() {
            return TimeUnit.MILLISECONDS.toNanos(nowMs.get());
          }
        };
    return new NodeStore(opener, BrokerSettings.of(settings), metrics, time);
  }

  @Test
  void shouldOpenTheStoreWithTheFirstRequestAndAgainAfterAFailure() throws IOException {
    // given
    AtomicInteger openings = new AtomicInteger();
    NodeStore node =
        node(
            () -> {
              if (openings.incrementAndGet() == 1) {
                throw new IOException("not mounted");
              }
              return memory;
            },
            Map.of());
    ObjectStore uploads = node.uploads();
    assertThat(openings).hasValue(0);

    // when
    assertThatThrownBy(() -> uploads.put("a", text("x"))).hasMessage("not mounted");
    uploads.put("a", text("x"));

    // then
    assertThat(read(node.downloads().get("a"))).isEqualTo("x");
    assertThat(openings).hasValue(2);
  }

  @Test
  void shouldReportRefusedWritesWhileReadsSucceedAndCountBoth() throws IOException {
    // given
    NodeStore node = node(() -> memory, Map.of());
    node.uploads().put("a", text("abc"));
    memory.before(
        request -> {
          if (request.kind() == Kind.PUT) {
            throw new IOException("refused " + request.name());
          }
        });

    // when
    assertThatThrownBy(() -> node.uploads().put("b", text("x"))).hasMessage("refused b");
    nowMs.set(2_000);
    assertThatThrownBy(() -> node.uploads().put("c", text("x"))).hasMessage("refused c");
    read(node.downloads().range("a", 1, 2));
    assertThatThrownBy(() -> node.downloads().get("b")).isInstanceOf(MissingObjectException.class);

    // then
    assertThat(node.failure()).contains(new NodeStore.Failure("refused c", 1_000, 2_000));
    assertThat(List.of("put ok", "put failed", "get ok", "get missing"))
        .extracting(this::requests)
        .containsExactly(1.0, 2.0, 1.0, 1.0);
    memory.before(InMemoryStore.Hook.NONE);
    node.uploads().put("c", text("x"));
    assertThat(node.failure()).isEmpty();
  }

  private double requests(String tags) {
    String[] words = tags.split(" ", -1);
    return metrics
        .registry()
        .counter("millrace.remote.requests", "operation", words[0], "result", words[1])
        .count();
  }

  @Test
  void shouldForgetAFailureOfARequestThatNobodyRepeats() {
    // given
    NodeStore node = node(() -> memory, Map.of());
    memory.before(
        request -> {
          throw new IOException("refused");
        });
    assertThatThrownBy(() -> node.downloads().get("a")).hasMessage("refused");

    // when
    nowMs.addAndGet(TimeUnit.MINUTES.toMillis(5));

    // then
    assertThat(node.failure()).isEmpty();
  }

  @Test
  void shouldHoldUploadsAboveTheRateButNoDownloads() throws Exception {
    // given
    NodeStore node =
        node(() -> memory, Map.of("remote.log.manager.copy.max.bytes.per.second", "100"));
    node.uploads().put("a", text("x".repeat(101)));

    // when
    FutureTask<?> second = startUntilItWaits(() -> node.uploads().putIfAbsent("b", text("x")));

    // then
    assertThat(read(node.downloads().get("a"))).hasSize(101);
    assertThat(memory.count(Kind.PUT)).isEqualTo(1);
    nowMs.addAndGet(11);
    assertThat(second.get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS)).isEqualTo(true);
  }

  @Test
  void shouldCountADownloadOfUnknownSizeAndEndTheNextWaitAtAStop() throws Exception {
    // given
    NodeStore node =
        node(() -> memory, Map.of("remote.log.manager.fetch.max.bytes.per.second", "1"));
    node.uploads().put("a", text("x".repeat(10_000)));
    read(node.downloads().get("a"));
    FutureTask<?> second = startUntilItWaits(() -> node.downloads().get("a"));

    // when
    node.close();

    // then
    assertThatThrownBy(() -> second.get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS))
        .hasRootCauseMessage("the node is stopping");
  }

  @Test
  void shouldHalveTheRequestsUnderWayOnceForSlowDownsOfTheSameTime() throws Exception {
    // given
    CompletableFuture<Void> slowDown = new CompletableFuture<>();
    memory.before(
        request -> {
          slowDown.join();
          throw new SlowDownException("slow down");
        });
    List<FutureTask<?>> first = startLists(8);

    // when
    slowDown.complete(null);

    // then
    first.forEach(task -> assertThatThrownBy(task::get).hasRootCauseMessage("slow down"));
    assertThat(requests("list slowed")).isEqualTo(8);
    assertThat(underWayOf(8)).isEqualTo(4);
    assertThat(underWayOf(8)).as("after successes").isEqualTo(5);
  }

  /** How many of these requests are sent at once; then lets all succeed. */
  private long underWayOf(int count) throws Exception {
    CompletableFuture<Void> answer = new CompletableFuture<>();
    memory.before(request -> answer.join());
    long before = memory.count(Kind.LIST);
    List<FutureTask<?>> tasks = startLists(count);
    long underWay = memory.count(Kind.LIST) - before;
    answer.complete(null);
    for (FutureTask<?> task : tasks) {
      task.get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);
    }
    return underWay;
  }

  private List<FutureTask<?>> startLists(int count) {
    List<FutureTask<?>> tasks = new ArrayList<>();
    while (tasks.size() < count) {
      tasks.add(startUntilItWaits(() -> store.list("", "")));
    }
    return tasks;
  }

  private static FutureTask<?> startUntilItWaits(Callable<?> request) {
    FutureTask<?> task = new FutureTask<>(request);
    Thread thread = new Thread(task);
    thread.setDaemon(true);
    thread.start();
    return Await.until(
        () -> {
          assertThat(task).isNotDone();
          Await.require(thread.getState().name().endsWith("WAITING"), "the request runs");
          return task;
        });
  }
}
