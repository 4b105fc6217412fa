package io.millrace.cli.records;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.CommandVertx;
import io.millrace.client.Admin;
import io.millrace.client.BlockingConsumer;
import io.millrace.client.Consumer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.record.Erasure;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A reader of single records by their offsets. */
public final class RecordLookup implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(50);
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** The number of offsets that it reads past rather than subscribing anew. */
  private static final int NEAR = 100;

  /** No record passes this filter, but every erasure marker does. */
  private static final String ONLY_MARKERS = "timestamp < -1";

  private final Vertx vertx = CommandVertx.open();
  private final Admin admin;
  private final Consumer reader;
  private final BlockingConsumer consumer;
  private @Nullable TopicPartition current;
  private long lastAsked;
  private @Nullable ConsumerRecord lastRead;

  /** A reader of all records, whether or not their transactions are committed. */
  public RecordLookup(ClientOptions client) {
    this(client, "read_uncommitted");
  }

  public RecordLookup(ClientOptions client, String isolationLevel) {
    Map<String, String> settings = AdminSession.common(client.settings(Map.of()));
    settings.put("isolation.level", isolationLevel);
    admin = Admin.create(vertx, settings);
    settings.put("auto.offset.reset", "earliest");
    reader = Consumer.create(vertx, settings);
    consumer = BlockingConsumer.of(reader);
  }

  /** Whether the offset is below the end of what this reader can read. */
  public boolean reaches(TopicPartition partition, long offset) throws InterruptedException {
    return offset
        < AdminSession.offsets(admin, List.of(partition), Admin.LATEST).getOrDefault(partition, 0L);
  }

  /** The record at an offset; empty if the log has none there. */
  public Optional<ConsumerRecord> at(TopicPartition partition, long offset)
      throws InterruptedException {
    if (!partition.equals(current) || offset <= lastAsked || offset > lastAsked + NEAR) {
      if (!reaches(partition, offset)) {
        return Optional.empty();
      }
      consumer.subscribe(
          Subscription.partitions(partition.topic().value(), partition.partition())
              .from(StartPosition.offsets(Map.of(partition, offset))));
      current = partition;
      lastRead = null;
    }
    lastAsked = offset;
    long deadline = System.nanoTime() + TIMEOUT_NANOS;
    while (lastRead == null || lastRead.offset() < offset) {
      // Asked before the poll, which then has all records below this position.
      long received = AdminSession.await(reader.positions()).getOrDefault(partition, -1L);
      List<ConsumerRecord> polled = consumer.poll(POLL, 1);
      if (!polled.isEmpty()) {
        lastRead = polled.get(0);
      } else if (received > offset) {
        return Optional.empty();
      } else if (System.nanoTime() - deadline > 0) {
        throw new StreamException(
            ErrorCode.REQUEST_TIMED_OUT,
            "offset %s of %s was not read within 10 s".formatted(offset, partition));
      }
    }
    return Optional.of(lastRead).filter(record -> record.offset() == offset);
  }

  /** The start or the end of a partition, as for {@link Admin#offsets}. */
  public long offset(TopicPartition partition, long which) throws InterruptedException {
    return ErasurePreview.offset(admin, partition, which);
  }

  /** The erasure markers from an offset on, at least up to another. */
  public List<Erasure> erasures(TopicPartition partition, long fromOffset, long endOffset)
      throws InterruptedException {
    current = null;
    consumer.subscribe(
        Subscription.partitions(partition.topic().value(), partition.partition())
            .from(StartPosition.offsets(Map.of(partition, fromOffset)))
            .where(ONLY_MARKERS));
    List<Erasure> found = new ArrayList<>();
    long reached = -1;
    long movedNanos = System.nanoTime();
    while (true) {
      long received = AdminSession.await(reader.positions()).getOrDefault(partition, -1L);
      List<ConsumerRecord> polled = consumer.poll(POLL);
      polled.forEach(record -> record.erasure().ifPresent(found::add));
      if (polled.isEmpty() && received >= endOffset) {
        return found;
      } else if (received > reached) {
        reached = received;
        movedNanos = System.nanoTime();
      } else if (System.nanoTime() - movedNanos > 3 * TIMEOUT_NANOS) {
        throw new StreamException(
            ErrorCode.REQUEST_TIMED_OUT,
            "the search for erasures in %s has not advanced for 30 s".formatted(partition));
      }
    }
  }

  @Override
  public void close() {
    consumer.close();
    admin.close().eventually(vertx::close).toCompletionStage().toCompletableFuture().join();
  }
}
