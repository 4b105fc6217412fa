package io.millrace.endpoint.http;

import io.millrace.bus.Ticks;
import io.millrace.bus.client.MetadataClient;
import io.millrace.bus.client.PartitionClient;
import io.millrace.endpoint.FailedHandshakes;
import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.IncomingRequests;
import io.millrace.endpoint.Listener;
import io.millrace.endpoint.ListenerServices;
import io.millrace.endpoint.ListenerVerticle;
import io.millrace.endpoint.RequestMeters;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.SocketMemory;
import io.millrace.endpoint.StreamOpenings;
import io.millrace.endpoint.access.ClientLogins;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.SessionServices;
import io.millrace.endpoint.session.Turns;
import io.millrace.model.TimeSource;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.SecuritySettings.SecurityMode;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.StreamSettings;
import io.netty.buffer.ByteBufAllocator;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.internal.VertxInternal;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP listener on one event loop; deploy one per event loop, they share the port. It accepts
 * connections once started; {@link io.millrace.endpoint.NodeState} decides whether requests are
 * served. When it stops, it closes what its routes have open, then its connections.
 *
 * <p>HTTP/1.1 only, so that there is one set of limits to reason about; responses are not
 * compressed.
 *
 * <p>Threading: its event loop.
 */
public final class HttpEndpoint extends ListenerVerticle {
  /** The period of its ticks while it {@link #isAsleep}. */
  public static final long SLEEP_MS = 1_000;

  private static final long SWEEP_MS = 1_000;
  private static final int[] ERROR_STATUSES = {400, 404, 405, 406, 413, 415, 417, 500};

  private final HttpServices services;
  private final ListenerServices listener;
  private final SettingValues settings;
  private final HttpServerOptions options;
  private final OriginPolicy policy;
  private final TrustedProxies proxies;
  private final List<HttpRoutes> routes = new ArrayList<>();
  private @Nullable HttpServer server;
  private @Nullable HttpConnections connections;
  private @Nullable SessionLoop sessions;
  private @Nullable HttpTicker ticker;
  private final List<Ticks> timers = new ArrayList<>();

  /**
   * Reads the TLS files, so do not call it on an event loop.
   *
   * @throws io.millrace.model.StreamException INVALID_CONFIG or POLICY_VIOLATION if the settings do
   *     not allow to listen
   */
  public HttpEndpoint(HttpServices services) {
    this.services = services;
    this.listener = services.listener();
    this.settings = listener.settings();
    this.options = optionsOf(services.kind(), settings, listener);
    this.proxies = new TrustedProxies(settings);
    this.policy =
        new OriginPolicy(
            AllowedNames.hosts(settings, ListenerSettings.HTTP_ALLOWED_HOSTS),
            settings.get(ListenerSettings.HTTP_DOTLESS_HOSTS_ALLOW),
            AllowedNames.origins(settings, ListenerSettings.HTTP_ALLOWED_ORIGINS));
  }

  private static HttpServerOptions optionsOf(
      Listener kind, SettingValues settings, ListenerServices listener) {
    int maxFrameBytes = settings.get(ListenerSettings.SOCKET_REQUEST_MAX_BYTES);
    HttpServerOptions options = configured(kind, settings, listener, new HttpServerOptions());
    return options
        .setIdleTimeoutUnit(TimeUnit.MILLISECONDS)
        .setIdleTimeout(
            (int)
                Math.min(settings.get(ListenerSettings.CONNECTIONS_MAX_IDLE_MS), Integer.MAX_VALUE))
        .setMaxHeaderSize(settings.get(ListenerSettings.HTTP_MAX_HEADER_BYTES))
        .setMaxInitialLineLength(settings.get(ListenerSettings.HTTP_MAX_LINE_BYTES))
        .setUseSemicolonAsQueryParamDelimiter(false)
        .setUseAlpn(false)
        .setHttp2ClearTextEnabled(false)
        .setMaxWebSocketFrameSize(maxFrameBytes)
        .setMaxWebSocketMessageSize(maxFrameBytes)
        .setPerMessageWebSocketCompressionSupported(false)
        .setPerFrameWebSocketCompressionSupported(false);
  }

  @Override
  public Future<?> start() {
    HttpConnections book = new HttpConnections(listener, proxies);
    connections = book;
    timers.add(Ticks.every(vertx, SWEEP_MS, book::sweep));
    SessionLoop loop =
        services.sessions().apply(new RequestMeters(listener.metrics(), Listener.HTTP));
    sessions = loop;
    IncomingRequests incomingRequests =
        new IncomingRequests(listener.memory().incoming(), settings, listener.time());
    HttpTicker ticks =
        new HttpTicker(
            vertx,
            TimeSource.SYSTEM,
            () -> book.isEmpty() && loop.openSessions() == 0 && loop.timers().isIdle(),
            () -> {
              incomingRequests.tick();
              routes.forEach(HttpRoutes::tick);
              loop.tick();
            });
    ticker = ticks;
    loop.timers().onSet(ticks::wake);
    RequestBodies bodies =
        new RequestBodies(
            listener.memory().incoming(), incomingRequests, book, ByteBufAllocator.DEFAULT);
    makeRoutes(loop.services(), loop, bodies);
    Router router = router(loop, bodies);
    options.setWebSocketSubProtocols(
        routes.stream().flatMap(route -> route.webSocketSubProtocols().stream()).toList());
    HttpServer http = vertx.createHttpServer(options);
    server = http;
    listensOn(http::actualPort, http::updateSSLOptions);
    return http.connectionHandler(
            connection -> {
              ticks.beforeConnection();
              book.add(connection);
            })
        .exceptionHandler(new FailedHandshakes(services.kind(), listener.time())::onFailed)
        .invalidRequestHandler(HttpErrors::respondInvalid)
        .requestHandler(
            request -> {
              if (book.onRequest(request)) {
                admit(request, book, loop, router);
              }
            })
        .listen(address(services.kind(), settings));
  }

  /** Whether it has had neither a connection nor a deadline for some seconds. */
  public boolean isAsleep() {
    return ticker == null || ticker.isAsleep();
  }

  /**
   * Routes a request at once, unless it opens a stream. Those wait for their turn, while the node
   * has memory for that.
   */
  private void admit(
      HttpServerRequest request, HttpConnections book, SessionLoop loop, Router router) {
    SocketMemory memory = listener.limits().memory();
    boolean isFull = !memory.hasRoomFor(SocketMemory.Use.PAGE);
    // The refusal of an event stream needs the router's headers for other origins.
    if (!StreamOpenings.opensStream(request)
        || (isFull && !StreamOpenings.wantsWebSocket(request))) {
      router.handle(request);
      return;
    }
    Turns queue =
        request.uri().contains("/v1/topics/") ? loop.queues().arrivals : loop.queues().upgrades;
    if (isFull && queue.waiting() > 0) {
      // An upgrade only to name the cause would cost as much as serving the client.
      HttpErrors.refuse(request, memory.refusal());
      request.connection().close();
      return;
    }
    int sizeBytes = StreamOpenings.heapBytes(request);
    memory.add(sizeBytes);
    request.pause();
    book.setQueued(request.connection(), true);
    queue.hold(
        turn -> {
          memory.add(-sizeBytes);
          if (request.response().closed()) {
            turn.complete();
          } else {
            book.setQueued(request.connection(), false);
            // The request's end, at which Vert.x upgrades it, arrives in a later task. A route
            // can pause it again.
            request.end().onComplete(ended -> turn.complete());
            router.handle(request.resume());
          }
        });
  }

  private void makeRoutes(SessionServices shared, SessionLoop loop, RequestBodies bodies) {
    PartitionClient partitions = shared.clients().partitions();
    MetadataClient metadata = shared.clients().metadata();
    TopicListing listing = new TopicListing(shared.clients().reports(), loop.settings());
    TopicDescriptions descriptions =
        new TopicDescriptions(
            partitions,
            listing,
            shared.blockingTransactions(),
            () -> metadata.image().version(),
            listener.time(),
            loop.settings());
    routes.addAll(services.routes().apply(loop, bodies));
    if (services.kind() != Listener.HTTP) {
      return;
    }
    routes.add(new HealthRoutes(vertx, services.state(), shared, services.scrape()));
    routes.add(new ClusterRoutes(shared, loop.admin(), services.state()));
    RecordDeletions deletions = new RecordDeletions(partitions, listener.time(), loop.settings());
    routes.add(new TopicRoutes(loop.admin(), descriptions, listing, loop.settings(), bodies));
    routes.add(new GroupRoutes(loop.admin(), bodies));
    routes.add(new QueueAdminRoutes(loop.admin(), bodies));
    routes.add(new TransactionRoutes(loop.admin(), bodies));
    routes.add(new DiagnosisRoutes(loop.admin()));
    routes.add(new SettingsRoutes(loop.admin(), loop.settings(), bodies));
    routes.add(new TrashRoutes(loop.admin()));
    routes.add(new ErasureRoutes(loop, bodies));
    routes.add(new LinkRoutes(loop.admin(), bodies));
    routes.add(new RestoreRoutes(loop.admin(), bodies));
    routes.add(
        new RecordRoutes(
            new RecordReads(
                partitions,
                metadata,
                loop,
                listener.time(),
                listener.memory().outgoing(),
                settings.get(StreamSettings.STREAM_FETCH_MAX_BYTES)),
            new RecordSearches(loop, listener.memory().outgoing(), services.searches()),
            new RecordWrites(loop),
            deletions,
            bodies,
            BodyLimit.of(settings, ListenerSettings.SOCKET_REQUEST_MAX_BYTES)));
    routes.add(new EventRoutes(loop, bodies, listener.logins(), settings));
    routes.add(new KeyRoutes(loop, listener.memory().outgoing()));
    routes.add(new OutputRoutes(loop, bodies));
    routes.add(new WorkerRoutes(loop, bodies, listener.memory().outgoing()));
    routes.add(new ConnectionRoutes(loop.admin(), listener.logins()));
    routes.add(new TicketRoutes(listener.logins(), bodies));
    routes.add(new ConsoleRoutes(settings.get(ListenerSettings.CONSOLE_TRACE_URL)));
    routes.add(new ManualRoutes(services.manual()));
  }

  private Router router(SessionLoop loop, RequestBodies bodies) {
    Router router = Router.router(vertx);
    routes.forEach(contributed -> contributed.prepare(router));
    router
        .route()
        .handler(
            new RequestFilter(
                policy,
                proxies,
                listener.logins().journal().refusals(),
                services.state(),
                listener.memory().outgoing()));
    router
        .route()
        .handler(
            new HttpAuthentication(
                listener.logins(),
                settings.get(SecuritySettings.SECURITY_MODE) == SecurityMode.ENFORCE));
    router.route().handler(this::markKnown);
    router.route("/health/*").handler(this::afterClusterLoop);
    router.route().failureHandler(HttpErrors::respond);
    Resources resources = new Resources(router, loop.access(), new IgnoredInputs(bodies));
    routes.forEach(contributed -> contributed.mount(resources));
    for (int status : ERROR_STATUSES) {
      router.errorHandler(status, HttpErrors::respond);
    }
    return router;
  }

  /**
   * Lets a health check pass one of the loops that run the shards and the bus. In a cluster this
   * listener has loops of its own, and would otherwise call a node healthy whose other loops are
   * stuck.
   */
  private void afterClusterLoop(RoutingContext check) {
    ((VertxInternal) vertx)
        .nettyEventLoopGroup()
        .execute(() -> context.runOnContext(now -> check.next()));
  }

  /** Clients of a WebSocket may log in after the upgrade, for which they have little time. */
  private void markKnown(RoutingContext context) {
    HttpServerRequest request = context.request();
    boolean loggedIn = !ClientLogins.identity(context).isAnonymous();
    if (connections != null && (loggedIn || request.headers().contains(HttpHeaders.UPGRADE))) {
      connections.setKnown(request.connection(), loggedIn);
    }
    context.next();
  }

  @Override
  public Future<?> stop() {
    Future<?> closed = Future.join(routes.stream().map(HttpRoutes::close).toList());
    return answerAll()
        .eventually(() -> closed)
        .eventually(() -> server == null ? Future.succeededFuture() : server.close())
        .eventually(this::release);
  }

  /**
   * Sends goaway to all clients and waits until their pending requests are answered or the time is
   * up.
   */
  private Future<Void> answerAll() {
    SessionLoop loop = sessions;
    HttpConnections book = connections;
    if (loop == null || book == null) {
      return Future.succeededFuture();
    }
    loop.goaway("the server stops");
    long endNanos =
        listener.time().monotonicNanos()
            + TimeUnit.MILLISECONDS.toNanos(settings.get(ServerSettings.SHUTDOWN_TIMEOUT_MS));
    Promise<Void> ended = Promise.promise();
    Runnable look =
        () -> {
          boolean done = loop.openSessions() == 0 && book.isAllAnswered();
          if (done || listener.time().monotonicNanos() - endNanos >= 0) {
            ended.tryComplete();
          }
        };
    timers.add(Ticks.every(vertx, SessionLoop.TICK_MS, look));
    look.run();
    return ended.future();
  }

  private Future<Void> release() {
    timers.forEach(Ticks::cancel);
    if (ticker != null) {
      ticker.stop();
    }
    if (sessions != null) {
      sessions.close();
    }
    if (connections != null) {
      connections.close();
    }
    return Future.succeededFuture();
  }
}
