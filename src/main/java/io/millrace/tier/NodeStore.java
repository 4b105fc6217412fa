package io.millrace.tier;

import io.millrace.model.Metrics;
import io.millrace.model.TimeSource;
import io.millrace.model.config.RemoteSettings;
import io.millrace.model.config.SettingValues;
import java.io.IOException;
import java.io.InputStream;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A node's access to the object store, with limits and metrics. Uploads and downloads have separate
 * limits. The store is opened by the first request, on its thread, so a node without tiered topics
 * never touches it; an opening that fails is repeated by the next request.
 *
 * <p>Threading: thread-safe.
 */
public final class NodeStore implements AutoCloseable {
  /** Whoever still needs a request that failed has repeated it by then. */
  private static final long FAILURE_KEPT_MS = TimeUnit.MINUTES.toMillis(5);

  private final Opener opener;
  private final Metrics metrics;
  private final TimeSource time;
  private final Lane uploads;
  private final Lane downloads;
  private final Map<Operation, Failure> failures = new ConcurrentHashMap<>();
  private @Nullable ObjectStore store;
  private boolean isClosed;

  /** The way to the configured store. */
  @FunctionalInterface
  public interface Opener {
    ObjectStore open() throws IOException;
  }

  /**
   * Failures of one kind of request, without a success between them.
   *
   * @param message the cause of the last
   * @param sinceMs the time of the first, by the wall clock
   * @param lastMs the time of the last
   */
  public record Failure(String message, long sinceMs, long lastMs) {}

  private enum Operation {
    PUT,
    GET,
    LIST,
    DELETE
  }

  enum Result {
    OK,
    MISSING,
    SLOWED,
    FAILED;

    boolean isAnswer() {
      return this == OK || this == MISSING;
    }
  }

  private interface Request<T> {
    T send(ObjectStore store) throws IOException;
  }

  public NodeStore(Opener opener, SettingValues settings, Metrics metrics, TimeSource time) {
    this.opener = opener;
    this.metrics = metrics;
    this.time = time;
    this.uploads = new Lane(settings.get(RemoteSettings.COPY_MAX_BYTES_PER_SECOND));
    this.downloads = new Lane(settings.get(RemoteSettings.FETCH_MAX_BYTES_PER_SECOND));
  }

  /** The store for uploads, catalogs and sweeps. */
  public ObjectStore uploads() {
    return uploads;
  }

  /** The store for readers. */
  public ObjectStore downloads() {
    return downloads;
  }

  /** The longest of the failures that go on; a store may serve reads and refuse writes. */
  public Optional<Failure> failure() {
    return failures.values().stream()
        .filter(failure -> time.wallClockMs() - failure.lastMs() < FAILURE_KEPT_MS)
        .min(Comparator.comparingLong(Failure::sinceMs));
  }

  private synchronized ObjectStore opened() throws IOException {
    if (isClosed) {
      throw new IOException("the node is stopping");
    } else if (store == null) {
      store = opener.open();
    }
    return store;
  }

  private void onFailed(Operation operation, IOException cause) {
    long nowMs = time.wallClockMs();
    failures.merge(
        operation,
        new Failure(String.valueOf(cause.getMessage()), nowMs, nowMs),
        (old, next) ->
            nowMs - old.lastMs() < FAILURE_KEPT_MS
                ? new Failure(next.message(), old.sinceMs(), nowMs)
                : next);
  }

  /** Looks the counter up each time, which is nothing beside a request. */
  private void count(Operation operation, Result result) {
    if (result.isAnswer()) {
      failures.remove(operation);
    }
    metrics
        .counter(
            "millrace.remote.requests",
            "Requests to the object store.",
            "operation",
            tag(operation),
            "result",
            tag(result))
        .add(1);
  }

  private void countBytes(Operation operation, long sizeBytes) {
    metrics
        .counter(
            "millrace.remote.transferred.bytes",
            "Bytes of objects that were uploaded (put) or downloaded (get).",
            "operation",
            tag(operation))
        .add(sizeBytes);
  }

  private static String tag(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  /** Fails the requests that wait and all later ones; may be called again. */
  @Override
  public void close() {
    uploads.gate.close();
    downloads.gate.close();
    synchronized (this) {
      isClosed = true;
      if (store != null) {
        store.close();
        store = null;
      }
    }
  }

  private final class Lane implements ObjectStore {
    private final RequestGate gate;

    Lane(long bytesPerSecond) {
      this.gate = new RequestGate(bytesPerSecond, time);
    }

    @Override
    public void put(String name, Content content) throws IOException {
      upload(
          content,
          store -> {
            store.put(name, content);
            return true;
          });
    }

    @Override
    public boolean putIfAbsent(String name, Content content) throws IOException {
      return upload(content, store -> store.putIfAbsent(name, content));
    }

    private boolean upload(Content content, Request<Boolean> request) throws IOException {
      boolean isCreated = send(Operation.PUT, content.sizeBytes(), request);
      countBytes(Operation.PUT, content.sizeBytes());
      return isCreated;
    }

    @Override
    public InputStream range(String name, long position, long length) throws IOException {
      return download(length, store -> store.range(name, position, length));
    }

    @Override
    public InputStream get(String name) throws IOException {
      return download(0, store -> store.get(name));
    }

    private InputStream download(long knownBytes, Request<InputStream> request) throws IOException {
      return new Download(send(Operation.GET, knownBytes, request), gate, knownBytes);
    }

    @Override
    public Page list(String prefix, String after) throws IOException {
      return send(Operation.LIST, 0, store -> store.list(prefix, after));
    }

    @Override
    public void delete(List<String> names) throws IOException {
      send(
          Operation.DELETE,
          0,
          store -> {
            store.delete(names);
            return true;
          });
    }

    /** A download leaves the gate with its first byte: its reader may need a second request. */
    private <T> T send(Operation operation, long sizeBytes, Request<T> request) throws IOException {
      long ticket = gate.enter(sizeBytes);
      Result result = Result.FAILED;
      try {
        T reply = request.send(opened());
        result = Result.OK;
        return reply;
      } catch (MissingObjectException | DamagedObjectException e) {
        result = Result.MISSING;
        throw e;
      } catch (IOException e) {
        result = e instanceof SlowDownException ? Result.SLOWED : Result.FAILED;
        onFailed(operation, e);
        throw e;
      } finally {
        gate.leave(ticket, result);
        if (operation != Operation.GET || result != Result.OK) {
          count(operation, result);
        }
      }
    }
  }

  /** The body of a reply, whose request is counted when it is closed. */
  private final class Download extends BulkInput {
    private final InputStream body;
    private final RequestGate gate;
    private final long takenBytes;
    private long readBytes;
    private Result result = Result.OK;
    private boolean isCounted;

    Download(InputStream body, RequestGate gate, long takenBytes) {
      this.body = body;
      this.gate = gate;
      this.takenBytes = takenBytes;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      try {
        int count = body.read(target, offset, length);
        readBytes += Math.max(0, count);
        return count;
      } catch (IOException e) {
        result = Result.FAILED;
        onFailed(Operation.GET, e);
        throw e;
      }
    }

    @Override
    public void close() throws IOException {
      if (!isCounted) {
        isCounted = true;
        gate.take(Math.max(0, readBytes - takenBytes));
        count(Operation.GET, result);
        countBytes(Operation.GET, readBytes);
      }
      body.close();
    }
  }
}
