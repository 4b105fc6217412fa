package io.millrace.verticle.backup;

import io.millrace.bus.request.OffsetsRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.collection.Lists;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.control.PartitionResult;
import io.millrace.model.control.TierChange;
import io.millrace.model.control.TierCommit;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupReply.Listed;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.GroupType;
import io.millrace.model.group.ShareOffset;
import io.millrace.model.group.ShareProgress;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.share.ShareSnapshot;
import io.millrace.model.share.ShareStateRequest;
import io.millrace.record.BatchHeader;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordReader;
import io.millrace.record.RecordSlice;
import io.millrace.share.QueueSnapshots;
import io.millrace.tier.backup.Catalog.Position;
import io.millrace.tier.backup.Catalog.SchemaEntry;
import io.millrace.tier.backup.Catalog.SchemaVisitor;
import io.millrace.tier.backup.ClusterPort;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The cluster over the event bus, for as long as this node is its controller. */
final class BusClusterPort implements ClusterPort {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final int GROUPS_AT_ONCE = 32;
  private static final int FETCH_BYTES = 1 << 20;

  private final Context context;
  private final BackupEnvironment node;
  private final NodeSettings settings;
  private final Queue<Runnable> cancellations = new ConcurrentLinkedQueue<>();
  private volatile boolean isClosed;
  private Future<?> underWay = Future.succeededFuture();

  /**
   * @param context that of the clients
   */
  BusClusterPort(Context context, BackupEnvironment node) {
    this.context = context;
    this.node = node;
    this.settings = new NodeSettings(node.settings(), node.clients()::image);
  }

  @Override
  public ClusterImage image() {
    return node.clients().image();
  }

  @Override
  public void change(TierChange change) throws IOException {
    call(
        "change the metadata",
        () -> node.clients().metadata().execute(new ControllerCommand.ChangeTier(change)));
  }

  @Override
  public void awaitStore() throws IOException {
    call(
        "change the metadata",
        () -> node.clients().metadata().execute(new ControllerCommand.AwaitStore()));
  }

  @Override
  public void commit(TierCommit commit) throws IOException {
    ControllerResult.PartitionsDone done =
        call(
            "move a pointer",
            () ->
                node.clients()
                    .metadata()
                    .execute(new ControllerCommand.CommitTier(List.of(commit))));
    PartitionResult result = done.results().get(0);
    if (result.error() != ErrorCode.NONE) {
      throw new IOException(
          "cannot move a pointer: " + result.reason(),
          new StreamException(result.error(), result.reason()));
    }
  }

  /**
   * A node lists only the groups of coordinators that it knows to have. So each coordinator is
   * asked first, and none may have moved by the end.
   */
  @Override
  public List<Position> positions() throws IOException {
    String action = "read the groups' offsets";
    List<Integer> epochs = coordinatorEpochs();
    if (epochs.isEmpty()) {
      return new ArrayList<>();
    }
    Map<Integer, Listed> probes = new HashMap<>();
    for (int id = 0; probes.size() < epochs.size(); id++) {
      String group = "backup-" + id;
      probes.putIfAbsent(
          InternalTopics.partitionOf(group, epochs.size()),
          new Listed(group, "", GroupState.DEAD, GroupType.CLASSIC));
    }
    positionsOf(action, List.copyOf(probes.values()));
    List<Listed> groups =
        call(action, () -> node.clients().groups().list(Set.of(), Set.of(), deadlineNanos()));
    if (!epochs.equals(coordinatorEpochs())) {
      throw new IOException("cannot " + action + ": a coordinator has moved");
    }
    List<Position> positions = new ArrayList<>();
    for (Position position : positionsOf(action, groups)) {
      positions.add(position.queue().isPresent() ? withPages(position) : position);
    }
    return positions;
  }

  private Position withPages(Position position) throws IOException {
    PartitionId id =
        image()
            .topic(position.partition().topic())
            .orElseThrow(() -> new IOException("a queue's topic was deleted meanwhile"))
            .partitionId(position.partition().partition());
    return position.with(
        QueueSnapshots.read(
            page ->
                call(
                    "read the state of a queue",
                    () ->
                        node.clients()
                            .askQueueState(
                                new ShareStateRequest.Read(position.group(), id, page),
                                deadlineNanos()))));
  }

  private List<Integer> coordinatorEpochs() {
    return image().topic(InternalTopics.OFFSETS).stream()
        .flatMap(topic -> topic.partitions().stream())
        .map(PartitionImage::leaderEpoch)
        .toList();
  }

  private List<Position> positionsOf(String action, List<Listed> groups) throws IOException {
    List<Position> all = new ArrayList<>();
    for (List<Listed> some : Lists.inParts(groups, GROUPS_AT_ONCE)) {
      call(action, () -> Future.all(some.stream().map(this::positionsOf).toList()))
          .<List<Position>>list()
          .forEach(all::addAll);
    }
    return all;
  }

  private Future<List<Position>> positionsOf(Listed listed) {
    String group = listed.groupId();
    if (listed.type() == GroupType.SHARE) {
      return ask(new GroupRequest.DescribeShareOffsets(group))
          .map(
              reply ->
                  reply.offsets().stream().flatMap(each -> ofQueue(group, each).stream()).toList());
    }
    return ask(new GroupRequest.FetchOffsets(group, null, GroupRequest.NO_GENERATION, null, false))
        .map(
            reply ->
                reply.offsets().stream()
                    .filter(each -> each.offset() >= 0)
                    .map(
                        each ->
                            new Position(
                                group,
                                false,
                                each.partition(),
                                each.offset(),
                                each.leaderEpoch(),
                                each.metadata()))
                    .toList());
  }

  /**
   * The position of a queue. If a restore needs more, it has a state that still lacks its pages.
   */
  private Optional<Position> ofQueue(String group, ShareOffset stored) {
    ShareProgress progress = stored.progress();
    boolean needsState =
        (progress.endOffset() > progress.startOffset() || progress.deadLetters() > 0)
            && image()
                .topic(stored.partition().topicId())
                .filter(topic -> settings.ofTopic(topic).get(TopicSettings.REMOTE_STORAGE_ENABLE))
                .isPresent();
    return image()
        .topic(stored.partition().topicId())
        .map(topic -> new TopicPartition(topic.name(), stored.partition().partition()))
        .map(partition -> new Position(group, true, partition, progress.startOffset(), -1, ""))
        .map(start -> needsState ? start.with(new ShareSnapshot(progress, List.of())) : start);
  }

  /** A group that was deleted meanwhile has no offsets. */
  private <R extends GroupReply> Future<R> ask(GroupRequest<R> request) {
    return node.clients()
        .groups()
        .ask(request, deadlineNanos())
        .answer()
        .map(
            reply -> {
              if (reply.error().isError() && reply.error().code() != ErrorCode.GROUP_ID_NOT_FOUND) {
                throw new StreamException(reply.error().code(), reply.error().reason());
              }
              return reply;
            });
  }

  @Override
  public Map<PartitionId, Long> ends(List<PartitionId> partitions, Isolation isolation)
      throws IOException {
    List<OffsetResult> results =
        call(
            "read the partitions' ends",
            () -> node.clients().endOffsets(partitions, isolation, deadlineNanos()));
    return answered(partitions, results);
  }

  @Override
  public Map<PartitionId, Long> upload(List<PartitionId> partitions) throws IOException {
    List<OffsetsRequest.Entry> entries =
        partitions.stream().map(OffsetsRequest.Entry::uploadToEnd).toList();
    return answered(
        partitions,
        call("ask for uploads", () -> node.clients().offsets(entries, deadlineNanos())).results());
  }

  private static Map<PartitionId, Long> answered(
      List<PartitionId> partitions, List<OffsetResult> results) {
    Map<PartitionId, Long> ends = new HashMap<>();
    for (int i = 0; i < partitions.size(); i++) {
      if (results.get(i).error() == ErrorCode.NONE) {
        ends.put(partitions.get(i), results.get(i).offset());
      }
    }
    return ends;
  }

  @Override
  public void schemas(SchemaVisitor visitor) throws IOException {
    TopicImage topic = image().topic(InternalTopics.SCHEMAS).orElse(null);
    for (long offset = 0, end = topic == null ? 0 : Long.MAX_VALUE;
        topic != null && offset < end; ) {
      ReadResult read = fetch(topic.partitionId(0), offset);
      if (read.error() == ErrorCode.OFFSET_OUT_OF_RANGE && read.logStartOffset() > offset) {
        offset = read.logStartOffset();
      } else if (read.error() != ErrorCode.NONE) {
        throw new IOException(
            "cannot read %s: %s (%s)".formatted(topic.name(), read.reason(), read.error()));
      } else {
        end = Math.min(end, read.highWatermark());
        // Without a slice, compaction has removed all records before the end.
        offset = read.slice().isEmpty() ? end : visit(read.slice().get(), offset, visitor);
      }
    }
  }

  /** Visits the records from an offset on, releases the slice, and returns the next offset. */
  private long visit(RecordSlice slice, long fromOffset, SchemaVisitor visitor) throws IOException {
    try {
      ByteBuffer bytes = slice.readAll();
      for (int at = 0; at < bytes.limit(); at += BatchHeader.sizeBytes(bytes, at)) {
        BatchHeader.requireValid(bytes, at);
        try (RecordReader reader = RecordReader.of(bytes, at, node.maxSchemaBytes())) {
          while (!BatchHeader.isControl(bytes, at) && reader.advance()) {
            ByteBuffer key = reader.key();
            if (key != null && reader.offset() >= fromOffset) {
              visitor.visit(new SchemaEntry(key, reader.value()));
            }
          }
        }
      }
      return slice.nextOffset();
    } finally {
      slice.release();
    }
  }

  private ReadResult fetch(PartitionId partition, long offset) throws IOException {
    return call(
        "read the schemas",
        () -> node.clients().read(partition, offset, 0, FETCH_BYTES, deadlineNanos()),
        unwanted -> unwanted.slice().ifPresent(RecordSlice::release));
  }

  @Override
  public void pause(long ms) throws IOException {
    await("wait", node.threads().timer(ms));
  }

  private long deadlineNanos() {
    return node.time().monotonicNanos() + TIMEOUT_NANOS;
  }

  private <T> T call(String action, Supplier<Future<T>> request) throws IOException {
    return call(action, request, unwanted -> {});
  }

  private <T> T call(String action, Supplier<Future<T>> request, Consumer<T> afterClose)
      throws IOException {
    CompletableFuture<T> result = new CompletableFuture<>();
    context.runOnContext(
        now -> {
          if (!isClosed) {
            Future<T> reply = Future.succeededFuture().compose(begun -> request.get());
            underWay = underWay.isComplete() ? reply : Future.join(underWay, reply);
            reply
                .onFailure(result::completeExceptionally)
                .onSuccess(
                    value -> {
                      if (!result.complete(value)) {
                        afterClose.accept(value);
                      }
                    });
          }
        });
    return await(action, result);
  }

  /** Waits for a result, or for {@link #close}. */
  <T> T await(String action, CompletableFuture<T> result) throws IOException {
    Runnable cancel = () -> result.cancel(false);
    cancellations.add(cancel);
    try {
      if (isClosed) {
        cancel.run();
      }
      return node.threads().await(result);
    } catch (ExecutionException e) {
      Throwable cause = Objects.requireNonNull(e.getCause());
      throw new IOException("cannot %s: %s".formatted(action, cause.getMessage()), cause);
    } catch (CancellationException e) {
      throw new IOException("this node no longer writes the backup", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the backup was interrupted");
    } finally {
      cancellations.remove(cancel);
    }
  }

  boolean isClosed() {
    return isClosed;
  }

  /**
   * Fails the calls that wait, and all later ones; on the context. Completes when the replies that
   * are under way have arrived, or after a second.
   */
  Future<?> close() {
    isClosed = true;
    cancellations.forEach(Runnable::run);
    return Future.any(underWay.otherwiseEmpty(), context.owner().timer(1_000));
  }
}
