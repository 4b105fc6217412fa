package io.millrace.endpoint.session.cursor;

import io.millrace.model.ErrorCode;
import io.millrace.model.Metrics;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.access.Identity;
import io.millrace.model.access.Principal;
import io.millrace.model.access.Scope;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.StreamSettings;
import io.millrace.model.memory.Budget;
import io.millrace.model.memory.MemoryPlan;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The node's budget for the keys of tables that are filtered by value. A connection and a client
 * each have a share of it. The last quarter is kept for clients that hold little, so that a few
 * large ones cannot lock all others out.
 *
 * <p>Threading: thread-safe; one for all event loops.
 */
public final class TableMemory {
  private static final long SMALL_CLIENT_BYTES = 64 * 1024;

  /** A user, or the holders of all its tickets that have the same limits for a topic. */
  record Client(Principal principal, @Nullable Scope ticket) {
    /** Null for a client that has not logged in, whose connections cannot be told from others. */
    static @Nullable Client of(Identity identity, TopicName topic) {
      return identity.isAnonymous() && identity.scope() == null
          ? null
          : new Client(identity.principal(), identity.scopeFor(topic.value()));
    }
  }

  private final MemoryPlan plan;
  private final long clientLimitBytes;
  private final long connectionLimitBytes;
  private final AtomicLong usedBytes = new AtomicLong();
  private final Map<Client, Long> bytesByClient = new ConcurrentHashMap<>();

  public TableMemory(SettingValues settings) {
    this(settings, MemoryPlan.ofProcess(settings));
  }

  public TableMemory(SettingValues settings, MemoryPlan plan) {
    this.plan = plan;
    plan.register(Budget.TABLES, usedBytes::get);
    long limitBytes = plan.ceilingBytes(Budget.TABLES);
    long ofOne = settings.get(StreamSettings.STREAM_TABLE_CONNECTION_BYTES);
    this.connectionLimitBytes = ofOne > 0 ? ofOne : limitBytes / 8;
    long ofClient = settings.get(StreamSettings.STREAM_TABLE_CLIENT_BYTES);
    this.clientLimitBytes =
        ofClient > 0 ? ofClient : Math.max(limitBytes / 4, connectionLimitBytes);
  }

  /** Registers the gauge of the memory in use. */
  public void measure(Metrics metrics) {
    metrics.gauge(
        "millrace.table.memory.used.bytes",
        "Estimated heap of the keys of tables that are filtered by value.",
        this::usedBytes);
  }

  /**
   * Takes memory for a connection that holds so much already.
   *
   * @throws StreamException LIMIT_EXCEEDED
   */
  void reserve(@Nullable Client client, long sizeBytes, long heldBytes) {
    long ofClient =
        client == null ? heldBytes + sizeBytes : bytesByClient.merge(client, sizeBytes, Long::sum);
    long limitBytes = plan.limitBytes(Budget.TABLES);
    long allowedBytes = ofClient > SMALL_CLIENT_BYTES ? limitBytes - limitBytes / 4 : limitBytes;
    if (usedBytes.addAndGet(sizeBytes) > allowedBytes) {
      release(client, sizeBytes);
      throw full(
          "node",
          allowedBytes,
          limitBytes < plan.ceilingBytes(Budget.TABLES)
              ? "the heap"
              : StreamSettings.STREAM_TABLE_MEMORY_BYTES.name());
    } else if (ofClient > clientLimitBytes) {
      release(client, sizeBytes);
      throw full("client", clientLimitBytes, StreamSettings.STREAM_TABLE_CLIENT_BYTES.name());
    }
  }

  /**
   * @throws StreamException LIMIT_EXCEEDED if a connection's rows, shared or not, are too many
   */
  void requireWithinConnection(long sizeBytes) {
    if (sizeBytes > connectionLimitBytes) {
      throw full(
          "connection", connectionLimitBytes, StreamSettings.STREAM_TABLE_CONNECTION_BYTES.name());
    }
  }

  private static StreamException full(String owner, long limitBytes, String remedy) {
    return new StreamException(
        ErrorCode.LIMIT_EXCEEDED,
        "this %s's tables that are filtered by value need more than %s bytes for their keys; narrow the condition, test only the key, or raise %s"
            .formatted(owner, limitBytes, remedy));
  }

  void release(@Nullable Client client, long sizeBytes) {
    if (client != null) {
      bytesByClient.computeIfPresent(
          client, (same, held) -> held == sizeBytes ? null : held - sizeBytes);
    }
    usedBytes.addAndGet(-sizeBytes);
  }

  public long usedBytes() {
    return usedBytes.get();
  }
}
