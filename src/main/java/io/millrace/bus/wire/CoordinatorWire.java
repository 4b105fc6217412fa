package io.millrace.bus.wire;

import static java.util.function.Function.identity;
import static java.util.stream.Collectors.toUnmodifiableMap;

import io.millrace.bus.request.Address;
import io.millrace.bus.request.BusMessage;
import io.millrace.bus.request.CoordinatorKind;
import io.millrace.bus.request.CoordinatorReply;
import io.millrace.bus.request.CoordinatorRequest;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.model.ErrorCode;
import io.millrace.model.TimeSource;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.GroupType;
import io.millrace.model.group.OpaqueBytes;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The conversion of requests to coordinators, and of their replies, to envelopes and back.
 *
 * <p>{@link GroupRequest.AwaitNews} is sent as a wait for a coordinator to load, with the request
 * as its body: nodes of older releases, which do not know it, ignore the body and answer at once.
 */
final class CoordinatorWire {
  // The numbers of the questions and answers that belong to no row.
  private static final int AWAIT = 1;
  private static final int FORGET = 2;
  private static final int LIST = 3;
  private static final int LOADED = 1;
  private static final int LISTED = 2;
  private static final int FAILED = 3;

  private static final int NONE = -1;

  private static final List<Row> ROWS =
      List.of(
          new Row(CoordinatorKind.GROUP, 0),
          new Row(CoordinatorKind.TRANSACTION, 4),
          new Row(CoordinatorKind.SCHEMA, 5),
          new Row(CoordinatorKind.SHARE, 6));

  private static final Map<CoordinatorKind, Row> BY_KIND =
      ROWS.stream().collect(toUnmodifiableMap(Row::kind, identity()));
  private static final Map<Integer, Row> BY_NUMBER =
      ROWS.stream().collect(toUnmodifiableMap(Row::number, identity()));

  private static final RecordShape FILTERS = shape(GroupFilter.class);
  private static final RecordShape GROUPS = shape(GroupList.class);

  /** Bodies have no deadlines. */
  private static final RemainingTime NO_TIME = new RemainingTime(TimeSource.SYSTEM);

  private CoordinatorWire() {}

  /**
   * The form of one kind's requests and responses between nodes.
   *
   * @param number the {@code what} of its questions and answers; a new row takes the next higher
   */
  private record Row(
      CoordinatorKind kind, int number, RecordShape requests, RecordShape responses) {
    Row(CoordinatorKind kind, int number) {
      this(kind, number, shape(kind.requestType()), shape(kind.responseType()));
    }
  }

  /** The envelope of a request. */
  record Question(
      long correlationId,
      Address<ReplyBatch> replyTo,
      int what,
      int partition,
      long deadlineNanos,
      OpaqueBytes body)
      implements FrameCodec.SentForm {
    @Override
    public BusMessage toMessage() {
      return request(this);
    }
  }

  /** The envelope of a reply. */
  record Answer(long correlationId, int what, ErrorCode error, String reason, OpaqueBytes body)
      implements FrameCodec.SentForm {
    @Override
    public BusMessage toMessage() {
      return reply(this);
    }
  }

  /** The filter of a request that lists groups. */
  record GroupFilter(Set<GroupState> states, Set<GroupType> types) {}

  /** A list of groups. */
  record GroupList(List<GroupReply.Listed> groups) {}

  static Question question(CoordinatorRequest request) {
    long id = request.correlationId();
    Address<ReplyBatch> replyTo = request.replyTo();
    return switch (request) {
      case CoordinatorRequest.Ask ask -> {
        Row row = row(ask.kind());
        int what = ask.request() instanceof GroupRequest.AwaitNews ? AWAIT : row.number();
        OpaqueBytes body = bytes(row.requests(), ask.request());
        yield new Question(id, replyTo, what, ask.partition(), ask.deadlineNanos(), body);
      }
      case CoordinatorRequest.AwaitLoaded await ->
          new Question(id, replyTo, AWAIT, await.partition(), 0, OpaqueBytes.EMPTY);
      case CoordinatorRequest.ListGroups list -> {
        OpaqueBytes body = bytes(FILTERS, new GroupFilter(list.states(), list.types()));
        yield new Question(id, replyTo, LIST, NONE, 0, body);
      }
      default -> new Question(id, replyTo, FORGET, NONE, 0, OpaqueBytes.EMPTY);
    };
  }

  static Answer answer(CoordinatorReply reply) {
    long id = reply.correlationId();
    return switch (reply) {
      case CoordinatorReply.Answered answered -> {
        Row row = row(answered.kind());
        OpaqueBytes body = bytes(row.responses(), answered.response());
        yield new Answer(id, row.number(), ErrorCode.NONE, "", body);
      }
      case CoordinatorReply.Listed listed ->
          new Answer(id, LISTED, ErrorCode.NONE, "", bytes(GROUPS, new GroupList(listed.groups())));
      case CoordinatorReply.Failed failed ->
          new Answer(id, FAILED, failed.error(), failed.reason(), OpaqueBytes.EMPTY);
      default -> new Answer(id, LOADED, ErrorCode.NONE, "", OpaqueBytes.EMPTY);
    };
  }

  private static Row row(CoordinatorKind kind) {
    return Objects.requireNonNull(BY_KIND.get(kind), kind.name());
  }

  private static Row row(int number, String message) {
    Row row = BY_NUMBER.get(number);
    if (row == null) {
      throw WireFormatError.of("unknown coordinator %s %s".formatted(message, number));
    }
    return row;
  }

  /** The converter of a body, whose schema has the name of its type. */
  private static RecordShape shape(Class<?> type) {
    return ShapeFactory.message(BusSchemas.named(type.getSimpleName()), type);
  }

  private static OpaqueBytes bytes(RecordShape shape, Object value) {
    WireOutput out = new WireOutput(NO_TIME);
    shape.write(value, out);
    return OpaqueBytes.of(out.toByteArray());
  }

  private static <T> T value(RecordShape shape, Class<T> type, OpaqueBytes body) {
    WireInput in = new WireInput(NO_TIME, body.array(), Unpooled.EMPTY_BUFFER);
    T value = in.read(shape, type);
    if (in.remaining() > 0) {
      throw WireFormatError.of("%s unexpected bytes".formatted(in.remaining()));
    }
    return value;
  }

  private static CoordinatorRequest request(Question wire) {
    long id = wire.correlationId();
    Address<ReplyBatch> replyTo = wire.replyTo();
    return switch (wire.what()) {
      case AWAIT ->
          wire.body().size() > 0
              ? ask(row(CoordinatorKind.GROUP), wire)
              : new CoordinatorRequest.AwaitLoaded(id, replyTo, wire.partition());
      case FORGET -> new CoordinatorRequest.Forget(id, replyTo);
      case LIST -> {
        GroupFilter filter = value(FILTERS, GroupFilter.class, wire.body());
        yield new CoordinatorRequest.ListGroups(id, replyTo, filter.states(), filter.types());
      }
      default -> ask(row(wire.what(), "request"), wire);
    };
  }

  private static CoordinatorRequest ask(Row row, Question wire) {
    return new CoordinatorRequest.Ask(
        wire.correlationId(),
        wire.replyTo(),
        row.kind(),
        wire.partition(),
        value(row.requests(), row.kind().requestType(), wire.body()),
        wire.deadlineNanos());
  }

  private static CoordinatorReply reply(Answer wire) {
    long id = wire.correlationId();
    return switch (wire.what()) {
      case LOADED -> new CoordinatorReply.Loaded(id);
      case LISTED ->
          new CoordinatorReply.Listed(id, value(GROUPS, GroupList.class, wire.body()).groups());
      case FAILED -> new CoordinatorReply.Failed(id, wire.error(), wire.reason());
      default -> {
        Row row = row(wire.what(), "reply");
        yield new CoordinatorReply.Answered(
            id, row.kind(), value(row.responses(), row.kind().responseType(), wire.body()));
      }
    };
  }
}
