package io.millrace.tier;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;

/** An object store in memory, whose requests a test can count, delay and fail. Thread-safe. */
public final class InMemoryStore implements ObjectStore {
  private static final int PAGE_SIZE = 3;

  private final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
  private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
  private volatile Hook before = Hook.NONE;
  private volatile Hook after = Hook.NONE;

  public enum Kind {
    PUT,
    RANGE,
    GET,
    LIST,
    DELETE
  }

  /** A request; the name of a list is its prefix, and a delete is one for each object. */
  public record Request(Kind kind, String name) {}

  /** Code that runs on the thread of each request, and may block or throw. */
  public interface Hook {
    Hook NONE = request -> {};

    void on(Request request) throws IOException;
  }

  private interface Effect<T> {
    T apply() throws IOException;
  }

  /** Runs the hook before each request takes effect: to delay or to fail it. */
  public void before(Hook hook) {
    before = hook;
  }

  /** Runs the hook after each request has taken effect: to lose its reply. */
  public void after(Hook hook) {
    after = hook;
  }

  /** The objects, which a test may look at, damage and remove without a request. */
  public NavigableMap<String, byte[]> objects() {
    return objects;
  }

  /** The requests so far, failed ones too. */
  public List<Request> requests() {
    return List.copyOf(requests);
  }

  public long count(Kind kind) {
    return requests.stream().filter(request -> request.kind() == kind).count();
  }

  private <T> T serve(Kind kind, String name, Effect<T> effect) throws IOException {
    Request request = new Request(kind, name);
    requests.add(request);
    before.on(request);
    T reply = effect.apply();
    after.on(request);
    return reply;
  }

  @Override
  public void put(String name, Content content) throws IOException {
    serve(Kind.PUT, name, () -> objects.put(name, bytesOf(content)));
  }

  @Override
  public boolean putIfAbsent(String name, Content content) throws IOException {
    return serve(Kind.PUT, name, () -> objects.putIfAbsent(name, bytesOf(content)) == null);
  }

  private static byte[] bytesOf(Content content) throws IOException {
    try (InputStream in = new ExactInput(content.open(), content.sizeBytes(), "the content")) {
      return in.readAllBytes();
    }
  }

  @Override
  public InputStream range(String name, long position, long length) throws IOException {
    return serve(Kind.RANGE, name, () -> read(name, position, length));
  }

  @Override
  public InputStream get(String name) throws IOException {
    return serve(Kind.GET, name, () -> read(name, 0, Integer.MAX_VALUE));
  }

  private InputStream read(String name, long position, long length) throws IOException {
    byte[] bytes = objects.get(name);
    if (bytes == null) {
      throw new MissingObjectException(name);
    }
    int from = (int) Math.min(position, bytes.length);
    int to = (int) Math.min(from + length, bytes.length);
    return new ByteArrayInputStream(Arrays.copyOfRange(bytes, from, to));
  }

  @Override
  public Page list(String prefix, String after) throws IOException {
    return serve(
        Kind.LIST,
        prefix,
        () -> {
          List<Entry> names =
              objects.tailMap(after, false).entrySet().stream()
                  .filter(object -> object.getKey().startsWith(prefix))
                  .map(object -> new Entry(object.getKey(), object.getValue().length, false))
                  .limit(PAGE_SIZE + 1)
                  .toList();
          return new Page(names.stream().limit(PAGE_SIZE).toList(), names.size() > PAGE_SIZE);
        });
  }

  @Override
  public void delete(List<String> names) throws IOException {
    for (String name : names) {
      serve(Kind.DELETE, name, () -> objects.remove(name));
    }
  }
}
