package io.millrace.server;

import io.millrace.endpoint.Listener;
import io.millrace.link.ModelSource;
import io.millrace.link.Source;
import io.millrace.link.SourceException;
import io.millrace.link.SourceReply;
import io.millrace.link.SourceRequest;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.access.Acl;
import io.millrace.model.link.LagCause;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The other cluster of an {@link OperatedLink}: one topic, whose leaders change and never lose. */
final class SimulatedSource {
  static final TopicName TOPIC = new TopicName("remote");
  static final int PARTITIONS = 2;
  private static final long FETCH_WAIT_MS = 1_000;
  private static final long LOOK_MS = 100;

  private final OperatorWorld world;
  private final List<ModelSource> logs = List.of(new ModelSource(0), new ModelSource(1L << 33));
  private final List<Map<Long, Integer>> numbers = List.of(new HashMap<>(), new HashMap<>());
  private final Map<String, String> settings = new TreeMap<>();
  private long awayUntilMs;

  SimulatedSource(OperatorWorld world) {
    this.world = world;
    settings.put("segment.bytes", "1024");
    settings.put("flush.mode", world.pickFlushMode());
    settings.remove("flush.mode", "");
    logs.forEach(log -> log.limitReplies(world.pick(List.of(500, 1 << 20))));
  }

  ModelSource log(int partition) {
    return logs.get(partition);
  }

  /** The number of the record that it has, or had, at an offset. */
  Optional<Integer> number(int partition, long offset) {
    return Optional.ofNullable(numbers.get(partition).get(offset));
  }

  void write(int partition) {
    int number = world.clients().nextNumber();
    numbers.get(partition).put(log(partition).end(), number);
    log(partition).append(SimulatedClients.batch(number, number).build());
  }

  void beAway(long ms) {
    awayUntilMs = world.elapsedMs() + ms;
  }

  Source reachedFrom(NodeProcess process) {
    return new Connection(process);
  }

  /** Its answers are made when a request arrives, and take a while to come back. */
  private final class Connection implements Source {
    private final NodeProcess process;

    Connection(NodeProcess process) {
      this.process = process;
    }

    @Override
    public void fetch(SourceRequest request, Listener listener) {
      fetch(request, listener, world.elapsedMs() + FETCH_WAIT_MS);
    }

    private void fetch(SourceRequest request, Listener listener, long endMs) {
      ModelSource log = log(request.partition().partition());
      boolean waits = request.offset() == log.end() && request.checkedEpoch() == log.leaderEpoch();
      if (waits && world.elapsedMs() < endMs) {
        process.after(LOOK_MS, () -> fetch(request, listener, endMs));
      } else {
        ask(() -> log.answer(request))
            .exceptionally(failure -> SourceException.of(failure).toReply())
            .thenAccept(reply -> listener.onReply(reply, () -> {}));
      }
    }

    @Override
    public CompletionStage<Catalog> topics(Predicate<String> wanted) {
      return ask(
          () -> {
            List<Integer> epochs = logs.stream().map(ModelSource::leaderEpoch).toList();
            Topic topic = new Topic(TOPIC, "id", epochs, settings);
            return new Catalog(
                "other", wanted.test(TOPIC.value()) ? List.of(topic) : List.of(), Map.of());
          });
    }

    @Override
    public CompletionStage<Groups> groups(Predicate<String> groups, Set<String> topics) {
      return ask(() -> new Groups(Map.of(), Set.of(), ""));
    }

    @Override
    public CompletionStage<Map<TopicPartition, Long>> endOffsets(Set<String> topics) {
      return offsets(topics, ModelSource::end);
    }

    @Override
    public CompletionStage<Map<TopicPartition, Long>> startOffsets(Set<String> topics) {
      return offsets(topics, ModelSource::start);
    }

    @Override
    public CompletionStage<SourceReply.Fetched> read(
        TopicPartition partition, long offset, int maxBytes) {
      throw new AssertionError("a promotion reads only schemas, and this source has none");
    }

    private CompletionStage<Map<TopicPartition, Long>> offsets(
        Set<String> topics, ToLongFunction<ModelSource> which) {
      return ask(
          () ->
              IntStream.range(0, topics.contains(TOPIC.value()) ? PARTITIONS : 0)
                  .boxed()
                  .collect(
                      Collectors.toMap(
                          i -> new TopicPartition(TOPIC, i), i -> which.applyAsLong(log(i)))));
    }

    @Override
    public CompletionStage<Queues> queues(Predicate<String> queues, Set<String> topics) {
      return CompletableFuture.completedFuture(new Queues(Map.of(), ""));
    }

    @Override
    public CompletionStage<List<String>> configuredGroups() {
      return ask(List::of);
    }

    @Override
    public CompletionStage<List<Acl>> acls() {
      return ask(List::of);
    }

    private <T> CompletionStage<T> ask(Supplier<T> question) {
      CompletableFuture<T> reply = new CompletableFuture<>();
      if (world.elapsedMs() < awayUntilMs) {
        process.after(
            FETCH_WAIT_MS,
            () -> reply.completeExceptionally(new SourceException(LagCause.UNREACHABLE, "away")));
      } else {
        T answer = question.get();
        long delayMs = world.random().nextInt(world.random().nextInt(30) == 0 ? 3_000 : 20);
        process.after(delayMs, () -> reply.complete(answer));
      }
      return reply;
    }
  }
}
