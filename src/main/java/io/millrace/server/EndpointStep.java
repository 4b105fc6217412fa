package io.millrace.server;

import io.millrace.cluster.HostPort;
import io.millrace.endpoint.BindPolicy;
import io.millrace.endpoint.CertificateReload;
import io.millrace.endpoint.Listener;
import io.millrace.endpoint.ListenerVerticle;
import io.millrace.endpoint.http.HttpEndpoint;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.KafkaListener;
import io.millrace.model.config.KafkaListeners;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.vertx.core.Future;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Proxy;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The start step of one listener. On each address of this machine that the host name resolves to,
 * it deploys as many instances of the listener's verticle as there are event loops, which share the
 * port. A client that is told {@code localhost} tries {@code ::1} before {@code 127.0.0.1} or after
 * it, so it is served on both. With port 0 the first instance finds a free port; with port -1
 * nothing listens.
 */
final class EndpointStep<E extends ListenerVerticle> implements StartStep {
  private static final Logger LOG = LoggerFactory.getLogger(EndpointStep.class);
  private static final int NO_LISTENER = -1;
  private static final long STOP_MS = 10_000;
  private static final long NO_TIMER = -1;
  private static final int PREPARE_MS = 2_000;

  /** A port that is free on one address may be in use on the next one. */
  private static final int FREE_PORT_ATTEMPTS = 20;

  private final Listener listener;
  private final String kafkaName;
  private final int index;
  private final VertxStep loops;
  private final SettingValues settings;
  private final Supplier<E> factory;
  private final List<String> deployments = new ArrayList<>();
  private final List<Future<Void>> stops = new ArrayList<>();
  private long certificateTimer = NO_TIMER;
  private volatile int boundPort = NO_LISTENER;

  EndpointStep(Listener listener, VertxStep loops, SettingValues settings, Supplier<E> factory) {
    this(listener, "", 0, loops, settings, factory);
  }

  private EndpointStep(
      Listener listener,
      String kafkaName,
      int index,
      VertxStep loops,
      SettingValues settings,
      Supplier<E> factory) {
    this.kafkaName = kafkaName;
    this.index = index;
    this.listener = listener;
    this.loops = loops;
    this.settings = settings;
    this.factory = factory;
  }

  /** A step for each of {@link KafkaListeners#of}, in that order. */
  static <E extends ListenerVerticle> List<EndpointStep<E>> ofKafka(
      VertxStep loops, SettingValues settings, Function<KafkaListener, E> factory) {
    List<EndpointStep<E>> steps = new ArrayList<>();
    for (KafkaListener each : KafkaListeners.of(settings)) {
      steps.add(
          new EndpointStep<>(
              Listener.KAFKA,
              each.name(),
              steps.size(),
              loops,
              each.socketSettings(settings),
              () -> factory.apply(each)));
    }
    return steps;
  }

  /** The first Kafka listener is always {@code kafka}, which scripts read in the ready line. */
  @Override
  public String name() {
    return index == 0 ? listener.title() : listener.title() + ":" + kafkaName;
  }

  @Override
  public void start() throws Exception {
    int port = settings.get(listener.port());
    if (port == NO_LISTENER) {
      return;
    }
    List<String> hosts = hosts(settings.get(listener.host()));
    for (int attempt = 1; ; attempt++) {
      try {
        bind(hosts, port);
        return;
      } catch (IOException e) {
        stop();
        if (!isBindFailure(e)) {
          throw e;
        }
        if (port != 0 || attempt == FREE_PORT_ATTEMPTS) {
          throw inUse(e);
        }
      }
    }
  }

  private void bind(List<String> hosts, int port) throws Exception {
    int known = port;
    List<E> addresses = new ArrayList<>();
    for (String host : hosts) {
      BindPolicy.check(settings, listener.host(), host, listener.tlsEnable());
      E last = null;
      for (int i = 0; i < loops.loops(); i++) {
        last = factory.get();
        last.bindTo(listener.address(host, known, index));
        deploy(last);
      }
      if (last != null) {
        known = last.port();
        addresses.add(last);
      }
    }
    boundPort = known;
    if (settings.get(listener.tlsEnable())) {
      hosts.forEach(this::prepareTls);
      certificateTimer =
          CertificateReload.of(settings, name(), addresses, loops.metrics(), loops.certificates())
              .start(loops.vertx());
    }
  }

  /**
   * Connects to the listener once. Vert.x sets TLS up for the first connection, which stops an
   * event loop for half a second. A crowd would pile up meanwhile.
   */
  private void prepareTls(String host) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      InetAddress address = InetAddress.getByName(host);
      socket.connect(
          new InetSocketAddress(
              address.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : address, boundPort),
          PREPARE_MS);
      socket.setSoTimeout(PREPARE_MS);
      socket.shutdownOutput();
      var _ = socket.getInputStream().read();
    } catch (IOException e) {
      LOG.debug("the first client of {} sets its TLS up", name(), e);
    }
  }

  /**
   * The addresses of this machine that the name resolves to; the name itself if it has a single
   * address or none of this machine's.
   */
  private static List<String> hosts(String name) throws IOException {
    InetAddress[] all = InetAddress.getAllByName(name);
    if (all.length == 1) {
      return List.of(name);
    }
    List<String> mine = new ArrayList<>();
    for (InetAddress address : all) {
      if (NetworkInterface.getByInetAddress(address) != null) {
        mine.add(address.getHostAddress());
      } else {
        LOG.info("{} resolves to {}, which is not an address of this machine", name, address);
      }
    }
    return mine.isEmpty() ? List.of(name) : mine;
  }

  /** The JDK's transport throws a BindException; the native one only names the system call. */
  private static boolean isBindFailure(IOException failure) {
    return failure instanceof BindException
        || String.valueOf(failure.getMessage()).startsWith("bind(");
  }

  private StreamException inUse(IOException cause) {
    return new StreamException(
        ErrorCode.INVALID_CONFIG,
        "cannot listen on %s (%s): stop whatever uses the port, or set %s"
            .formatted(
                new HostPort(settings.get(listener.host()), settings.get(listener.port())),
                cause.getMessage(),
                kafkaName.isEmpty()
                    ? listener.host() + " and " + listener.port()
                    : "another address for " + kafkaName + " in listeners"),
        cause);
  }

  private void deploy(E endpoint) throws Exception {
    deployments.add(
        loops.deploy(
            endpoint instanceof HttpEndpoint ? loops.onHttpLoop(endpoint) : endpoint,
            "listening for " + name()));
  }

  /** The bound port, -1 if the listener is off. */
  int port() {
    return boundPort;
  }

  /** The listener's part of the ready line, for people and scripts: {@code tcp 127.0.0.1:7070}. */
  String listensOn() {
    return name()
        + " "
        + (boundPort == NO_LISTENER
            ? "off"
            : new HostPort(settings.get(listener.host()), boundPort).toString());
  }

  /** Refuses new connections, and lets the others finish their requests. */
  void beginStop() {
    loops.vertx().cancelTimer(certificateTimer);
    deployments.forEach(deployment -> stops.add(loops.vertx().undeploy(deployment)));
    deployments.clear();
  }

  @Override
  public void stop() throws Exception {
    beginStop();
    Future<?> stopped = Future.join(List.copyOf(stops));
    stops.clear();
    Futures.await(
        stopped,
        settings.get(ServerSettings.SHUTDOWN_TIMEOUT_MS) + STOP_MS,
        "closing the connections of " + name());
  }
}
