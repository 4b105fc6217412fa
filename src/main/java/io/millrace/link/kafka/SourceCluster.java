package io.millrace.link.kafka;

import io.millrace.bus.MemoryBudget;
import io.millrace.link.Source;
import io.millrace.link.SourceException;
import io.millrace.link.SourceReply;
import io.millrace.link.SourceRequest;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicPartition;
import io.millrace.model.access.Acl;
import io.millrace.model.config.LinkSettings;
import io.millrace.model.config.ReplicationSettings;
import io.millrace.model.config.RequestSizes;
import io.millrace.model.config.SettingValues;
import io.millrace.model.limit.ByteRateLimit;
import io.millrace.model.link.LagCause;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link Source} of one link, and the loop of its thread. It connects only when it is asked.
 *
 * <p>Threading: calls from any thread are queued for the link's.
 */
final class SourceCluster implements Source, Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(SourceCluster.class);
  private static final long POLL_MS = 1_000;
  private static final long TICK_MS = 20;

  private final SettingValues settings;
  private final SourceNetwork network;
  private final SourceMetadata metadata;
  private final SourceFetcher fetcher;
  private final SourceCatalog catalog;
  private final SourceLogs logs;
  private final List<Runnable> inbox = new ArrayList<>();
  private final AtomicInteger heldReplies = new AtomicInteger();
  private boolean isClosed; // Guarded by the inbox.

  /**
   * @param firstUsed the addresses with which the link's file was first used
   * @param node the settings of this node
   */
  SourceCluster(
      String name,
      SettingValues settings,
      List<String> firstUsed,
      SettingValues node,
      MemoryBudget memory,
      TimeSource time) {
    this.settings = settings;
    Path directory = Path.of(node.get(ReplicationSettings.LINK_CONFIG_DIR));
    // A larger batch could not be passed on to the other replicas.
    int maxReplyBytes = (int) Math.min(memory.limitBytes() / 2, RequestSizes.batchBytes(node));
    SourceLogin login = new SourceLogin(settings, directory, firstUsed);
    this.network =
        new SourceNetwork(LinkSettings.CLIENT_ID_PREFIX + name, login::open, maxReplyBytes);
    this.metadata = new SourceMetadata(network, login::addresses);
    long rate = settings.get(LinkSettings.RATE_BYTES_PER_SECOND);
    this.fetcher =
        new SourceFetcher(
            network,
            metadata,
            new BrokerFetches.Limits(
                memory,
                new ByteRateLimit(rate, time.monotonicNanos()),
                rate,
                time,
                this::offer,
                heldReplies));
    this.catalog = new SourceCatalog(network, metadata);
    this.logs = new SourceLogs(network, metadata);
  }

  SettingValues settings() {
    return settings;
  }

  /** Queues a task; false if the link is closed, which has released all that tasks would. */
  private boolean queue(Runnable task) {
    synchronized (inbox) {
      return !isClosed && inbox.add(task);
    }
  }

  /** Queues a task, and wakes the thread for it. */
  private boolean offer(Runnable task) {
    boolean isQueued = queue(task);
    network.wakeup();
    return isQueued;
  }

  /** Ends the thread, which fails all that was asked for. */
  void close() {
    synchronized (inbox) {
      isClosed = true;
    }
    network.wakeup();
  }

  @Override
  public void run() {
    try {
      while (runTasks()) {
        network.poll(fetcher.run() ? TICK_MS : POLL_MS);
      }
    } catch (InterruptedException e) {
      LOG.warn("the thread of a link was interrupted", e);
      Thread.currentThread().interrupt();
    } finally {
      close();
      runTasks();
      network.close(closed());
      fetcher.close(closed());
    }
  }

  /** Returns whether the link is still open. */
  private boolean runTasks() {
    List<Runnable> tasks;
    boolean isOpen;
    synchronized (inbox) {
      tasks = List.copyOf(inbox);
      inbox.clear();
      isOpen = !isClosed;
    }
    tasks.forEach(Runnable::run);
    return isOpen;
  }

  @Override
  public void fetch(SourceRequest request, Listener listener) {
    if (!queue(() -> fetcher.add(request, listener))) {
      listener.onReply(closed().toReply(), () -> {});
    } else if (heldReplies.get() == 0) {
      network.wakeup(); // Otherwise their release does, once for all partitions.
    }
  }

  @Override
  public CompletionStage<Catalog> topics(Predicate<String> wanted) {
    return ask(() -> catalog.topics(wanted));
  }

  @Override
  public CompletionStage<Groups> groups(Predicate<String> groups, Set<String> topics) {
    return ask(
        () ->
            metadata
                .of(List.of())
                .thenCompose(
                    known ->
                        new SourceGroups(network, groups, topics).read(known.brokers().values())));
  }

  @Override
  public CompletionStage<Queues> queues(Predicate<String> queues, Set<String> topics) {
    return ask(
        () ->
            metadata
                .of(topics)
                .thenCompose(known -> new SourceQueues(network, queues, known).read()));
  }

  @Override
  public CompletionStage<Map<TopicPartition, Long>> endOffsets(Set<String> topics) {
    return ask(() -> logs.endOffsets(topics));
  }

  @Override
  public CompletionStage<Map<TopicPartition, Long>> startOffsets(Set<String> topics) {
    return ask(() -> logs.startOffsets(topics));
  }

  @Override
  public CompletionStage<SourceReply.Fetched> read(
      TopicPartition partition, long offset, int maxBytes) {
    return ask(() -> logs.read(partition, offset, maxBytes));
  }

  @Override
  public CompletionStage<List<String>> configuredGroups() {
    return ask(catalog::configuredGroups);
  }

  @Override
  public CompletionStage<List<Acl>> acls() {
    return ask(catalog::acls);
  }

  private <T> CompletionStage<T> ask(Supplier<CompletableFuture<T>> question) {
    CompletableFuture<Boolean> onThread = new CompletableFuture<>();
    CompletableFuture<T> answer =
        onThread
            .thenCompose(begun -> question.get())
            .exceptionallyCompose(
                failure -> CompletableFuture.failedFuture(SourceException.of(failure)));
    if (!offer(() -> onThread.complete(true))) {
      onThread.completeExceptionally(closed());
    }
    return answer;
  }

  private static SourceException closed() {
    return new SourceException(
        LagCause.UNREACHABLE, "the link has changed, or this node is starting or stopping");
  }
}
