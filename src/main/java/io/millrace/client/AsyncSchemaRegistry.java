package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.message.ReadRegistry;
import io.millrace.protocol.stream.message.RegisterSchema;
import io.millrace.protocol.stream.message.RegistryReply;
import io.millrace.schema.format.SchemaPrefix;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's schema registry for a Vert.x application, from {@link
 * MillraceClient#schemaRegistry}. Its serdes follow the rules of {@link SchemaRegistry}, and never
 * block.
 *
 * <p>A serde can write to the topics that were named here, and read any topic. The consumers and
 * queue workers of the same {@link MillraceClient} fetch the schema of a record before they deliver
 * it. While the registry does not answer, such records wait.
 *
 * <p>Threading: safe from any thread. Futures complete on the context of their caller.
 */
public final class AsyncSchemaRegistry {
  private static final long IDLE_SECONDS = 10;
  private static final long REFRESH_MS = 10_000;

  private final EventLoop loop;
  private final AdminRequests connection;
  private final AdminRequests requests;
  private final PrefetchedSchemas schemas;

  /** The numbers of serdes for keys and for values, with those that are being made. */
  private final Map<Subjects, Long> decoded = new ConcurrentHashMap<>();

  AsyncSchemaRegistry(EventLoop loop, AdminRequests connection) {
    this.loop = loop;
    this.connection = connection;
    this.requests = connection;
    // Parsing a schema takes too long for an event loop. The thread ends when it is idle.
    Executor fetcher =
        new ThreadPoolExecutor(
            0,
            1,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            AsyncSchemaRegistry::newThread);
    this.schemas = new PrefetchedSchemas(new RegistrySchemas(this::get), fetcher, loop::nanoTime);
    loop.execute(
        () -> {
          EventLoop.Timer refreshes = loop.repeat(REFRESH_MS, schemas::refresh);
          connection.closed().onComplete(closed -> refreshes.cancel());
        });
  }

  private static Thread newThread(Runnable work) {
    Thread thread = new Thread(work, "millrace-schemas");
    thread.setDaemon(true);
    return thread;
  }

  /**
   * As {@link SchemaRegistry#values(Class)}.
   *
   * @return completes when the versions of {@code TOPIC-value} are fetched, also if there are none
   */
  public <T> Future<Serde<T>> values(String topic, Class<T> type) {
    return serde(topic, false, () -> Serde.json(type), null);
  }

  /** As {@link SchemaRegistry#values(Class, String)}. */
  public <T> Future<Serde<T>> values(String topic, Class<T> type, String avroSchema) {
    return serde(topic, false, () -> Serde.json(type), avroSchema);
  }

  /** As {@link SchemaRegistry#values(Serde)}. */
  public <T> Future<Serde<T>> values(String topic, Serde<T> json) {
    return serde(topic, false, () -> json, null);
  }

  /** As {@link SchemaRegistry#values(Serde, String)}. */
  public <T> Future<Serde<T>> values(String topic, Serde<T> json, String avroSchema) {
    return serde(topic, false, () -> json, avroSchema);
  }

  /** As {@link SchemaRegistry#keys(Class)}. */
  public <T> Future<Serde<T>> keys(String topic, Class<T> type) {
    return serde(topic, true, () -> Serde.json(type), null);
  }

  /** As {@link SchemaRegistry#keys(Serde)}. */
  public <T> Future<Serde<T>> keys(String topic, Serde<T> json) {
    return serde(topic, true, () -> json, null);
  }

  /** As {@link SchemaRegistry#keys(Serde, String)}. */
  public <T> Future<Serde<T>> keys(String topic, Serde<T> json, String avroSchema) {
    return serde(topic, true, () -> json, avroSchema);
  }

  private <T> Future<Serde<T>> serde(
      String topic, boolean ofKeys, Supplier<Serde<T>> json, @Nullable String avroSchema) {
    Subjects subjects = new Subjects(schemas, ofKeys);
    decoded.merge(subjects, 1L, Long::sum);
    return loop.callbacks()
        .forCaller(
            schemas
                .run(() -> subjects.serde(json.get(), avroSchema))
                .compose(serde -> schemas.fetchVersions(subjects.of(topic)).map(serde))
                .andThen(
                    made -> {
                      if (made.failed()) {
                        decoded.computeIfPresent(
                            subjects, (same, count) -> count > 1 ? count - 1 : null);
                      }
                    }));
  }

  /**
   * Registers a schema, unless the subject has it.
   *
   * @param subject such as {@code orders-value}
   * @return its id, once this registry's serdes can write with it; fails with INVALID_REQUEST if it
   *     is invalid or incompatible
   */
  public Future<Integer> register(String subject, SchemaDefinition schema) {
    return loop.callbacks()
        .forCaller(
            ask(
                    RegistrySchemas.versionsPath(subject),
                    id -> new RegisterSchema(id, subject, schema.toJson()))
                .compose(
                    body ->
                        schemas.fetchVersions(subject).map(new JsonObject(body).getInteger("id"))));
  }

  /**
   * Fetches the schemas of a record that no subscription of this {@link MillraceClient} has
   * delivered, such as the result of a lookup by key.
   */
  public Future<Void> prefetch(ConsumerRecord record) {
    decoded.keySet().forEach(subjects -> schemas.onRead(subjects.of(record.topic())));
    return loop.callbacks().forCaller(fetch(List.of(record)).mapEmpty());
  }

  Future<?> fetch(Iterable<ConsumerRecord> records) {
    List<Future<?>> fetches = new ArrayList<>();
    for (Subjects subjects : decoded.keySet()) {
      Set<Subjects.Named> seen = new HashSet<>();
      for (ConsumerRecord record : records) {
        ByteBuffer content = subjects.ofKeys() ? record.key() : record.value();
        if (content != null) {
          SchemaPrefix.of(subjects.ofKeys(), record.headers(), content.duplicate().clear())
              .filter(prefix -> seen.add(new Subjects.Named(record.topic(), prefix)))
              .ifPresent(prefix -> fetches.add(schemas.fetch(subjects.of(record.topic()), prefix)));
        }
      }
    }
    return Future.all(fetches);
  }

  /** Blocks the fetcher's thread. */
  private String get(String path) throws InterruptedException {
    CompletableFuture<String> answer =
        ask(path, id -> new ReadRegistry(id, path)).toCompletionStage().toCompletableFuture();
    try {
      return answer.get();
    } catch (ExecutionException e) {
      throw ClientExceptions.of(Objects.requireNonNullElse(e.getCause(), e));
    }
  }

  private Future<String> ask(String path, LongFunction<SpecificRecord> message) {
    return connection.closed().isComplete()
        ? Future.failedFuture(ClientExceptions.closed("schema registry"))
        : requests.ask(message, true, RegistryReply.class, reply -> body(path, reply));
  }

  private static String body(String path, RegistryReply reply) {
    try {
      return RegistryHttp.body(path, reply.getStatus(), reply.getBody());
    } catch (IOException e) {
      throw new StreamException(ErrorCode.COORDINATOR_NOT_AVAILABLE, ClientExceptions.reason(e), e);
    }
  }
}
