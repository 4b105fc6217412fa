package io.millrace.testing;

import io.millrace.endpoint.Listener;
import io.millrace.log.Disk;
import io.millrace.log.NioDisk;
import io.millrace.model.TimeSource;
import io.millrace.model.config.BrokerSettings;
import io.millrace.server.EmbeddedServers;
import io.millrace.server.Server;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A single node or a cluster, with folders and ports that stay across restarts. Nodes have numbers
 * from 1, and the first three are the seeds. They run in this process; a test that wants processes
 * gives those the {@link #settings}.
 */
public final class TestNodes implements AutoCloseable {
  private static final int SEEDS = 3;
  private static final Duration START_LIMIT = Await.LIMIT.multipliedBy(3);
  private static final List<String> PORTS =
      List.of("tcp.port", "http.port", "kafka.port", "cluster.port", "cluster.bus.port");

  private record Start(Thread thread, CompletableFuture<Server> server) {}

  private final Path folder;
  private final int size;
  private final IntFunction<Map<String, String>> given;
  private final List<Integer> ports;
  private final Map<Integer, Start> starts = new ConcurrentHashMap<>();
  private Function<Path, Disk> disks = NioDisk::at;
  private final AtomicLong aheadMs = new AtomicLong();
  private final TimeSource clock =
      new TimeSource() {
        @Override
        public long wallClockMs() {
          return TimeSource.SYSTEM.wallClockMs() + aheadMs.get();
        }

        @Override
        public long monotonicNanos() {
          return TimeSource.SYSTEM.monotonicNanos();
        }
      };

  /** Chooses the ports, and starts no node. */
  public TestNodes(Path folder, int size, IntFunction<Map<String, String>> settingsOfNode) {
    this.folder = folder;
    this.size = size;
    this.given = settingsOfNode;
    this.ports = FreePorts.next(size * PORTS.size());
  }

  /** Sets the disks of the nodes that start from now on, by their data directories. */
  public void useDisks(Function<Path, Disk> ofDirectory) {
    disks = ofDirectory;
  }

  /** Advances the wall clock of the nodes' coordinators. Sessions and deadlines do not notice. */
  public void advanceClock(Duration time) {
    aheadMs.addAndGet(time.toMillis());
  }

  /** The time on that clock, in milliseconds since 1970. */
  public long clockMs() {
    return clock.wallClockMs();
  }

  /** Starts so many nodes, and waits until all are ready. */
  public static TestNodes start(Path folder, int size, Map<String, String> settings) {
    TestNodes nodes = new TestNodes(folder, size, node -> settings);
    nodes.start(nodes.ids());
    return nodes;
  }

  /**
   * Starts these nodes side by side, since none is ready before it has heard from the others. If
   * one fails, all of them are stopped.
   */
  public void start(List<Integer> nodes) {
    try {
      nodes.forEach(this::begin);
      nodes.forEach(this::awaitReady);
    } catch (AssertionError e) {
      stop(nodes);
      throw e;
    }
  }

  public List<Integer> ids() {
    return IntStream.rangeClosed(1, size).boxed().toList();
  }

  public boolean isCluster() {
    return size > 1;
  }

  public Path data(int node) {
    return folder.resolve("node-" + node);
  }

  public int port(int node, Listener listener) {
    return port(node, listener.port().name());
  }

  private int port(int node, String setting) {
    return ports.subList((node - 1) * PORTS.size(), ports.size()).get(PORTS.indexOf(setting));
  }

  /** The addresses of all nodes, as in {@code bootstrap.servers}. */
  public String addresses(Listener listener) {
    return ids().stream().map(node -> address(node, listener)).collect(Collectors.joining(","));
  }

  public String address(int node, Listener listener) {
    return host(node) + ":" + port(node, listener);
  }

  /** The address of a node, as in {@code cluster.seeds}. */
  public String seed(int node) {
    return host(node) + ":" + port(node, "cluster.port");
  }

  private String host(int node) {
    return given.apply(node).getOrDefault("cluster.host", "127.0.0.1");
  }

  public Http http(int node) {
    return Http.at(port(node, Listener.HTTP));
  }

  /** The settings that were given for a node, with its ports, and its id and seeds in a cluster. */
  public Map<String, String> settings(int node) {
    Map<String, String> settings = SettingPairs.over(given.apply(node));
    PORTS.stream()
        .filter(name -> isCluster() || !name.startsWith("cluster."))
        .forEach(name -> settings.put(name, Integer.toString(port(node, name))));
    if (isCluster()) {
      settings.put("node.id", Integer.toString(node));
      settings.put(
          "cluster.seeds",
          ids().stream().limit(SEEDS).map(this::seed).collect(Collectors.joining(",")));
    }
    return settings;
  }

  /** Begins a start, with these names and values over the node's settings. */
  public void begin(int node, String... more) {
    awaitDiscoveryPort(node);
    Map<String, String> settings = SettingPairs.ofBroker(data(node));
    settings.putAll(SettingPairs.over(settings(node), more));
    CompletableFuture<Server> server = new CompletableFuture<>();
    Runnable open =
        () -> {
          try {
            server.complete(EmbeddedServers.open(BrokerSettings.of(settings), disks, clock));
          } catch (RuntimeException | Error e) {
            server.completeExceptionally(e);
          }
        };
    Thread thread = new Thread(open, "start-" + data(node));
    starts.put(node, new Start(thread, server));
    thread.start();
  }

  /** Discovery closes its port a moment after a stop has returned. */
  private void awaitDiscoveryPort(int node) {
    Await.until(
        () -> {
          new ServerSocket(port(node, "cluster.port"), 1, InetAddress.getLoopbackAddress()).close();
          return node;
        });
  }

  /** Waits at most so long for the node to be ready or to refuse; returns whether it did either. */
  public boolean settles(int node, Duration limit) {
    return starts
        .get(node)
        .server()
        .handle((server, refusal) -> true)
        .completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  /** Waits for the end of a start; returns the message with which the node refused, if it did. */
  public Optional<String> refusal(int node) {
    return failure(node, Await.LIMIT).map(Throwable::getMessage);
  }

  public void awaitReady(int node) {
    Optional<Throwable> failure = failure(node, START_LIMIT);
    if (failure.isPresent()) {
      throw new AssertionError(
          "node " + node + " refuses to start: " + failure.get().getMessage(), failure.get());
    }
  }

  private Optional<Throwable> failure(int node, Duration limit) {
    if (!settles(node, limit)) {
      throw new AssertionError("node " + node + " neither starts nor refuses");
    }
    return starts.get(node).server().handle((server, e) -> Optional.ofNullable(e)).join();
  }

  /** The server of a node that is ready. */
  public Server server(int node) {
    return starts.get(node).server().join();
  }

  /** Stops these nodes side by side, or ends their starts. */
  public void stop(List<Integer> nodes) {
    sideBySide(
        nodes.stream().filter(starts::containsKey).map(starts::remove).toList(), TestNodes::end);
  }

  private static Start end(Start start) {
    start.thread().interrupt();
    start
        .server()
        .handle((server, refusal) -> Optional.ofNullable(server))
        .join()
        .ifPresent(Server::close);
    return start;
  }

  /** Runs a step for each element, each on a thread of its own. */
  public static <E, T> List<T> sideBySide(List<E> elements, Function<E, T> step) {
    List<CompletableFuture<T>> begun =
        elements.stream()
            .map(
                each ->
                    CompletableFuture.supplyAsync(
                        () -> step.apply(each), task -> new Thread(task, "side-by-side").start()))
            .toList();
    return begun.stream().map(CompletableFuture::join).toList();
  }

  @Override
  public void close() {
    stop(ids());
  }
}
