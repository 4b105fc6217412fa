package io.millrace.bus.client;

import io.millrace.bus.HeldReplies;
import io.millrace.bus.LoopBus;
import io.millrace.bus.ReadArrival;
import io.millrace.bus.request.FetchReply;
import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.ShardRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.memory.WorkMemory;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A pending fetch. It runs in rounds, each with one read per shard. If a round finds too few
 * records, each shard keeps watching its partitions; new records in any of them, or the deadline,
 * start the next round. That round asks only the shards with news, where any record would have
 * woken the others. The round after the deadline answers with the available records. {@link
 * FetchTurns} divides the size limit among them.
 *
 * <p>A fetch without a minimum waits too if all its records are still in the object store, and gets
 * a retriable error if they do not arrive: its sender might take nothing for an empty range.
 *
 * <p>Threading: the loop that made it.
 */
final class FetchCall implements PartitionClient.Waiting {
  private static final long DOWNLOAD_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** The size to which a partition may exceed a smaller limit, with default settings. */
  private static final int LARGE_BATCH_BYTES = 1 << 20;

  /** The time before its deadline at which a fetch stops waiting for memory, and tries without. */
  private static final long LAST_TRY_MS = 200;

  private final LoopBus loop;
  private final ShardPorts ports;
  private final FetchRequest request;
  private final @Nullable SessionShards session;
  private int minBytes;
  private long deadlineNanos;
  private List<ShardSplit<FetchRequest.Entry>> splits;
  private long splitVersion;
  private @Nullable Consumer<FetchReply> whenDone;
  private List<FetchPart> parts = List.of();
  private HeldReplies.@Nullable Group group;
  private int missing;
  private boolean lastRound;
  private boolean takesTurns;
  private Set<FetchCall> waitingFetches = Set.of();

  /** The disk reads after the last round, or the fetch that waits after them. */
  private PartitionClient.@Nullable Waiting sequel;

  /** The memory for records that another node has sent in vain before. */
  private WorkMemory.@Nullable Reservation memory;

  FetchCall(
      LoopBus loop,
      ShardPorts ports,
      FetchRequest request,
      @Nullable SessionShards session,
      Consumer<FetchReply> whenDone) {
    this.loop = loop;
    this.ports = ports;
    this.request = request;
    this.session = session;
    this.minBytes = request.minBytes();
    this.deadlineNanos = request.deadlineNanos();
    this.whenDone = whenDone;
    this.splits = split();
  }

  /**
   * Starts the first round.
   *
   * @param waiting the set that holds this fetch until it is answered or cancelled, if partitions
   *     can move
   */
  void start(Set<FetchCall> waiting) {
    takesTurns = splits.size() > 1 && mayExceedLimit();
    firstRound(waiting);
  }

  private boolean mayExceedLimit() {
    long sum = 0;
    for (FetchRequest.Entry entry : request.entries()) {
      sum += Math.max(entry.maxBytes(), LARGE_BATCH_BYTES);
    }
    return sum > Math.max(0, request.maxBytes());
  }

  private void firstRound(Set<FetchCall> waiting) {
    waitingFetches = waiting;
    if (session != null) {
      parts = session.take();
    }
    nextRound();
    if (whenDone != null && splitVersion > 0) {
      waiting.add(this);
    }
  }

  /** Whether the shards leave their disk reads to {@link FetchTurns}. */
  boolean takesTurns() {
    return takesTurns;
  }

  boolean hasMemory() {
    return memory != null && memory.isGranted();
  }

  private void releaseMemory() {
    if (memory != null) {
      memory.release();
      memory = null;
    }
  }

  boolean isDone() {
    return whenDone == null;
  }

  boolean hasImageOf(FetchCall other) {
    return request.imageVersion() == other.request.imageVersion();
  }

  private void toDone() {
    whenDone = null;
    if (!waitingFetches.isEmpty()) {
      waitingFetches.remove(this);
    }
  }

  private List<ShardSplit<FetchRequest.Entry>> split() {
    splitVersion = ports.version();
    List<ShardSplit<FetchRequest.Entry>> listed =
        ShardSplit.of(request.entries(), ports::portOfRead);
    return session == null ? listed : session.complete(listed, ports.localCount());
  }

  /** Starts a round, which keeps the quiet parts of the round before and drops the others. */
  void nextRound() {
    if (splitVersion != ports.version()) {
      splits = split();
    }
    lastRound = minBytes <= 0 || deadlineNanos - loop.nowNanos() <= 0;
    Map<Integer, FetchPart> quiet = takeQuietParts();
    List<FetchPart> round = new ArrayList<>(splits.size());
    List<FetchPart> unsent = new ArrayList<>(splits.size());
    for (ShardSplit<FetchRequest.Entry> split : splits) {
      FetchPart part = quiet.get(split.port());
      if (part != null && part.continueFor(this, split)) {
        quiet.remove(split.port());
      } else {
        part = new FetchPart(loop, ports.port(split.port()), this, split, hardDeadlineNanos());
        unsent.add(part);
      }
      round.add(part);
    }
    quiet.values().forEach(FetchPart::drop);
    parts = round;
    if (round.isEmpty()) {
      answer();
      return;
    }
    ShardRequest.WaitFor waitFor = waitFor();
    // One more, so that the round ends only after all is sent, and also if there is nothing to
    // send.
    missing = unsent.size() + 1;
    group = round.size() > 1 ? new HeldReplies.Group() : null;
    for (FetchPart part : unsent) {
      part.read(request, waitFor, group);
    }
    onPart();
  }

  /** The parts whose watches can serve the next round, by port; the others are dropped. */
  private Map<Integer, FetchPart> takeQuietParts() {
    Map<Integer, FetchPart> quiet = new HashMap<>();
    for (FetchPart part : parts) {
      if (!lastRound
          && !loop.isClosed()
          && part.isQuietUntil(deadlineNanos)
          && !forgetsAt(part.portNumber())) {
        quiet.put(part.portNumber(), part);
      } else {
        part.drop();
      }
    }
    return quiet;
  }

  /** Whether this shard has to hear of partitions that the session no longer wants. */
  private boolean forgetsAt(int shard) {
    for (PartitionId partition :
        request.session().map(FetchRequest.Session::forgotten).orElse(List.of())) {
      if (partition.shard(ports.localCount()) == shard) {
        return true;
      }
    }
    return false;
  }

  private ShardRequest.WaitFor waitFor() {
    if (lastRound) {
      return ShardRequest.WaitFor.NOTHING;
    }
    int wakeBytes = Math.max(1, minBytes / splits.size());
    return new ShardRequest.WaitFor(minBytes, wakeBytes, splits.size() == 1, hardDeadlineNanos());
  }

  private long hardDeadlineNanos() {
    return deadlineNanos + loop.limits().readGraceMs() * 1_000_000L;
  }

  /** Called when a part of the round has its first reply. */
  void onPart() {
    if (--missing > 0 || whenDone == null) {
      return;
    }
    if (minBytes == 0 && isOnlyPending()) {
      minBytes = 1;
      deadlineNanos = loop.nowNanos() + DOWNLOAD_NANOS;
      nextRound();
      return;
    } else if (lastRound || isEnough()) {
      answer();
      return;
    }
    boolean hasNews = false;

    for (FetchPart part : parts) {
      hasNews |= part.hasNews();
    }
    if (hasNews) {
      nextRound();
    } else {
      releaseMemory();
      parts.forEach(part -> part.waitUntil(deadlineNanos));
    }
  }

  /**
   * Called when a shard reports new records. A quiet one joins the round that is under way, so that
   * the records of one produce do not take a fetch for its first shard and one for the others.
   */
  void onWoken(FetchPart woken, boolean wasQuiet) {
    if (whenDone == null || missing == 0 || !wasQuiet || deadlineNanos - loop.nowNanos() <= 0) {
      onNews();
      return;
    }
    FetchPart part = new FetchPart(loop, woken.port, this, woken.split(), hardDeadlineNanos());
    parts.set(parts.indexOf(woken), part);
    missing++;
    part.read(request, waitFor(), group);
  }

  /** Called for new records, or at the deadline of the wait. */
  void onNews() {
    if (whenDone != null && missing == 0) {
      nextRound();
    }
  }

  /**
   * Called for a new image: starts a new round if partitions of this fetch have moved to another
   * node.
   */
  void onImage() {
    if (whenDone == null || splitVersion == ports.version()) {
      return;
    }
    List<ShardSplit<FetchRequest.Entry>> now = split();
    if (!ShardSplit.areSame(now, splits)) {
      splits = now;
      nextRound();
    }
  }

  /** Called when the only shard has read again by itself. */
  void onRead() {
    if (whenDone != null && missing == 0 && isOnlyPending()) {
      nextRound();
    } else if (whenDone != null && missing == 0) {
      answer();
    }
  }

  /** Whether the round has nothing to tell but that records are being downloaded. */
  private boolean isOnlyPending() {
    boolean isPending = false;
    for (FetchPart part : parts) {
      if (part.sizeBytes() > 0 || part.isFailed() || (takesTurns && part.hasOmitted())) {
        return false;
      }
      isPending |= part.isPending();
    }
    return isPending;
  }

  private boolean isEnough() {
    long sum = 0;
    for (FetchPart part : parts) {
      // A shard that a limit has stopped does not watch.
      if (part.isFailed() || !(part.isWatching() || part.hasNews())) {
        return true;
      }
      sum += part.sizeBytes();
    }
    return sum >= minBytes;
  }

  private void answer() {
    Consumer<FetchReply> callback = whenDone;
    toDone();
    boolean isInVain = minBytes > request.minBytes() && isOnlyPending();
    List<FetchRequest.Entry> news = new ArrayList<>();
    BitSet unsent = new BitSet(0);
    boolean isWatched = request.session().isPresent();
    List<@Nullable ReadResult> results =
        new ArrayList<>(Collections.nCopies(request.entries().size(), null));
    for (FetchPart part : parts) {
      part.handOver(results, news, unsent);
      isWatched &= part.isSessionWatched();
    }
    if (session == null) {
      parts.forEach(FetchPart::drop);
    } else {
      session.keep(List.copyOf(takeQuietParts().values()));
    }
    parts = List.of();
    if (callback != null) {
      FetchReply reply = new FetchReply(complete(results, isInVain), news, isWatched, unsent);
      FetchTurns turns =
          new FetchTurns(
              loop, ports, request, reply, takesTurns, done -> afterTurns(done, reply, callback));
      sequel = turns;
      turns.start(hasMemory());
    }
  }

  private void afterTurns(FetchTurns turns, FetchReply reply, Consumer<FetchReply> callback) {
    sequel = null;
    releaseMemory();
    long droppedBytes = ReadArrival.droppedBytes(reply.results());
    boolean awaitsRoom = droppedBytes > 0 && waitForRoomMs() > 0 && !loop.isClosed();
    if (!awaitsRoom && !turns.hasReadLessThan(lastRound ? 1 : minBytes)) {
      callback.accept(reply);
      return;
    }
    long sizeBytes = droppedBytes + reply.results().stream().mapToLong(FetchCall::sizeBytes).sum();
    reply.results().forEach(ReadResult::releaseRecords);
    FetchCall again = new FetchCall(loop, ports, request, session, callback);
    sequel = again;
    if (awaitsRoom) {
      again.startWithMemory(sizeBytes, waitingFetches);
    } else {
      // So few records fit without turns, and the shards have to watch for more.
      again.firstRound(waitingFetches);
    }
  }

  private long waitForRoomMs() {
    return TimeUnit.NANOSECONDS.toMillis(hardDeadlineNanos() - loop.nowNanos()) - LAST_TRY_MS;
  }

  private void startWithMemory(long sizeBytes, Set<FetchCall> waiting) {
    WorkMemory.Reservation room =
        loop.bus().workMemory().reserve(WorkMemory.Use.ARRIVED, sizeBytes);
    memory = room;
    if (room.isWaiting()) {
      loop.later(Math.max(1, waitForRoomMs()))
          .onSuccess(
              timer -> {
                if (room.isWaiting()) {
                  releaseMemory();
                  start(waiting);
                }
              });
    }
    room.whenGranted(loop::execute, () -> start(waiting));
  }

  private static List<ReadResult> complete(List<@Nullable ReadResult> results, boolean isInVain) {
    List<ReadResult> all = new ArrayList<>(results.size());
    for (ReadResult result : results) {
      ReadResult found = result == null ? unanswered() : result;
      all.add(isInVain ? found.unlessPending() : found);
    }
    return all;
  }

  static ReadResult unanswered() {
    return ReadResult.failed(ErrorCode.REQUEST_TIMED_OUT, "the log shard did not answer in time");
  }

  static int sizeBytes(ReadResult result) {
    return result.slice().map(RecordSlice::sizeBytes).orElse(0);
  }

  @Override
  public void cancel() {
    if (sequel != null) {
      sequel.cancel();
    }
    toDone();
    releaseMemory();
    parts.forEach(FetchPart::drop);
    parts = List.of();
  }
}
