package io.millrace.server;

import io.millrace.endpoint.access.AuditTrail;
import io.millrace.model.Metrics;
import io.millrace.model.TimeSource;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.SettingValues;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The audit log: files of JSON lines in the data directory, {@code audit.log} and numbered older
 * ones, which only the owner of the process can read: failed log-ins may have a password in place
 * of a name. Standard output can take their place. Events that do not fit into the queue, or that
 * the disk does not take, are counted, and the next line that is written says how many.
 *
 * <p>Threading: thread-safe; one thread of its own writes.
 */
final class AuditLog implements AuditTrail, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
  private static final long FLUSH_MS = 100;
  private static final long CLOSE_MS = 5_000;

  /** ACLs can be added by the thousand in one request. */
  private static final int MAX_TEXT = 10_000;

  private final Path directory;
  private final int nodeId;
  private final TimeSource time;
  private final RotatingFile file;
  private final boolean usesStandardOutput;
  private final BlockingQueue<JsonObject> queue;
  private final AtomicLong lost = new AtomicLong();
  private final Metrics.Counter lostEvents;
  private final Thread writer = new Thread(this::run, "audit-log");
  private volatile boolean closed;

  private AuditLog(
      Path dataDirectory, int nodeId, SettingValues settings, Metrics metrics, TimeSource time) {
    this.directory = dataDirectory.resolve("audit");
    this.nodeId = nodeId;
    this.time = time;
    this.usesStandardOutput = settings.get(SecuritySettings.AUDIT_STDOUT);
    this.file =
        new RotatingFile(
            directory,
            "audit.log",
            settings.get(SecuritySettings.AUDIT_FILE_BYTES),
            settings.get(SecuritySettings.AUDIT_FILES_MAX));
    this.queue = new ArrayBlockingQueue<>(settings.get(SecuritySettings.AUDIT_QUEUE_EVENTS));
    this.lostEvents = metrics.counter("audit.events.lost", "Events dropped from the audit log.");
  }

  /**
   * Starts the log of a node.
   *
   * @param nodeId for the log's lines
   */
  static AuditLog start(
      Path dataDirectory, int nodeId, SettingValues settings, Metrics metrics, TimeSource time) {
    AuditLog log = new AuditLog(dataDirectory, nodeId, settings, metrics, time);
    log.writer.setDaemon(true);
    log.writer.start();
    return log;
  }

  @Override
  public void add(AuditEvent event) {
    JsonObject line = line(event.kind().name().toLowerCase(Locale.ROOT));
    put(line, "principal", event.principal());
    if (!event.groups().isEmpty()) {
      line.put("groups", new JsonArray(event.groups()));
    }
    put(line, "address", event.address());
    put(line, "request", event.request());
    put(line, "operation", event.operation());
    put(line, "resource", event.resource());
    line.put("result", event.allowed() ? "allowed" : "denied");
    put(line, "reason", event.reason());
    if (!queue.offer(line)) {
      lose(1);
    }
  }

  private JsonObject line(String event) {
    return new JsonObject()
        .put("time", Instant.ofEpochMilli(time.wallClockMs()).toString())
        .put("node", nodeId)
        .put("event", event);
  }

  private static void put(JsonObject line, String name, String text) {
    if (!text.isEmpty()) {
      line.put(name, text.length() > MAX_TEXT ? text.substring(0, MAX_TEXT) + "..." : text);
    }
  }

  private void lose(long events) {
    lost.addAndGet(events);
    lostEvents.add(events);
  }

  private void run() {
    while (!closed || !queue.isEmpty()) {
      JsonObject next = next();
      try {
        if (next != null) {
          writeLost();
          write(next);
        } else {
          file.flush();
        }
      } catch (IOException e) {
        LOG.warn("cannot write the audit log in {}", directory, e);
        lose(next == null ? 0 : 1);
        closeFile();
      }
    }
    closeFile();
  }

  private @Nullable JsonObject next() {
    try {
      return queue.poll(FLUSH_MS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      throw new IllegalStateException("nobody interrupts this thread", e);
    }
  }

  private void write(JsonObject line) throws IOException {
    if (!usesStandardOutput) {
      file.write(line);
      return;
    }
    OutputStream out = ConsoleLogging.standardOutput();
    out.write((line.encode() + "\n").getBytes(StandardCharsets.UTF_8));
    out.flush();
  }

  private void writeLost() throws IOException {
    long missing = lost.get();
    if (missing > 0) {
      write(line("lost").put("events", missing));
      lost.addAndGet(-missing);
    }
  }

  private void closeFile() {
    try {
      file.close();
    } catch (IOException e) {
      LOG.warn("cannot finish the audit log in {}", directory, e);
    }
  }

  /** Writes what is queued; waits some seconds at most. */
  @Override
  public void close() {
    closed = true;
    try {
      writer.join(CLOSE_MS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    long unwritten = queue.size() + lost.get();
    if (unwritten > 0) {
      LOG.warn("the audit log lacks its last events: events={}", unwritten);
    }
  }
}
