package io.millrace.endpoint.websocket;

import static io.millrace.endpoint.StreamOpenings.EVENT_STREAM_UTF_8;
import static io.millrace.endpoint.StreamOpenings.heapBytes;
import static io.millrace.endpoint.StreamOpenings.wantsEvents;
import static io.millrace.endpoint.StreamOpenings.wantsWebSocket;
import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.bus.client.KeyClient;
import io.millrace.endpoint.ConnectionMemory;
import io.millrace.endpoint.HttpPeer;
import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.IncomingRequests;
import io.millrace.endpoint.ListenerServices;
import io.millrace.endpoint.OutboundLimit;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.SocketMemory;
import io.millrace.endpoint.UnreadRequests;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.ClientLogins;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.session.OutputSubscription;
import io.millrace.endpoint.session.OutputText;
import io.millrace.endpoint.session.OutputUrl;
import io.millrace.endpoint.session.ReaderVersions;
import io.millrace.endpoint.session.ReceiveActivity;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.UrlOptions;
import io.millrace.endpoint.session.read.StartSpec;
import io.millrace.filter.Query;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.StreamSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.Features;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Subscribe;
import io.millrace.protocol.stream.message.SubscribeOutput;
import io.millrace.protocol.stream.message.UseSchemaVersion;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.timeout.IdleStateHandler;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.ext.web.RoutingContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The routes for streams on the HTTP listener of one event loop:
 *
 * <ul>
 *   <li>{@code /v1/stream} by WebSocket: a whole session;
 *   <li>{@code /v1/topics/{topic}?from=...} by WebSocket: one subscription, with credit of its own;
 *   <li>the same with {@code Accept: text/event-stream}: as server-sent events;
 *   <li>{@code /v1/topics/{topic}/outputs/{key}}: one output, by WebSocket or else as events.
 * </ul>
 *
 * <p>Threading: its event loop.
 */
public final class StreamRoutes implements HttpRoutes {
  private static final String WEBSOCKET_VERSION = "13";
  private static final String VERSION_HEADER = "Sec-WebSocket-Version";
  private static final String PROTOCOL_HEADER = "Sec-WebSocket-Protocol";
  private static final String EXTENSIONS_HEADER = "Sec-WebSocket-Extensions";

  private static final int UPGRADE_REQUIRED = 426;
  private static final int NO_CONTENT = 204;
  private static final Set<String> STARTS_AT_END = Set.of("latest", "last");

  /** The heap of a request's state in the router, which an event stream keeps. */
  private static final int ROUTED_BYTES = 2_000;

  private final Vertx vertx;
  private final SessionLoop sessions;
  private final FlushQueue flushes = new FlushQueue();
  private final TrafficMeters socketMeters;
  private final TrafficMeters eventMeters;
  private final ConnectionMemory memory;
  private final BoundedFrameDecoder.Inputs inputs;
  private final @Nullable MessageDeflater deflater;
  private final long maxOutstandingBytes;

  /**
   * @param sessions this loop's; ticked and closed by their creator
   */
  public StreamRoutes(Vertx vertx, ListenerServices services, SessionLoop sessions) {
    this.vertx = vertx;
    this.sessions = sessions;
    this.memory = services.memory();
    this.inputs =
        new BoundedFrameDecoder.Inputs(
            memory.incoming(),
            new IncomingRequests(memory.incoming(), services.settings(), services.time()),
            new UnreadRequests(services));
    this.deflater =
        services.settings().get(StreamSettings.WEBSOCKET_COMPRESSION_ENABLE)
            ? new MessageDeflater()
            : null;
    this.socketMeters = new TrafficMeters(services.metrics(), "websocket");
    this.eventMeters = new TrafficMeters(services.metrics(), "sse");
    this.maxOutstandingBytes =
        services.settings().get(ListenerSettings.CONNECTION_OUTSTANDING_BYTES);
  }

  @Override
  public List<String> webSocketSubProtocols() {
    return SubProtocols.names();
  }

  @Override
  public Future<Void> close() {
    inputs.unread().close();
    return Future.succeededFuture();
  }

  @Override
  public void tick() {
    inputs.watcher().tick();
  }

  @Override
  public void mount(Resources resources) {
    resources.at("/v1/stream").on(HttpMethod.GET, Needs.PRINCIPAL, this::onStream).end();
    resources
        .at("/v1/topics/:topic")
        .on(HttpMethod.GET, Needs.to(READ, TOPIC), this::onTopic)
        .checkingItself(StreamUrl.PARAMETERS);
    resources
        .at(OutputUrl.ROUTE)
        .on(HttpMethod.GET, Needs.to(READ, TOPIC), this::onOutput)
        .checkingItself(OutputUrl.PARAMETERS);
  }

  private void onStream(RoutingContext context, ClientAccess access) {
    if (!wantsWebSocket(context.request())) {
      requireUpgrade(
          context,
          new StreamException(
              ErrorCode.INVALID_REQUEST,
              "this resource is a WebSocket endpoint; connect with ws:// or wss://"));
      return;
    }
    if (!refuseLogin(context, access) && !refuseAsFull(context, access)) {
      upgrade(context, access, (session, transport) -> {});
    }
  }

  /** Opens a WebSocket whose token was refused, to say so and close it. */
  private boolean refuseLogin(RoutingContext context, ClientAccess access) {
    StreamException refusal = ClientLogins.refusal(context);
    if (refusal != null) {
      upgrade(context, access, (session, transport) -> session.refuse(refusal));
    }
    return refusal != null;
  }

  /**
   * Opens the stream only to end it. A page cannot see the status of a WebSocket's response, and
   * EventSource gives up after any status but 200.
   */
  private boolean refuseAsFull(RoutingContext context, ClientAccess access) {
    if (sessions.services().socketMemory().hasRoomFor(SocketMemory.Use.PAGE)) {
      return false;
    }
    if (wantsWebSocket(context.request())) {
      upgrade(context, access, (session, transport) -> session.streams().refuseAsFull());
    } else {
      context
          .response()
          .putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE)
          .endHandler(ended -> context.request().connection().close());
      sendEvents(context, access).streams().refuseAsFull();
    }
    return true;
  }

  private void onTopic(RoutingContext context, ClientAccess access) {
    HttpServerRequest request = context.request();
    boolean socket = wantsWebSocket(request);
    if (request.method().equals(HttpMethod.HEAD) || (!socket && !wantsEvents(request))) {
      context.next();
      return;
    }
    openByUrl(context, access, () -> subscribeByUrl(context, access, socket));
  }

  private void onOutput(RoutingContext context, ClientAccess access) {
    HttpServerRequest request = context.request();
    if (request.method().equals(HttpMethod.HEAD)) {
      context.next();
    } else if (OutputText.END_ID.equals(request.getHeader("Last-Event-ID"))) {
      // Only this status keeps an EventSource from reconnecting, without an error in the console.
      context
          .response()
          .setStatusCode(NO_CONTENT)
          .putHeader(HttpHeaders.CACHE_CONTROL, "no-store")
          .end();
    } else {
      openByUrl(context, access, () -> followByUrl(context, access));
    }
  }

  private void followByUrl(RoutingContext context, ClientAccess access) {
    SubscribeOutput asked =
        OutputUrl.subscription(
            context.request(), context.pathParam("topic"), context.queryParams());
    var _ = OutputSubscription.check(asked, access);
    if (!wantsWebSocket(context.request())) {
      OutputSubscription.openByUrl(sendEvents(context, access), asked);
    } else if (format(context.request()) == WireFormat.JSON) {
      upgrade(
          context, access, (session, transport) -> OutputSubscription.openByUrl(session, asked));
    } else {
      throw new StreamException(ErrorCode.INVALID_REQUEST, "the URL of an output sends only JSON");
    }
  }

  /** Opens a URL's stream, or tells the client why not in a way that it can see. */
  private void openByUrl(RoutingContext context, ClientAccess access, Runnable open) {
    boolean socket = wantsWebSocket(context.request());
    if ((socket && refuseLogin(context, access)) || refuseAsFull(context, access)) {
      return;
    }
    try {
      open.run();
    } catch (StreamException refusal) {
      if (!socket) {
        throw refusal;
      }
      // A page cannot see the status of a WebSocket's response, and would try again for ever.
      upgrade(
          context,
          access,
          (session, transport) -> session.streams().refuseUrl(StreamUrl.STREAM_ID, refusal));
    }
  }

  /**
   * @throws StreamException before the response begins, if the URL is invalid
   */
  private void subscribeByUrl(RoutingContext context, ClientAccess access, boolean socket) {
    HttpServerRequest request = context.request();
    TopicName name = new TopicName(context.pathParam("topic"));
    ClientAccess reading = access.filteringKeys();
    TopicImage topic = reading.topic(READ, name.value());
    int partitions = topic == null ? 0 : topic.partitions().size();
    List<String> features = StreamUrl.features(request);
    Query query = StreamUrl.query(request);
    int version = ReaderVersions.askedBy(request::getParam);
    UrlOptions options =
        StreamUrl.options(
            request::getParam,
            socket ? format(request) : WireFormat.JSON,
            socket,
            sessions.limits().messageMaxBytes());
    if (!socket && topic == null) {
      reading.require(READ, TOPIC, name.value());
      // Answered with an HTTP status: a browser would reconnect after an error that is sent as an
      // event.
      throw new StreamException(
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no topic '" + name + "'");
    }
    Subscribe subscribe =
        subscribe(context, name, socket ? null : request.getHeader("Last-Event-ID"), partitions);
    if (!socket && query != null) {
      // It refuses the fields that a ticket hides.
      var _ = query.within(access.identity().scopeFor(name.value()));
    }
    if (!socket && topic != null && subscribe.getStart().equals(StartSpec.TABLE)) {
      KeyClient.requireIndex(topic);
    }
    Future<Map<PartitionId, OffsetResult>> ends = ends(topic, subscribe, features);
    openAfter(
        ends.transform(found -> socket ? Future.succeededFuture() : requireVersion(name, version)),
        context,
        access,
        session -> {
          session.streams().setKnownEnds(ends);
          session.streams().useNext(new UseSchemaVersion(StreamUrl.STREAM_ID, null, version));
          session.subscribeByUrl(subscribe, query, features, options);
        });
  }

  /**
   * Finds the ends from which a subscription begins, if it does. That comes before the response, so
   * that a page misses nothing that is written after it has opened.
   */
  private Future<Map<PartitionId, OffsetResult>> ends(
      @Nullable TopicImage topic, Subscribe subscribe, List<String> features) {
    if (topic == null || !STARTS_AT_END.contains(subscribe.getStart())) {
      return Future.succeededFuture(Map.of());
    }
    Isolation isolation =
        features.contains(Features.UNCOMMITTED) ? Isolation.UNCOMMITTED : Isolation.COMMITTED;
    List<Integer> chosen = subscribe.getPartitions();
    return sessions
        .sharedOffsets()
        .requireEnds(
            IntStream.range(0, topic.partitions().size())
                .filter(partition -> chosen.isEmpty() || chosen.contains(partition))
                .mapToObj(topic::partitionId)
                .toList(),
            isolation);
  }

  /** Fails only for a lasting reason, since a browser does not reconnect after an HTTP error. */
  private Future<Void> requireVersion(TopicName topic, int version) {
    return ReaderVersions.resolve(sessions, topic, version)
        .<Void>mapEmpty()
        .recover(
            cause ->
                StreamException.of(cause).retriable()
                    ? Future.succeededFuture()
                    : Future.failedFuture(cause));
  }

  private void openAfter(
      Future<?> lookup,
      RoutingContext context,
      ClientAccess access,
      Consumer<StreamSession> subscribe) {
    HttpServerRequest request = context.request().pause();
    SocketMemory heap = sessions.services().socketMemory();
    int waitingBytes = heapBytes(request);
    heap.add(waitingBytes);
    lookup
        .andThen(done -> heap.add(-waitingBytes))
        .onFailure(refusal -> request.resume())
        .map(
            done -> {
              if (context.response().closed() || sessions.isStopping()) {
                request.connection().close();
                return false;
              }
              if (wantsWebSocket(request)) {
                upgrade(
                    context,
                    access,
                    (session, transport) -> {
                      transport.followPongs(session);
                      subscribe.accept(session);
                    });
              } else {
                subscribe.accept(sendEvents(context, access));
              }
              request.resume();
              return true;
            })
        .onFailure(context::fail);
  }

  /** Answers 426 and names the protocol to upgrade to (RFC 9110, section 15.5.22). */
  private static void requireUpgrade(RoutingContext context, StreamException why) {
    context
        .response()
        .putHeader(HttpHeaders.UPGRADE, "websocket")
        .putHeader(HttpHeaders.CONNECTION, HttpHeaders.UPGRADE);
    context.fail(UPGRADE_REQUIRED, why);
  }

  private static Subscribe subscribe(
      RoutingContext context, TopicName name, @Nullable String lastEventId, int partitions) {
    Map<String, List<String>> parameters = new HashMap<>();
    context
        .queryParams()
        .names()
        .forEach(key -> parameters.put(key, context.queryParams().getAll(key)));
    return StreamUrl.subscribe(name.value(), parameters, lastEventId, partitions);
  }

  /**
   * @param beginning what to do with the session once its socket is open
   */
  private void upgrade(
      RoutingContext context,
      ClientAccess access,
      BiConsumer<StreamSession, WebSocketTransport> beginning) {
    HttpServerRequest request = context.request();
    if (!WEBSOCKET_VERSION.equals(request.getHeader(VERSION_HEADER))) {
      context.response().putHeader(VERSION_HEADER, WEBSOCKET_VERSION);
      requireUpgrade(
          context,
          new StreamException(ErrorCode.UNSUPPORTED_VERSION, "expected version 13 of WebSocket"));
      return;
    }
    WireFormat format = format(request);
    Channel channel = channel(request);
    boolean compresses =
        deflater != null && MessageDeflater.isOffered(request.headers().getAll(EXTENSIONS_HEADER));
    if (compresses) {
      context.response().putHeader(EXTENSIONS_HEADER, MessageDeflater.ACCEPTED);
    }
    request
        .toWebSocket()
        .onSuccess(
            socket -> begin(channel, HttpPeer.of(context), format, compresses, access, beginning))
        // Vert.x has answered with the reason why the handshake failed.
        .onFailure(failure -> request.connection().close());
  }

  private static WireFormat format(HttpServerRequest request) {
    return SubProtocols.choose(request.headers().getAll(PROTOCOL_HEADER));
  }

  private static Channel channel(HttpServerRequest request) {
    return ((ConnectionBase) request.connection()).channelHandlerContext().channel();
  }

  private OutboundLimit outbound(Channel channel) {
    return OutboundLimit.of(channel, memory.outgoing(), maxOutstandingBytes);
  }

  private void begin(
      Channel channel,
      HttpPeer peer,
      WireFormat format,
      boolean compresses,
      ClientAccess access,
      BiConsumer<StreamSession, WebSocketTransport> beginning) {
    if (channel.pipeline().get(IdleStateHandler.class) != null) {
      // From here on the session detects idle peers.
      channel.pipeline().remove(IdleStateHandler.class);
    }
    WebSocketTransport transport =
        new WebSocketTransport(
            takeOver(channel.pipeline()),
            peer.isConfidential(),
            channel.pipeline().context(WebSocket13FrameEncoder.class),
            outbound(channel),
            format,
            flushes,
            socketMeters,
            compresses ? deflater : null);
    StreamSession session = sessions.open(transport, format, access, peer.address());
    transport.begin(session);
    WebSocketInboundHandler inbound =
        new WebSocketInboundHandler(
            (ContextInternal) vertx.getOrCreateContext(),
            transport,
            session,
            socketMeters,
            format == WireFormat.JSON);
    channel.pipeline().addFirst("signs-of-life", new ReceiveActivity(session));
    channel.pipeline().addBefore("handler", "millrace", inbound);
    bound(channel, new BoundedFrameDecoder(transport, session, inbound, inputs));
    beginning.accept(session, transport);
  }

  /**
   * Removes Vert.x from an upgraded connection. Its handlers would keep the HTTP request, with all
   * headers, and two connection objects. Those take half of a socket's heap.
   */
  private static ClosingHandshake takeOver(ChannelPipeline pipeline) {
    // This one drops all frames unless it finds the other behind it.
    pipeline.remove("unsolicitedMessageHandler");
    ClosingHandshake closing = new ClosingHandshake();
    pipeline.replace("handler", "handler", closing);
    return closing;
  }

  /** Replaces the codec's frame decoder by one that counts messages against the node's memory. */
  private static void bound(Channel channel, BoundedFrameDecoder decoder) {
    channel
        .pipeline()
        .replace(
            channel.pipeline().context(WebSocket13FrameDecoder.class).name(),
            "bounded-frames",
            decoder);
  }

  private StreamSession sendEvents(RoutingContext context, ClientAccess access) {
    HttpServerResponse response =
        context
            .response()
            .setChunked(true)
            .putHeader(HttpHeaders.CONTENT_TYPE, EVENT_STREAM_UTF_8)
            .putHeader(HttpHeaders.CACHE_CONTROL, "no-store")
            // Proxies that buffer responses would hold events back.
            .putHeader("X-Accel-Buffering", "no");
    SseTransport transport =
        new SseTransport(
            response,
            channel(context.request()),
            vertx.getOrCreateContext(),
            eventMeters,
            outbound(channel(context.request())),
            heapBytes(context.request()) + ROUTED_BYTES);
    StreamSession session = sessions.open(transport, WireFormat.JSON, access, access.address());
    transport.begin(session);
    return session;
  }
}
