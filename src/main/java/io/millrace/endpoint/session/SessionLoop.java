package io.millrace.endpoint.session;

import io.millrace.bus.client.MetadataClient;
import io.millrace.bus.client.NodeClients;
import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.request.OffsetsReply;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.endpoint.RequestMeters;
import io.millrace.endpoint.access.AccessControl;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.AdminServices;
import io.millrace.endpoint.session.LoopScheduler.Priority;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.config.LogSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.memory.WorkMemory;
import io.millrace.protocol.stream.DecodeLimits;
import io.millrace.protocol.stream.MessageCodec;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.record.CommittedSlice;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.avro.specific.SpecificRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All stream sessions of one endpoint on one event loop and what they share: the codec, the scans,
 * and one tick for all deadlines.
 *
 * <p>Threading: made, used and closed on one event loop. Its creator calls {@link #tick} about
 * every {@link #TICK_MS}.
 */
public final class SessionLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SessionLoop.class);
  public static final int TICK_MS = 100;
  private static final long POSTPONE_MS = 5;
  private static final long MAX_SWEEP_MS = 1_000;
  private static final long MAX_REST_MS = 6_000;

  /** A larger scratch buffer is not kept. */
  private static final int KEPT_SCRATCH_BYTES = 1 << 20;

  private final SessionServices services;
  private final NodeSettings settings;
  private final SessionLimits limits;
  private final MessageCodec codec = new MessageCodec(DecodeLimits.DEFAULT);
  private final MessageDispatcher messages;
  private final RequestMeters meters;
  private final LoopTimers timers = new LoopTimers();
  private final Scans scans = new Scans(this);
  private final Set<StreamSession> sessions = new LinkedHashSet<>();

  /** The session of each restore that is not answered yet. */
  private final List<StreamSession> restoring = new ArrayList<>();

  /** The sessions whose streams have yet to follow the newest image. */
  private final Set<StreamSession> outdated = new LinkedHashSet<>();

  private final Rounds<StreamSession> sweeps;
  private final LoopQueues queues;
  private final SharedOffsets sharedOffsets = new SharedOffsets(this);
  final IsolationDetector isolation;
  private final AccessControl access;
  private final AdminServices admin;
  private final MetadataClient.Subscription imageSubscription;
  private final long decompressionBudgetBytes;
  private boolean isStopping;
  private byte[] scratch = {};
  private Object appliedAccess = new Object();

  /**
   * @param handlers makes the handlers of this loop's messages; called once
   */
  public SessionLoop(
      SessionServices services,
      RequestMeters meters,
      Function<SessionLoop, MessageDispatcher> handlers) {
    this.services = services;
    this.meters = meters;
    this.decompressionBudgetBytes =
        Math.max(
            LogSettings.DECOMPRESSION_MAX_BYTES.defaultValue(),
            services.settings().get(LogSettings.DECOMPRESSION_MAX_BYTES));
    this.settings =
        NodeSettings.of(
            services.settings(),
            () -> new NodeId(services.nodeId().getAsInt()),
            services.clients()::image);
    this.limits = SessionLimits.of(services.settings());
    this.queues = new LoopQueues(this);
    // A ping that is a round late must leave time for its answer.
    long spareMs =
        TimeUnit.NANOSECONDS.toMillis(limits.pingTimeoutNanos() - limits.pingIntervalNanos());
    this.sweeps =
        new Rounds<>(this, Priority.LIVE, 0, Math.min(MAX_SWEEP_MS, spareMs / 3), this::sweep);
    this.access =
        new AccessControl(
            services.settings(),
            services.clients().metadata(),
            services.quotas(),
            services.journal(),
            services.tokenNames(),
            services.time());
    this.admin =
        new AdminServices(
            services.clients(),
            new NodeSettings(services.settings(), this::image),
            services.sourceAcls(),
            services.restores(),
            services.subscriptions(),
            services.lease(),
            services.time(),
            services.nodeId(),
            () -> limits().requestTimeoutMs(),
            this::after);
    this.isolation = new IsolationDetector(services.lease());
    this.messages = handlers.apply(this);
    this.imageSubscription = services.clients().metadata().onImage(this::onImage);
  }

  /** Hands a message to its handler, and counts a refusal that never became a {@link Request}. */
  void dispatch(StreamSession session, SpecificRecord message, ByteBuf frame) {
    try {
      messages.dispatch(session, message, frame);
    } catch (RuntimeException e) {
      meters(message).onError(StreamException.of(e).code().name());
      meters(message).onEnd(0);
      throw e;
    }
  }

  /** The meters of this message's type. */
  RequestMeters.OfApi meters(SpecificRecord message) {
    return meters.of(message.getSchema().getName());
  }

  /**
   * Creates a session for a new connection.
   *
   * @param access of the client when it connects
   * @param peer the client's address, numeric
   */
  public StreamSession open(
      SessionTransport transport, WireFormat format, ClientAccess access, String peer) {
    StreamSession session = new StreamSession(this, transport, format, access, peer);
    sessions.add(session);
    sweeps.add(session);
    session.streams().countIdentity();
    return session;
  }

  /**
   * Handles deadlines, pings and retries. Tells the clients if the node has become isolated from
   * its cluster.
   */
  public void tick() {
    long now = nowNanos();
    queues.tick(now);
    timers.tick(now);
    messages.onTick(now);
    if (isolation.isWarningDue()) {
      List.copyOf(sessions).forEach(session -> session.status.warn());
    }
    if (isolation.hasBecomeIsolated(now) && !sessions.isEmpty()) {
      sendAway();
    }
    sweeps.tick();
  }

  /** Visits a session. In a crowd, a quiet reader by URL then rests until a ping may be due. */
  private void sweep(StreamSession session) {
    session.sweep(nowNanos());
    UrlOptions url = session.urlOptions();
    if (url != null
        && url.heartbeatMs() == 0
        && session.streams().isSteady()
        && !isolation.isIsolated()
        && !endsSoon(session)) {
      long nanos = session.liveness.skipSparedIntervals();
      if (nanos > 0) {
        sweeps.rest(session, Math.min(nanos, TimeUnit.MILLISECONDS.toNanos(MAX_REST_MS)));
      }
    }
  }

  private boolean endsSoon(StreamSession session) {
    return session.access.endsBy(time().wallClockMs() + 2 * MAX_REST_MS);
  }

  /** Has the next sweep visit a session. */
  void endRest(StreamSession session) {
    sweeps.rest(session, 0);
  }

  private void sendAway() {
    LOG.warn(
        "this node cannot reach its cluster; telling {} clients to connect to another node",
        sessions.size());
    List.copyOf(sessions).forEach(session -> session.status.onIsolated());
  }

  void sendAway(StreamSession session) {
    String cause = "this node cannot reach its cluster; connect to another node";
    if (restoring.contains(session)) {
      // A restore retries its steps or fails by itself, and no other node knows its result.
      session.goaway(cause);
    } else {
      session.sendAway(cause);
    }
  }

  void onRestoreBegan(StreamSession session) {
    restoring.add(session);
  }

  void onRestoreEnded(StreamSession session) {
    restoring.remove(session);
  }

  /**
   * Tells all clients that the server is stopping, refuses new requests, and closes each connection
   * when its pending requests are answered.
   */
  public void goaway(String cause) {
    isStopping = true;
    for (StreamSession session : List.copyOf(sessions)) {
      session.goaway(cause);
    }
  }

  public boolean isStopping() {
    return isStopping;
  }

  /** The sessions that are more than one HTTP request, the oldest first. */
  Stream<StreamSession> connections() {
    return sessions.stream().filter(session -> session.transport().isLasting());
  }

  /** The number of open sessions. */
  public int openSessions() {
    return sessions.size();
  }

  /** A change of permissions applies at once. Streams follow any other change in their turn. */
  @SuppressWarnings("ReferenceEquality") // Unchanged rights have the same version object.
  private void onImage(ClusterImage image) {
    messages.onImage(image);
    boolean isUrgent = AccessControl.versionIn(image) != appliedAccess;
    appliedAccess = AccessControl.versionIn(image);
    for (StreamSession session : List.copyOf(sessions)) {
      session.onImage();
      if (!session.isClosed() && endsSoon(session)) {
        endRest(session);
      }
      if (isUrgent) {
        session.streams().onImage();
      }
    }
    if (!isUrgent) {
      boolean isScheduled = !outdated.isEmpty();
      if (outdated.addAll(sessions) && !isScheduled) {
        repeat(Priority.LIVE, this::updateNext);
      }
    }
  }

  private boolean updateNext() {
    if (!outdated.isEmpty()) {
      StreamSession next = outdated.iterator().next();
      outdated.remove(next);
      next.streams().onImage();
    }
    return !outdated.isEmpty();
  }

  void remove(StreamSession session) {
    sessions.remove(session);
    sweeps.remove(session);
  }

  /** Runs a task within the loop's time budget, which below overload is at once. */
  public void schedule(Priority priority, Runnable task) {
    scheduler().run(priority, () -> tasks().now(task));
  }

  /**
   * Repeats a short step within that budget until it returns false. A step that throws does not end
   * it.
   */
  public void repeat(Priority priority, BooleanSupplier step) {
    schedule(
        priority,
        () -> {
          boolean hasMore = true;
          try {
            do {
              hasMore = step.getAsBoolean();
            } while (hasMore && scheduler().hasTime());
          } finally {
            if (hasMore) {
              repeat(priority, step);
            }
          }
        });
  }

  public LoopScheduler scheduler() {
    return services.scheduler();
  }

  public LoopQueues queues() {
    return queues;
  }

  public SharedOffsets sharedOffsets() {
    return sharedOffsets;
  }

  public SessionServices services() {
    return services;
  }

  /** The settings in force. */
  public NodeSettings settings() {
    return settings;
  }

  public SessionLimits limits() {
    return limits;
  }

  WorkMemory memory() {
    return services.workMemory();
  }

  public MessageCodec codec() {
    return codec;
  }

  /** See {@link MessageDispatcher#reserveForWrites}. */
  public Runnable reserveForWrites(long sizeBytes) {
    return messages.reserveForWrites(sizeBytes);
  }

  MessageDispatcher messages() {
    return messages;
  }

  public LoopTimers timers() {
    return timers;
  }

  /** Runs the action at the first tick after this many milliseconds. */
  public LoopTimers.Timer after(long delayMs, Runnable action) {
    return timers.at(inMs(delayMs), action);
  }

  /** Completes the promise once there is room; it looks more often than the loop ticks. */
  void awaitRoom(BooleanSupplier hasRoom, Promise<Void> room) {
    services
        .later()
        .apply(POSTPONE_MS)
        .onComplete(
            due -> {
              if (hasRoom.getAsBoolean()) {
                room.complete();
              } else {
                awaitRoom(hasRoom, room);
              }
            });
  }

  public Scans scans() {
    return scans;
  }

  public LoopTasks tasks() {
    return services.tasks();
  }

  public NodeClients clients() {
    return services.clients();
  }

  public PartitionClient partitions() {
    return services.clients().partitions();
  }

  /** Access control for the clients of this loop. */
  public AccessControl access() {
    return access;
  }

  /** The dependencies of admin operations on this loop. */
  public AdminServices admin() {
    return admin;
  }

  /** The schemas of records. */
  public RecordSchemas schemas() {
    return services.schemas();
  }

  /** Completes when this node has all schemas that are registered now; a failure is retriable. */
  public Future<Void> readSchemas() {
    return tasks()
        .await(schemas().readToEnd())
        .<Void>mapEmpty()
        .recover(
            cause ->
                Future.failedFuture(
                    new StreamException(
                        ErrorCode.COORDINATOR_NOT_AVAILABLE,
                        "the request waits for the schema registry, which cannot be read",
                        cause)));
  }

  public MetadataClient metadata() {
    return services.clients().metadata();
  }

  public ClusterImage image() {
    return services.clients().image();
  }

  /**
   * What clients see of the records of a read. References are shared with the slice.
   *
   * @throws IOException if the slice cannot be read; it stays the caller's
   */
  public RecordSlice visible(Isolation asked, ReadResult result, RecordSlice slice)
      throws IOException {
    return asked == Isolation.UNCOMMITTED
        ? CommittedSlice.withoutMarkers(slice)
        : CommittedSlice.of(result, slice);
  }

  /** The leader epoch of a partition in the newest image, -1 if unknown. */
  public int leaderEpoch(PartitionId partition) {
    return image().partition(partition).map(PartitionImage::leaderEpoch).orElse(-1);
  }

  public TimeSource time() {
    return services.time();
  }

  public long nowNanos() {
    return services.time().monotonicNanos();
  }

  /** The monotonic time this many milliseconds from now. */
  public long inMs(long delayMs) {
    return nowNanos() + TimeUnit.MILLISECONDS.toNanos(delayMs);
  }

  /** Asks partitions for offsets. */
  public Future<OffsetsReply> offsets(List<OffsetsRequest.Entry> entries) {
    return clients().offsets(entries, requestDeadline());
  }

  /** The deadline of a request that begins now, unless the client has set one. */
  public long requestDeadline() {
    return inMs(limits.requestTimeoutMs());
  }

  /** A heap buffer that is valid until the next call. */
  public byte[] scratch(int sizeBytes) {
    if (sizeBytes > KEPT_SCRATCH_BYTES) {
      return new byte[sizeBytes];
    }
    if (scratch.length < sizeBytes) {
      scratch = new byte[Math.min(KEPT_SCRATCH_BYTES, Math.max(sizeBytes, 2 * scratch.length))];
    }
    return scratch;
  }

  /** Closes all sessions and answers the requests whose records wait in batches. */
  @Override
  public void close() {
    imageSubscription.close();
    for (StreamSession session : new ArrayList<>(sessions)) {
      session.close(CloseCode.GOING_AWAY, "the server stops");
    }
    messages.close();
  }

  /**
   * The largest decompressed batch that is read; a lowered limit hides no earlier batch.
   * Thread-safe.
   */
  public long decompressionBudgetBytes() {
    return decompressionBudgetBytes;
  }
}
