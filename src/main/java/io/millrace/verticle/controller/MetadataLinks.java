package io.millrace.verticle.controller;

import io.millrace.bus.BusLimits;
import io.millrace.bus.LoopBus;
import io.millrace.bus.Sender;
import io.millrace.bus.TypedBus;
import io.millrace.bus.client.MetadataFetchClient;
import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.MetadataFetchReply;
import io.millrace.bus.request.MetadataFetchRequest;
import io.millrace.bus.request.RaftEnvelope;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.metadata.MemberId;
import io.millrace.metadata.raft.MetadataFetchWire;
import io.millrace.metadata.raft.MetadataSource;
import io.millrace.metadata.raft.RaftTransport;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metadata log's connections to other nodes over the bus: Raft messages to other members,
 * fetches of committed entries from them, and replies to such fetches. There is one per node:
 *
 * <pre>{@code
 * MetadataLinks links = new MetadataLinks(vertx, bus, limits, time, self, fetchCandidates); // on a context
 * ClusterMetadataLog log =
 *     ClusterMetadataLog.open(config, files, links.transport(), links.source(), owner, worker);
 * links.serve(log.source());
 * log.subscribe(driver);
 * ...
 * log.close(), and when that is done
 * links.close();
 * }</pre>
 *
 * <p>The node must have its id before this is opened (the bus's own key), since other nodes send
 * their replies to it.
 *
 * <p>Threading: opened on the context that it belongs to, the rest on any thread.
 */
public final class MetadataLinks {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataLinks.class);
  private static final long FETCH_TIMEOUT_NANOS = 2_000_000_000L;
  private static final int MAX_SERVING = 64;

  private final Context context;
  private final TypedBus bus;
  private final TimeSource time;
  private final MemberId self;
  private final Supplier<Collection<NodeId>> fetchCandidates;
  private final LoopBus loop;
  private final MetadataFetchClient client;
  private final List<TypedBus.Registration> registrations;
  private final Map<NodeId, Sender<RaftEnvelope>> senders = new ConcurrentHashMap<>();
  private final MetadataSourceSelector sourceSelector = new MetadataSourceSelector();
  private volatile @Nullable Consumer<ByteBuffer> receiver;
  private volatile @Nullable MetadataSource own;
  private final Map<Long, Long> servingSinceNanos = new LinkedHashMap<>();
  private long servedFetches;

  /**
   * Opens the connections on the calling context.
   *
   * @param self this node's member id: its node id and the id of its data directory
   * @param fetchCandidates returns the nodes to fetch from while this one is not a member, in order
   *     of preference: the voters of the newest image, then its other brokers; before the first
   *     image the nodes found by discovery. This node is skipped if it is among them. Called on
   *     this context
   */
  public MetadataLinks(
      Vertx vertx,
      TypedBus bus,
      BusLimits limits,
      TimeSource time,
      MemberId self,
      Supplier<Collection<NodeId>> fetchCandidates) {
    this.context = vertx.getOrCreateContext();
    this.bus = bus;
    this.time = time;
    this.self = self;
    this.fetchCandidates = fetchCandidates;
    this.loop = LoopBus.open(vertx, bus, time, limits);
    this.client = new MetadataFetchClient(loop);
    this.registrations =
        List.of(
            bus.consume(Addresses.raft(self.nodeId()), this::receive),
            bus.consume(Addresses.metadataFetch(self.nodeId()), this::onFetch));
  }

  /** The transport of Raft messages to other members. */
  public RaftTransport transport() {
    return new RaftTransport() {
      @Override
      public void send(String memberKey, ByteBuffer message) {
        MemberId.parse(memberKey).ifPresent(to -> toMember(to, message));
      }

      @Override
      public void onReceive(Consumer<ByteBuffer> handler) {
        receiver = handler;
      }
    };
  }

  /**
   * Sends a message; it is dropped if the node is unreachable or its connection full, since Raft
   * sends again.
   */
  private void toMember(MemberId to, ByteBuffer message) {
    Sender<RaftEnvelope> sender =
        senders.computeIfAbsent(to.nodeId(), node -> bus.sender(Addresses.raft(node)));
    if (!sender.send(new RaftEnvelope(to.key(), message))) {
      senders.remove(to.nodeId(), sender);
    }
  }

  private void receive(RaftEnvelope envelope) {
    Consumer<ByteBuffer> handler = receiver;
    if (handler != null && envelope.toMember().equals(self.key())) {
      handler.accept(envelope.bytes());
    }
  }

  /**
   * A source that fetches from one of the other nodes, and changes to another one when it does not
   * answer. Its stages complete on this context, and fail if there was no reply.
   */
  public MetadataSource source() {
    return request -> {
      CompletableFuture<MetadataSource.Fetched> fetched = new CompletableFuture<>();
      context.runOnContext(now -> fetchFromOther(request, fetched));
      return fetched;
    };
  }

  private void fetchFromOther(
      MetadataSource.Request request, CompletableFuture<MetadataSource.Fetched> fetched) {
    long now = time.monotonicNanos();
    List<NodeId> others =
        fetchCandidates.get().stream().filter(node -> !node.equals(self.nodeId())).toList();
    Optional<NodeId> chosen = sourceSelector.next(others, now);
    if (chosen.isEmpty()) {
      fetched.completeExceptionally(
          new StreamException(
              ErrorCode.LEADER_NOT_AVAILABLE, "no other node with the metadata log is known"));
      return;
    }
    NodeId node = chosen.get();
    client
        .fetch(node, ByteBuffer.wrap(MetadataFetchWire.encode(request)), now + FETCH_TIMEOUT_NANOS)
        .map(MetadataLinks::read)
        .onSuccess(
            answer -> {
              sourceSelector.answered(node, hasNews(answer), time.monotonicNanos());
              fetched.complete(answer);
            })
        .onFailure(
            error -> {
              LOG.debug(
                  "cannot fetch the metadata log: nodeId={} cause={}", node, error.getMessage());
              sourceSelector.failed(node, time.monotonicNanos());
              fetched.completeExceptionally(error);
            });
  }

  private static MetadataSource.Fetched read(ByteBuffer answer) {
    try {
      return MetadataFetchWire.decodeFetched(answer);
    } catch (IOException e) {
      throw new StreamException(ErrorCode.INVALID_REQUEST, String.valueOf(e.getMessage()), e);
    }
  }

  private static boolean hasNews(MetadataSource.Fetched answer) {
    return !(answer instanceof MetadataSource.Entries entries) || !entries.proposals().isEmpty();
  }

  /**
   * Sets the source for fetches of other nodes; before this they are refused with
   * LEADER_NOT_AVAILABLE.
   */
  public void serve(MetadataSource newOwn) {
    own = newOwn;
  }

  private void onFetch(MetadataFetchRequest fetch) {
    MetadataSource source = own;
    if (source == null) {
      reply(fetch, ErrorCode.LEADER_NOT_AVAILABLE, new byte[0]);
      return;
    }
    if (!hasCapacity()) {
      reply(fetch, ErrorCode.THROTTLED, new byte[0]);
      return;
    }
    MetadataSource.Request request;
    try {
      request = MetadataFetchWire.decodeRequest(fetch.bytes());
    } catch (IOException e) {
      LOG.warn("invalid metadata fetch from another node: {}", e.getMessage());
      reply(fetch, ErrorCode.INVALID_REQUEST, new byte[0]);
      return;
    }
    long number = servedFetches++;
    servingSinceNanos.put(number, time.monotonicNanos());
    source
        .fetch(request)
        .whenComplete(
            (fetched, error) ->
                context.runOnContext(
                    now -> {
                      servingSinceNanos.remove(number);
                      reply(fetch, fetched, error);
                    }));
  }

  /**
   * Whether another fetch can be served. Fetches that take too long no longer count, since their
   * sender has stopped waiting and a closed log never answers.
   */
  private boolean hasCapacity() {
    long now = time.monotonicNanos();
    servingSinceNanos.values().removeIf(since -> now - since > FETCH_TIMEOUT_NANOS);
    return servingSinceNanos.size() < MAX_SERVING;
  }

  private void reply(
      MetadataFetchRequest fetch,
      MetadataSource.@Nullable Fetched fetched,
      @Nullable Throwable error) {
    if (fetched != null) {
      reply(fetch, ErrorCode.NONE, MetadataFetchWire.encode(fetched));
    } else {
      reply(
          fetch,
          error instanceof StreamException known ? known.code() : ErrorCode.LEADER_NOT_AVAILABLE,
          new byte[0]);
    }
  }

  /** Sends a reply; if it is lost, the other node fetches again. */
  private void reply(MetadataFetchRequest fetch, ErrorCode error, byte[] bytes) {
    bus.sender(fetch.replyTo())
        .send(
            new ReplyBatch(
                List.of(
                    new MetadataFetchReply(fetch.correlationId(), error, ByteBuffer.wrap(bytes)))));
  }

  /** Closes the connections; pending fetches fail. */
  public Future<Void> close() {
    Promise<Void> closed = Promise.promise();
    context.runOnContext(
        now -> {
          registrations.forEach(TypedBus.Registration::close);
          receiver = null;
          own = null;
          loop.close();
          closed.complete();
        });
    return closed.future();
  }
}
