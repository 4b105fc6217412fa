package split;

import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The numbered records of one writer, from the signal "write" to the signal "stop". A key gets a few records in a row, so that a split
 * finds several of them in flight.
 */
final class Writer {
  private static final int KEYS = 16;
  private static final int IN_A_ROW = 3;
  private static final int PAUSE_MS = 50;

  private final Folder folder;
  private final String name;
  private final int[] numbers = new int[KEYS];
  private int count;

  record Entry(String key, int number, long sentMs) {
    String value() {
      return number + " " + sentMs;
    }
  }

  Writer(Folder folder, String name) {
    this.folder = folder;
    this.name = name;
  }

  /** Sends single records, without waiting for earlier ones. */
  void stream(Function<Entry, Future<?>> send) {
    run(1, false, entries -> send.apply(entries.get(0)));
  }

  /** Sends several records at a time, each call after the one before. */
  void inTurns(int size, Function<List<Entry>, Future<?>> send) {
    run(size, true, send);
  }

  private void run(int size, boolean waits, Function<List<Entry>, Future<?>> send) {
    folder.note(name + ".writer");
    folder.await("write").onSuccess(given -> step(size, waits, send, Future.succeededFuture()));
  }

  private void step(int size, boolean waits, Function<List<Entry>, Future<?>> send, Future<?> earlier) {
    if (folder.has("stop")) {
      earlier.onSuccess(all -> folder.note(name + ".stopped"));
      return;
    }
    List<Entry> entries = new ArrayList<>();
    while (entries.size() < size) {
      int key = count++ / IN_A_ROW % KEYS;
      entries.add(new Entry(name + "-" + key, numbers[key]++, System.currentTimeMillis()));
    }
    Future<?> sent = send.apply(entries).map(stored -> noteAcknowledged(entries)).onFailure(Folder::fail);
    Future<?> due = folder.vertx().timer((long) size * PAUSE_MS);
    (waits ? Future.all(due, sent) : due).onSuccess(next -> step(size, waits, send, Future.all(earlier, sent)));
  }

  private List<Entry> noteAcknowledged(List<Entry> entries) {
    entries.forEach(each -> folder.note(name + ".sent", each.key(), each.value(), System.currentTimeMillis(), "acknowledged"));
    return entries;
  }
}
