package io.millrace.server;

import io.millrace.client.Consumer;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.server.KeyedRecords.Delivery;
import io.millrace.server.KeyedRecords.Written;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A Java consumer without a group in a {@link SplitWorld}. It may have a condition on keys. */
final class SplitSubscriber implements SplitWorld.Reader {
  private static final List<String> KEYS =
      List.of("java0", "java1", "java2", "atomic0", "plain0", "sleeper0");

  private final SplitWorld split;
  private final OperatorWorld world;
  private final String name;
  private final Predicate<Written> exists;
  private final boolean isFiltered;
  private final ClientMachine machine;
  private final List<Delivery> deliveries = new ArrayList<>();
  private Consumer consumer;

  /**
   * @param exists whether a record is still in the topic
   */
  SplitSubscriber(SplitWorld split, String name, Predicate<Written> exists) {
    this.split = split;
    this.world = split.world;
    this.exists = exists;
    this.isFiltered = world.random().nextInt(3) == 0;
    this.name = isFiltered ? name + " (filtered)" : name;
    this.machine = new ClientMachine(world);
  }

  Future<Void> subscribe(StartPosition start) {
    world.note("%s subscribes", name);
    Map<String, String> settings =
        Map.of("fetch.max.records", world.pick(List.of("3", "20", "1000")));
    consumer = split.clients.consumer(machine.settings(settings), machine);
    consumer.exceptionHandler(failure -> world.fail("NothingStalls: %s: %s", name, failure));
    consumer.handler(read -> deliveries.add(new Delivery(split.records.find(read), 0, 0)));
    String condition =
        KEYS.stream().map(key -> "key = '" + key + "'").collect(Collectors.joining(" OR "));
    return consumer.subscribe(
        Subscription.topics(SplitWorld.TOPIC.value())
            .from(start)
            .where(isFiltered ? condition : null));
  }

  void pause() {
    consumer.pause();
  }

  void resume() {
    consumer.resume();
  }

  /** Closes the consumer, and returns the position at which another can continue. */
  StartPosition suspend() {
    Future<String> token = consumer.pause().resumeToken();
    world.check(world.await(token, 1_000), "NothingStalls: %s has no token: %s", name, token);
    consumer.close();
    return StartPosition.resume(token.result());
  }

  @Override
  public void close() {
    consumer.close();
  }

  ClientMachine machine() {
    return machine;
  }

  private boolean wants(Written record) {
    return exists.test(record) && (!isFiltered || KEYS.contains(record.key));
  }

  @Override
  public Optional<Written> firstMissing() {
    return split.records.firstMissing(deliveries, this::wants);
  }

  @Override
  public void check() {
    split.records.requireOnce(name, deliveries);
    split.records.requireOrder(name, deliveries, this::wants);
  }

  @Override
  public String toString() {
    return name;
  }
}
