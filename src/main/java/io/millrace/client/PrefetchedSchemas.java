package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.schema.format.ParsedSchema;
import io.millrace.schema.format.SchemaPrefix;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The schemas that were fetched ahead of their use, so that a serde never waits. A call for one
 * that is missing fails, and has it fetched for a later call.
 *
 * <p>Threading: any. The fetches run on an executor, one at a time, and their futures complete
 * there.
 */
final class PrefetchedSchemas implements Schemas {
  /** Binary data can seem to name any number of schemas. */
  private static final int MAX_NAMED = 10_000;

  private static final int MAX_SUBJECTS = 10_000;

  /**
   * Serdes read topics that were never named, such as dead letters. After so many unknown schemas
   * in a row, such a topic counts as binary data until a serde reads it.
   */
  private static final int MAX_MISSES = 8;

  /** A serde that keeps missing something asks the registry at most this often. */
  private static final long REFRESH_NANOS = 1_000_000_000;

  private final Schemas registry;
  private final Executor fetcher;
  private final LongSupplier nanoTime;
  private final Map<String, Entry<List<Version>>> subjects = leastRecentlyUsed(MAX_SUBJECTS);
  private final Map<Key, Entry<ParsedSchema>> named = leastRecentlyUsed(MAX_NAMED);

  /** The last round of {@link #refresh}. */
  private Future<?> refreshed = Future.succeededFuture();

  private record Key(String subject, int id, @Nullable UUID guid) {}

  /**
   * @param registry may block
   */
  PrefetchedSchemas(Schemas registry, Executor fetcher, LongSupplier nanoTime) {
    this.registry = registry;
    this.fetcher = fetcher;
    this.nanoTime = nanoTime;
  }

  private static <K, V> Map<K, V> leastRecentlyUsed(int maxEntries) {
    return Collections.synchronizedMap(
        new LinkedHashMap<>(16, 0.75f, true) {
          @Override
          protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
            return size() > maxEntries;
          }
        });
  }

  /** One question to the registry, with its last answer. */
  private final class Entry<V> {
    private final String subject;
    private final Supplier<V> question;

    /** A failure is a refusal, and never an outage. */
    private volatile @Nullable Future<V> answer;

    private volatile boolean isFollowed;

    /** Of a subject: whether a serde or its application has asked for one of its schemas. */
    private volatile boolean isRead;

    /** Of a subject: the unknown schemas that its records have named in a row. */
    private final AtomicInteger misses = new AtomicInteger();

    // Guarded by this.
    private Future<?> fetching = Future.succeededFuture();
    private long begunNanos = nanoTime.getAsLong() - REFRESH_NANOS;

    Entry(String subject, Supplier<V> question) {
      this.subject = subject;
      this.question = question;
    }

    /** Asks on the fetcher's thread, and throws if there is no answer. */
    Future<V> ask() {
      Future<V> answered;
      try {
        answered = Future.succeededFuture(question.get());
      } catch (StreamException e) {
        if (!RegistrySchemas.isUnusable(e)) {
          throw e;
        }
        answered = Future.failedFuture(e);
      }
      answer = answered;
      return answered;
    }

    boolean isBinary() {
      return !isRead && misses.get() >= MAX_MISSES;
    }

    Future<?> fetch() {
      return fetch(this::ask);
    }

    synchronized Future<?> fetch(Supplier<?> asking) {
      if (fetching.isComplete()) {
        begunNanos = nanoTime.getAsLong();
        fetching = run(asking);
      }
      return fetching;
    }

    /** Whether the last answer may be outdated. */
    synchronized boolean isDue() {
      return !fetching.succeeded() || nanoTime.getAsLong() - begunNanos >= REFRESH_NANOS;
    }

    /** The last answer. The question is asked again, since the caller may need a newer one. */
    V get() {
      Future<V> known = answer;
      if (known == null || isDue()) {
        var _ = fetch();
      }
      if (known == null) {
        throw new StreamException(
            ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
            "a schema of %s is not fetched yet; try again, or first wait for the registry's values(topic, ...) or prefetch(record)"
                .formatted(subject));
      } else if (known.failed()) {
        throw ClientExceptions.of(known.cause());
      }
      return known.result();
    }
  }

  /** Runs work that may block, after the fetches that have begun. */
  <T> Future<T> run(Supplier<T> work) {
    Promise<Void> turn = Promise.promise();
    Future<T> done = turn.future().map(begun -> work.get());
    fetcher.execute(turn::complete);
    return done;
  }

  /** Fetches the versions that a subject has from now on. */
  Future<?> fetchVersions(String subject) {
    Entry<List<Version>> entry = entry(subject);
    entry.isFollowed = true;
    entry.isRead = true;
    return run(entry::ask).compose(answer -> answer);
  }

  /**
   * Fetches the subjects of {@link #fetchVersions} again, since a serde cannot wait for a new
   * version when a value needs it. Other fetches pass between two of them. An outage ends the
   * round, and the known versions stay in use.
   */
  synchronized void refresh() {
    if (refreshed.isComplete()) {
      Promise<Void> round = Promise.promise();
      refreshed = round.future();
      refresh(
          List.copyOf(subjects.values()).stream().filter(one -> one.isFollowed).iterator(), round);
    }
  }

  private void refresh(Iterator<Entry<List<Version>>> rest, Promise<Void> round) {
    if (rest.hasNext()) {
      rest.next().fetch().onComplete(fetched -> refresh(rest, round), round::fail);
    } else {
      round.complete();
    }
  }

  /**
   * Fetches the schema that a key or value names, unless it is known or was just refused.
   *
   * @return succeeds also if there is no such schema; fails if the registry does not answer
   */
  Future<?> fetch(String subject, SchemaPrefix prefix) {
    Entry<List<Version>> owner = entry(subject);
    if (owner.isBinary()) {
      return Future.succeededFuture();
    }
    Entry<ParsedSchema> entry = entry(subject, prefix);
    // Kept, since the version may be deleted before its record is handled.
    among(subject, prefix).ifPresent(schema -> entry.answer = Future.succeededFuture(schema));
    Future<?> known = entry.answer;
    return known == null || (known.failed() && entry.isDue())
        ? entry.fetch(() -> askUnlessBinary(owner, entry))
        : Future.succeededFuture();
  }

  /** Checks again in the fetcher's turn, since all records of a chunk are asked for at once. */
  private Future<?> askUnlessBinary(Entry<List<Version>> owner, Entry<ParsedSchema> entry) {
    if (owner.isBinary()) {
      return Future.succeededFuture();
    }
    Future<?> answer = entry.ask();
    owner.misses.updateAndGet(count -> answer.failed() ? count + 1 : 0);
    return answer;
  }

  /** Lets {@link #fetch} look up all schemas that the records of a subject name. */
  void onRead(String subject) {
    entry(subject).isRead = true;
  }

  private Optional<ParsedSchema> among(String subject, SchemaPrefix prefix) {
    Future<List<Version>> known = entry(subject).answer;
    return known == null || known.failed() || prefix.guid() != null
        ? Optional.empty()
        : known.result().stream()
            .filter(one -> one.id() == prefix.id())
            .findFirst()
            .map(Version::schema);
  }

  private Entry<List<Version>> entry(String subject) {
    return subjects.computeIfAbsent(
        subject, first -> new Entry<>(subject, () -> registry.versions(subject)));
  }

  private Entry<ParsedSchema> entry(String subject, SchemaPrefix prefix) {
    return named.computeIfAbsent(
        new Key(subject, prefix.id(), prefix.guid()),
        key -> new Entry<>(subject, () -> askFor(key)));
  }

  /** A new schema in a record means that its subject has changed. */
  private ParsedSchema askFor(Key key) {
    ByteBuffer none = ByteBuffer.allocate(0);
    ParsedSchema schema =
        registry.named(key.subject(), new SchemaPrefix(key.id(), key.guid(), none, none));
    var _ = entry(key.subject()).ask();
    return schema;
  }

  @Override
  public ParsedSchema named(String subject, SchemaPrefix prefix) {
    onRead(subject);
    return among(subject, prefix).orElseGet(() -> entry(subject, prefix).get());
  }

  @Override
  public Version latest(String subject) {
    return versions(subject).stream()
        .findFirst()
        .orElseThrow(
            () ->
                new StreamException(
                    ErrorCode.NOT_FOUND,
                    subject + " has no schema, or this user may not describe the topic"));
  }

  @Override
  public List<Version> versions(String subject) {
    return entry(subject).get();
  }
}
