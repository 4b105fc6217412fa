package io.millrace.client;

import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.message.Identified;
import io.millrace.protocol.stream.message.Welcome;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The search for another node while a ping is overdue. It begins halfway between the ping and its
 * timeout. If the silent node answers a new connection first, it is only busy, and the client
 * stays.
 *
 * <p>Threading: the loop.
 */
final class SilenceSearch {
  /**
   * The least time between two searches. A large message on a slow link also looks like silence,
   * and gets the whole timeout at its second attempt.
   */
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final EventLoop loop;
  private final NodeSearch search;
  private final long overdueMs;
  private long dueNanos;

  SilenceSearch(SettingValues settings, EventLoop loop, NodeSearch search) {
    this.loop = loop;
    this.search = search;
    long intervalMs = settings.get(ClientSettings.PING_INTERVAL_MS);
    this.overdueMs = (intervalMs + settings.get(ClientSettings.PING_TIMEOUT_MS)) / 2;
    this.dueNanos = loop.nanoTime();
  }

  boolean isDue(long silentMs) {
    return silentMs >= overdueMs && loop.nanoTime() - dueNanos >= 0;
  }

  /** Passes on the probe of another node of the cluster, if one answers during the silence. */
  void start(ChannelState.Up silent, BooleanSupplier isSilent, Consumer<NodeProbe> onFound) {
    dueNanos = loop.nanoTime() + INTERVAL_NANOS;
    Welcome present = silent.welcome();
    search
        .identifyAny(silent.address(), present.getNodeId(), isSilent)
        .onSuccess(
            probe -> {
              Identified found = probe.identity();
              if (found.getClusterId().equals(present.getClusterId())
                  && found.getNodeId() != present.getNodeId()) {
                onFound.accept(probe);
              } else {
                probe.close();
              }
            });
  }
}
