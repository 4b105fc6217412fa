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
 * The start of a table stream. Such a stream first sends a snapshot, which is the latest record of
 * each key, and then every change. The client keeps these records as its rows. This class decides
 * whether a subscription needs a new snapshot or can continue, and gives each partition's cursor a
 * {@link TableCursor}.
 *
 * <p>A client may keep its rows only if the records that follow make them correct again:
 *
 * <ul>
 *   <li><b>A token from within a snapshot continues the snapshot.</b> The snapshot ends at offset
 *       900, and the connection is lost at 400. The log from 400 to 900 has outdated records, which
 *       a plain stream would deliver.
 *   <li><b>A token of another table resets the rows.</b> A client has the rows of the keys {@code
 *       eu/*}, and resumes with a filter for {@code us/*}. It would keep the former, and miss the
 *       latter's rows before its position.
 *   <li><b>A live view never continues.</b> That is a table whose filter reads more than the key.
 *       If an order changes from open to paid, the server removes it from a view of open orders,
 *       but only if it knows that the client has it. That knowledge ends with the stream.
 *   <li><b>A reset that did not arrive is repeated.</b> If the connection is lost between the new
 *       positions and the reset, the client has a new token and its old rows. So that token names
 *       {@link #NO_TABLE}, and resets again.
 * </ul>
 *
 * <p>Threading: its session's.
 */
public final class TableStart {
  private static final int PARTITIONS_AT_ONCE = 16;

  /** An estimate of this object's heap, without the cursors' state. */
  private static final int TABLE_BYTES = 360;

  /** An identity that no table has. */
  private static final PartitionId NO_TABLE = ResumeToken.ofTable(0);

  private final StreamSession session;
  private final SessionLoop loop;
  private final LiveViews liveViews;
  private final StartResolver resolver;
  private final Query query;
  private final boolean keepsLatest;

  /**
   * The hash that identifies this table in its resume tokens. It is a {@link PartitionId} because a
   * token is only a map of partitions to positions, and clients and earlier releases pass on or
   * ignore an entry of an unknown topic. See {@link ResumeToken#ofTable}.
   */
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

  /** Hashes all that selects the rows: the topics' ids, the partitions and the query. */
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
   * Whether a subscription is a table: it asks for one, or resumes from a token within a snapshot.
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
   * Whether the client wants to continue, but has to drop its rows and take a new snapshot. {@link
   * StartSpec.Earliest} stands for a client that has no rows yet.
   */
  private boolean resets(StartSpec from) {
    boolean isOfAnotherTable =
        from instanceof StartSpec.Resume resume
            && !resume.positions().containsKey(identity)
            && resume.positions().keySet().stream().anyMatch(ResumeToken::isOfTable);
    return isOfAnotherTable || (isLiveView() && !(from instanceof StartSpec.Earliest));
  }

  /**
   * Opens the stream after {@link #resolve}. A gap with the cause {@link GapCause#RESET} tells the
   * client to drop its rows.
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
                      listedKeys()
                          .compose(keys -> beginSnapshots(List.copyOf(cursors), keys, positions))));
    }
    for (StreamCursor cursor : cursors) {
      cursor.useTable(newTable(cursor), null);
    }
    return from instanceof StartSpec.Resume resume
        ? found.compose(
            positions -> resolver.search(() -> continueSnapshots(resume, cursors)).map(positions))
        : found;
  }

  /** Continues the snapshot in each partition where the token is within one. */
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

  /** Adds a partition that was created after the table began. All its records are changes. */
  public void onAdded(StreamCursor cursor) {
    TableCursor table = newTable(cursor);
    table.onAtEnd(loop.nowNanos());
    cursor.useTable(table, isLiveView() ? liveViews.open(session, cursor, query) : null);
  }

  /** Takes the topics' new settings, which the cursors read through this object. */
  public void onImage(SubscribedTopics subscribed) {
    subscribed.topics().forEach(topic -> topics.put(topic.name(), topic));
  }

  /**
   * The keys that the query names, which a snapshot can look up instead of scanning; empty if it
   * must scan. It must if a topic has a key schema: the query names {@code ann}, but the index has
   * the encoded bytes, so a lookup would miss the row.
   */
  private Future<Optional<List<ByteBuffer>>> listedKeys() {
    Optional<List<ByteBuffer>> keys = query.listedKeys();
    return keys.isEmpty()
        ? Future.succeededFuture(keys)
        : loop.readSchemas()
            .map(read -> topics.keySet().stream().anyMatch(loop.schemas()::hasKeySchema))
            .map(areDecoded -> areDecoded ? Optional.empty() : keys);
  }

  /** Begins a snapshot in each partition, and moves its position to the first record it needs. */
  private Future<Map<PartitionId, StartPosition>> beginSnapshots(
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
