package io.millrace.stories;

import static io.millrace.stories.JavaApplication.await;

import io.millrace.client.ClientMetrics;
import io.millrace.client.Consumer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.ProcessOptions;
import io.millrace.client.QueueWorker;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.model.TopicPartition;
import io.millrace.testing.Await;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** An instance with the Java client. */
final class JavaInstance implements Instance {
  private final World world;
  private final Role role;
  private final TeamOracle oracle;
  private final Set<String> failed;
  private final Future<Void> joined;
  private final ClientMetrics metrics;
  private final Supplier<Future<Void>> close;
  private Consumer consumer; // Null for a queue.

  /**
   * @param failed the values whose first attempt has failed, in any instance
   */
  JavaInstance(World world, String address, Role role, TeamOracle oracle, Set<String> failed) {
    this.world = world;
    this.role = role;
    this.oracle = oracle;
    this.failed = failed;
    Map<String, String> settings = World.clientSettings(address);
    settings.put("group.id", role.topic());
    if (role.kind() == Kind.QUEUE) {
      settings.put("job.backoff.ms", "10");
      QueueWorker worker = QueueWorker.create(world.vertx, settings);
      this.joined = worker.process(List.of(role.topic()), job -> handle(job.record()));
      this.metrics = worker.metrics();
      this.close = worker::close;
      return;
    }
    settings.put("fetch.max.records", "3");
    settings.put("handler.backoff.ms", "10");
    settings.put("enable.auto.commit", String.valueOf(role.kind() == Kind.GROUP));
    consumer = Consumer.create(world.vertx, settings);
    consumer
        .process(new ProcessOptions().concurrency(2), this::handle)
        .onFailure(failure -> oracle.onEnd(failure.toString()));
    this.joined =
        consumer.subscribe(Subscription.topics(role.topic()).where(role.where()).from(start()));
    this.metrics = consumer.metrics();
    this.close = consumer::close;
  }

  private StartPosition start() {
    Map<TopicPartition, Long> stored = new HashMap<>();
    for (int partition = 0; partition < role.offsets().size(); partition++) {
      stored.put(TopicPartition.of(role.topic(), partition), (long) role.offsets().get(partition));
    }
    return role.kind() == Kind.GROUP ? StartPosition.earliest() : StartPosition.offsets(stored);
  }

  /** Finishes in a later turn of the loop, so that other events meet a record in hand. */
  private Future<Void> handle(ConsumerRecord record) {
    return Future.future(
        done ->
            world.vertx.runOnContext(
                later -> {
                  if (record.valueText().endsWith("!") && failed.add(record.valueText())) {
                    done.fail("the story lets this handler fail");
                  } else {
                    oracle.onHandled(role.name(), record.partition(), (int) record.offset());
                    done.complete();
                  }
                }));
  }

  @Override
  public void awaitJoined() throws Exception {
    await(joined);
    Await.until("it is connected", metrics::isConnected);
    if (role.kind() == Kind.GROUP) {
      await(consumer.commit()); // It waits for the stream of a new connection.
      Await.until(
          "the rebalance is over",
          () -> world.admin.describeGroup(role.topic()).state().equals("Stable"));
    }
  }

  @Override
  public void leave() throws TimeoutException {
    close();
  }

  @Override
  public void close() throws TimeoutException {
    await(close.get());
  }
}
