package io.millrace.endpoint.session.group;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.OpenStream;
import io.millrace.endpoint.session.ReaderVersions;
import io.millrace.endpoint.session.SessionLimits;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.cursor.StartPosition;
import io.millrace.endpoint.session.cursor.StreamCursor;
import io.millrace.endpoint.session.read.RecordStream;
import io.millrace.endpoint.session.read.SharedReads;
import io.millrace.endpoint.session.read.StartResolver;
import io.millrace.endpoint.session.read.StartSpec;
import io.millrace.endpoint.session.read.StreamCursors;
import io.millrace.endpoint.session.read.StreamOptions;
import io.millrace.endpoint.session.read.SubscribedTopics;
import io.millrace.endpoint.session.read.TableStart;
import io.millrace.filter.Query;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.SchemaVersionUsed;
import io.millrace.protocol.stream.message.Subscribe;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A client's subscription: which partitions its {@link RecordStream} reads and from where, chosen
 * by the client or by the group that it is a member of. It follows the topics as they are created,
 * grow and are deleted.
 *
 * <p>Threading: its session's.
 */
public final class StreamSubscription implements OpenStream {
  private final SessionLoop loop;
  private final ClientAccess access;
  private final SubscribedTopics topics;
  private Object accessVersion;
  private final StartSpec start;
  private @Nullable TableStart table;
  private int schemaVersion;

  /** Applies the query again when the schema version is known; null if that is not due. */
  private @Nullable Runnable refilter;

  private final StreamCursors cursors;
  private final RecordStream stream;
  private final @Nullable GroupStream group;
  private final OperationQueue changes = new OperationQueue();
  private @Nullable StreamException refusal;

  /**
   * @param asked the client's query; null if its message cannot have one
   * @param selfGranting whether the server grants and renews the credit
   * @param access decides which topics and which group the stream may read, also later
   * @throws StreamException if the subscription contradicts itself or names what does not exist
   */
  public StreamSubscription(
      StreamSession session,
      SharedReads reads,
      MemberClaims claims,
      Subscribe message,
      @Nullable Query asked,
      boolean selfGranting,
      ClientAccess access) {
    this.loop = session.loop();
    this.schemaVersion = session.streams().takeSchemaVersion(message);
    this.start = StartSpec.of(message);
    SessionLimits limits = loop.limits();
    this.access = access;
    this.accessVersion = access.version();
    this.topics = SubscribedTopics.of(message, access, limits.maxPatternSize());
    topics.refuseMisspelt(start);
    int id = message.getStreamId();
    this.cursors = new StreamCursors(id, topics, limits.maxPartitions());
    StreamOptions reading = StreamOptions.of(message, selfGranting);
    this.stream = new RecordStream(session, reads, id, reading, cursors, access);
    Query query = topics.withinTicket(asked == null ? Query.EVERYTHING : asked);
    boolean isTable = TableStart.isWanted(message, start, topics);
    if (reading.keepsLatest() && !isTable) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "onSlow 'latest' needs the start table; other streams can wait or skip");
    }
    boolean hasVersion = schemaVersion != ContentDecoder.AS_WRITTEN;
    if (hasVersion && topics.names().size() != 1) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "a schema version is that of one topic; subscribe to each by its name");
    }
    Runnable filter =
        () -> {
          Query resolved = query.readingAs(schemaVersion);
          if (isTable || !resolved.isEverything()) {
            Object source = sourceOf(message, session.isolation(), isTable);
            resolved = stream.filterBy(resolved, source, asked != null || hasVersion, isTable);
          }
          table =
              isTable ? new TableStart(session, reads, message, topics, resolved, reading) : null;
        };
    this.refilter = hasVersion ? filter : null;
    try {
      filter.run();
      GroupOptions options = GroupOptions.of(message, query);
      this.group =
          options == null ? null : new GroupStream(stream, claims, options, topics, start, access);
      if (group == null) {
        cursors.addMissing();
      }
    } catch (RuntimeException e) {
      stream.close();
      throw e;
    }
    if (selfGranting) {
      stream.grant(limits.urlCreditRecords(), limits.urlCreditBytes());
    } else {
      stream.grant(message.getCreditRecords(), message.getCreditBytes());
    }
  }

  /** The partitions of members differ, and so can those of a pattern, by the client's rights. */
  private static Object sourceOf(Subscribe message, Isolation isolation, boolean isTable) {
    return message.getGroup() != null || message.getPattern() != null
        ? new Object()
        : List.of(
            List.copyOf(message.getTopics()),
            List.copyOf(message.getPartitions()),
            isolation,
            isTable);
  }

  /** Finds the start positions and reports them to the client; fails if they cannot be found. */
  @Override
  public Future<Void> start(Future<Void> after) {
    changes.add(() -> after, happened -> null);
    // The client's next write must not pass the lookup of the end while that of the version waits.
    boolean isEndFirst =
        refilter != null && group == null && table == null && start instanceof StartSpec.Latest;
    var ends = isEndFirst ? changes.add(this::findStart, Objects::requireNonNull) : null;
    Future<?> versioned = resolveSchemaVersion();
    GroupStream member = group;
    if (member != null) {
      return changes.add(() -> versioned.compose(known -> member.join()), joined -> null);
    }
    return changes.add(
        () -> versioned.compose(known -> ends == null ? findStart() : ends),
        positions -> {
          stream.place(positions);
          if (table == null) {
            stream.open();
          } else {
            table.open(stream, start);
          }
          cursors.all().forEach(stream::toBehind);
          onImage();
          return null;
        });
  }

  private Future<Map<PartitionId, StartPosition>> findStart() {
    stream.announce();
    return table == null
        ? new StartResolver(stream).resolve(start, cursors.all())
        : table.resolve(start, cursors.all());
  }

  /** Fixes the version for the life of the stream, and tells the client its number. */
  private Future<?> resolveSchemaVersion() {
    Runnable filter = refilter;
    refilter = null;
    if (filter == null) {
      return Future.succeededFuture();
    }
    return changes.add(
        () -> ReaderVersions.resolve(loop, new TopicName(topics.names().get(0)), schemaVersion),
        number -> {
          schemaVersion = Objects.requireNonNull(number);
          filter.run();
          stream.session().send(new SchemaVersionUsed(stream.id(), number));
          return number;
        });
  }

  @Override
  public boolean reads(TopicImage topic) {
    return topics.includes(topic);
  }

  @Override
  public boolean hasChosenPartitions() {
    return topics.hasChosenPartitions();
  }

  @Override
  public int schemaVersion() {
    return schemaVersion;
  }

  /** Adds new partitions and topics, and removes those that the client cannot read any more. */
  @Override
  public void onImage() {
    if (!stream.isOpen() || !isStillAllowed()) {
      return;
    }
    if (table != null) {
      table.onImage(topics);
    }
    for (StreamCursor cursor : cursors.unreadable()) {
      stream.onDeleted(cursor);
      if (group != null) {
        group.onDeleted(cursor);
      }
    }
    if (group != null) {
      group.onImage();
    } else {
      addNew();
    }
    stream.retryFenced();
    if (group == null && cursors.isOver()) {
      stream.end("its topics are deleted");
    } else {
      stream.checkCaughtUp();
      stream.pump();
    }
  }

  /** Ends the stream if the client may not read its topics, or for its group, any more. */
  @SuppressWarnings("ReferenceEquality") // Unchanged rights have the same version object.
  private boolean isStillAllowed() {
    if (access.version() == accessVersion) {
      return true;
    }
    accessVersion = access.version();
    try {
      topics.requireReadable();
      if (group != null) {
        access.require(Operation.READ, ResourceType.GROUP, group.id());
      }
      return true;
    } catch (StreamException e) {
      stream.fail(e);
      return false;
    }
  }

  /** Reports why new partitions cannot be read, once and not with every image. */
  private void addNew() {
    try {
      for (StreamCursor added : cursors.addMissing()) {
        if (table != null) {
          table.onAdded(added);
        }
        stream.toBehind(added);
      }
      refusal = null;
    } catch (StreamException e) {
      if (refusal == null) {
        stream.sendError(e);
      }
      refusal = e;
    }
  }

  /**
   * Moves the positions after the stream's start and all earlier seeks; completes when that is
   * done. Partitions without an offset keep their position.
   */
  public Future<List<Position>> seek(StartSpec to) {
    if (table != null && table.isLiveView()) {
      return Future.failedFuture(
          new StreamException(
              ErrorCode.INVALID_REQUEST,
              "a table that is filtered by value cannot seek; subscribe again"));
    }
    try {
      topics.refuseMisspelt(to);
    } catch (StreamException e) {
      return Future.failedFuture(e);
    }
    return changes.add(
        () -> new StartResolver(stream).resolve(to, cursors.movedBy(to)),
        positions -> {
          stream.moveTo(positions);
          return cursors.positions();
        });
  }

  @Override
  public boolean canMove() {
    return table == null || !table.isLiveView();
  }

  @Override
  public boolean isMember() {
    return group != null;
  }

  /** Whether a change of positions is pending. */
  public boolean isMoving() {
    return !changes.isIdle();
  }

  /** Completes when all changes of positions requested so far are done. */
  public Future<Void> whenMoved() {
    return changes.add(Future::succeededFuture, moved -> null);
  }

  /** Called for every message of the client for this stream. */
  public void onActivity() {
    if (group != null) {
      group.onActivity();
    }
  }

  @Override
  public void grant(long records, long bytes) {
    stream.grant(records, bytes);
  }

  @Override
  public void pump() {
    stream.pump();
  }

  @Override
  public long countHeap() {
    return stream.countHeap()
        + topics.heapBytes()
        + start.heapBytes()
        + (table == null ? 0 : TableStart.heapBytes(cursors.all()))
        + (group == null ? 0 : group.heapBytes(cursors.size()));
  }

  @Override
  public int sessionTimeoutMs() {
    return group == null ? 0 : group.sessionTimeoutMs();
  }

  /**
   * @throws StreamException INVALID_REQUEST if the stream is in no group
   */
  public GroupStream requireGroup() {
    GroupStream member = group;
    if (member == null) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "stream " + stream.id() + " is not in a group; subscribe with a group");
    }
    return member;
  }

  /** Commits and ends the membership, if there is one; the stream stays open. */
  @Override
  public Future<Void> leaveGroup() {
    if (group == null) {
      return Future.succeededFuture();
    }
    // They may wait for a membership that will not come any more.
    changes.failWaiting(new StreamException(ErrorCode.SHUTTING_DOWN));
    return group.finish(false);
  }

  /** Stops reading; completes when a member has committed and left its group. */
  @Override
  public Future<Void> close(boolean forGood) {
    stream.close();
    changes.fail(
        new StreamException(ErrorCode.UNKNOWN_STREAM, "stream " + stream.id() + " is closed"));
    return group == null ? Future.succeededFuture() : group.finish(forGood);
  }

  @Override
  public Map<PartitionId, Position> positions() {
    return stream.isOpen() ? cursors.positionsByPartition() : Map.of();
  }

  public StreamCursors cursors() {
    return cursors;
  }

  public RecordStream stream() {
    return stream;
  }

  @Override
  public @Nullable String resumeToken() {
    return stream.isOpen() ? stream.resumeToken().toText() : null;
  }
}
