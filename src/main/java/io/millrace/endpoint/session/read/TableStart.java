package io.millrace.endpoint.session.read;

import io.millrace.bus.client.KeyClient;
import io.millrace.endpoint.BoundedCalls;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.cursor.GapCause;
import io.millrace.endpoint.session.cursor.LiveViews;
import io.millrace.endpoint.session.cursor.StartPosition;
import io.millrace.endpoint.session.cursor.StreamCursor;
import io.millrace.endpoint.session.cursor.TableCursor;
import io.millrace.endpoint.session.cursor.TableMemory;
import io.millrace.filter.Query;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.ResumeToken;
import io.millrace.protocol.stream.message.Subscribe;
import io.millrace.protocol.stream.message.TableOpened;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * The start of a stream that is a table: afresh, or where an earlier one stopped.
 *
 * <p>Threading: its session's.
 */
public final class TableStart {
  private static final int PARTITIONS_AT_ONCE = 16;
  private static final int TABLE_BYTES = 360;
  private static final PartitionId NO_TABLE = ResumeToken.ofTable(0);

  private final StreamSession session;
  private final SessionLoop loop;
  private final LiveViews liveViews;
  private final StartResolver resolver;
  private final Query query;
  private final boolean keepsLatest;
  private final PartitionId identity;
  private final Map<TopicName, TopicImage> topics = new HashMap<>();

  /**
   * @throws StreamException INVALID_REQUEST if the subscription does not allow a table
   */
  public TableStart(
      StreamSession session,
      SharedReads shared,
      Subscribe message,
      SubscribedTopics subscribed,
      Query query,
      StreamOptions options) {
    if (message.getGroup() != null || message.getPattern() != null) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "a table needs named topics, and cannot be read in a group");
    }
    this.session = session;
    this.loop = session.loop();
    this.liveViews = shared.liveViews;
    this.resolver = new StartResolver(session, shared, null);
    this.query = query;
    this.keepsLatest = options.keepsLatest();
    for (TopicImage topic : subscribed.topics()) {
      KeyClient.requireIndex(topic);
      topics.put(topic.name(), topic);
    }
    this.identity = identityOf(message, subscribed, query);
  }

  /** Tables with the same identity have the same rows. */
  private static PartitionId identityOf(
      Subscribe message, SubscribedTopics subscribed, Query query) {
    String text =
        subscribed.topics().stream().map(topic -> topic.id().toString()).sorted().toList()
            + message.getPartitions().stream().sorted().toList().toString()
            + query.canonicalText();
    UUID digest = UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
    return ResumeToken.ofTable(digest.getLeastSignificantBits());
  }

  /** An estimate of a table's heap. The keys of a live view count as {@link TableMemory}. */
  public static long heapBytes(Collection<StreamCursor> cursors) {
    long sizeBytes = TABLE_BYTES;
    for (StreamCursor cursor : cursors) {
      sizeBytes += cursor.table() == null ? 0 : cursor.table().heapBytes();
      sizeBytes += cursor.rows() == null ? 0 : cursor.rows().heapBytes();
    }
    return sizeBytes;
  }

  /** Whether a row can stop matching, so that the server has to know the client's rows. */
  public boolean isLiveView() {
    return !query.testsOnlyKeys();
  }

  /**
   * Whether a subscription is a table. A token from within a snapshot continues as one with either
   * start, since the log after its positions has outdated records.
   */
  public static boolean isWanted(Subscribe message, StartSpec from, SubscribedTopics subscribed) {
    if (message.getStart().equals(StartSpec.TABLE)) {
      return true;
    }
    return from instanceof StartSpec.Resume resume
        && message.getGroup() == null
        && message.getPattern() == null
        && subscribed.topics().stream()
            .flatMap(topic -> subscribed.partitions(topic).mapToObj(topic::partitionId))
            .anyMatch(partition -> snapshotEnd(resume, partition).isPresent());
  }

  /** The end of the snapshot that a token's position is in; empty if it is in none. */
  private static OptionalLong snapshotEnd(StartSpec.Resume token, PartitionId partition) {
    ResumeToken.Position position = token.positions().get(partition);
    ResumeToken.Position end = token.positions().get(ResumeToken.snapshotOf(partition));
    return position != null && end != null && position.nextOffset() < end.nextOffset()
        ? OptionalLong.of(end.nextOffset())
        : OptionalLong.empty();
  }

  /**
   * Whether the client wants to continue, but has to forget its rows: those of a live view, which
   * nobody else knows, or those of another table.
   */
  private boolean resets(StartSpec from) {
    boolean isOfAnother =
        from instanceof StartSpec.Resume resume
            && !resume.positions().containsKey(identity)
            && resume.positions().keySet().stream().anyMatch(ResumeToken::isOfTable);
    return isOfAnother || (isLiveView() && !(from instanceof StartSpec.Earliest));
  }

  /**
   * Opens the stream, whose cursors are placed, and tells the client if it must forget its rows.
   */
  public void open(RecordStream stream, StartSpec from) {
    boolean resets = resets(from);
    // A client that loses its connection before the gap still has its old rows.
    stream.cursors.identifyTable(resets ? NO_TABLE : identity);
    if (session.routing.writesTableTokens()) {
      session.send(new TableOpened(stream.id(), stream.cursors.tableEntries()));
    }
    stream.open();
    if (resets) {
      stream.cursors.all().forEach(cursor -> stream.gap(cursor, cursor.position(), GapCause.RESET));
      stream.cursors.identifyTable(identity);
    }
  }

  /**
   * Finds the start positions, and gives each cursor the state of its table.
   *
   * @param from the beginning of the log, or where an earlier table stopped
   */
  public Future<Map<PartitionId, StartPosition>> resolve(
      StartSpec from, Collection<StreamCursor> cursors) {
    if (resets(from)) {
      return resolve(new StartSpec.Earliest(), cursors);
    }
    Future<Map<PartitionId, StartPosition>> found = resolver.resolve(from, cursors);
    if (from instanceof StartSpec.Earliest) {
      return found.compose(
          positions ->
              resolver.search(
                  () ->
                      listedKeys().compose(keys -> begin(List.copyOf(cursors), keys, positions))));
    }
    for (StreamCursor cursor : cursors) {
      cursor.useTable(newTable(cursor), null);
    }
    return from instanceof StartSpec.Resume resume
        ? found.compose(
            positions -> resolver.search(() -> continueSnapshots(resume, cursors)).map(positions))
        : found;
  }

  private Future<List<TableCursor>> continueSnapshots(
      StartSpec.Resume from, Collection<StreamCursor> cursors) {
    Map<StreamCursor, Long> ends = new HashMap<>();
    for (StreamCursor cursor : cursors) {
      snapshotEnd(from, cursor.partition()).ifPresent(end -> ends.put(cursor, end));
    }
    if (ends.isEmpty()) {
      return Future.succeededFuture(List.of());
    }
    return listedKeys()
        .compose(
            keys ->
                BoundedCalls.forEach(
                    List.copyOf(ends.entrySet()),
                    PARTITIONS_AT_ONCE,
                    end ->
                        newTable(end.getKey())
                            .continueTo(end.getValue(), keys)
                            .onSuccess(table -> end.getKey().useTable(table, null))));
  }

  /** Makes a partition that is newer than the table a part of it. It has no first pass. */
  public void onAdded(StreamCursor cursor) {
    TableCursor table = newTable(cursor);
    table.onAtEnd(loop.nowNanos());
    cursor.useTable(table, isLiveView() ? liveViews.open(session, cursor, query) : null);
  }

  /** Follows the settings of the topics. */
  public void onImage(SubscribedTopics subscribed) {
    subscribed.topics().forEach(topic -> topics.put(topic.name(), topic));
  }

  /** The index has keys as they are stored, so it cannot find those that a schema decodes. */
  private Future<Optional<List<ByteBuffer>>> listedKeys() {
    Optional<List<ByteBuffer>> keys = query.listedKeys();
    return keys.isEmpty()
        ? Future.succeededFuture(keys)
        : loop.readSchemas()
            .map(read -> topics.keySet().stream().anyMatch(loop.schemas()::hasKeySchema))
            .map(areDecoded -> areDecoded ? Optional.empty() : keys);
  }

  private Future<Map<PartitionId, StartPosition>> begin(
      List<StreamCursor> cursors,
      Optional<List<ByteBuffer>> keys,
      Map<PartitionId, StartPosition> positions) {
    return BoundedCalls.forEach(
            cursors,
            PARTITIONS_AT_ONCE,
            cursor ->
                newTable(cursor)
                    .begin(query, keys)
                    .onSuccess(
                        table -> {
                          cursor.useTable(
                              table, isLiveView() ? liveViews.open(session, cursor, query) : null);
                          positions.computeIfPresent(
                              cursor.partition(),
                              (id, first) -> StartPosition.at(table.nextWanted(first.offset())));
                        }))
        .map(positions);
  }

  private TableCursor newTable(StreamCursor cursor) {
    Supplier<TopicImage> topic = () -> Objects.requireNonNull(topics.get(cursor.topic()));
    TableCursor table = new TableCursor(loop, topic, cursor.partition().partition());
    return keepsLatest ? table.keepingLatest() : table;
  }
}
