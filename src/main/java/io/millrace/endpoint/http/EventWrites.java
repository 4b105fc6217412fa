package io.millrace.endpoint.http;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.write.RecordEncoder;
import io.millrace.endpoint.session.write.RecordRules;
import io.millrace.endpoint.session.write.WrittenKeys;
import io.millrace.input.EventFormat;
import io.millrace.input.EventSplitter;
import io.millrace.input.EventSplitter.Event;
import io.millrace.input.OtlpRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.image.TopicImage;
import io.millrace.model.quota.QuotaKey;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.protocol.stream.message.PlainRecord;
import io.millrace.protocol.stream.message.ProduceRecords;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ObjIntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The handler of {@code POST /v1/topics/{topic}/events}. It makes a record of each event, checks
 * all of them, and only then writes them as {@link RecordWrites} does.
 *
 * <p>Threading: one event loop.
 */
final class EventWrites {
  /** The way in which the checks of all endpoints name a record of a request. */
  private static final Pattern RECORD = Pattern.compile("^record (\\d+)");

  private final SessionLoop loop;
  private final EventBodies bodies;
  private final RecordWrites writes;
  private final SessionRequests requests;

  EventWrites(SessionLoop loop, EventBodies bodies) {
    this.loop = loop;
    this.bodies = bodies;
    this.writes = new RecordWrites(loop);
    this.requests = new SessionRequests(loop);
  }

  /** The parameters of a request. */
  private record Options(
      EventFormat format,
      @Nullable String keyField,
      @Nullable ByteBuffer key,
      @Nullable Integer partition,
      int schemaId,
      boolean encodes,
      int acks,
      int timeoutMs) {
    static Options of(HttpServerRequest request) {
      RecordWrites.refuseMisplaced(request, true);
      String keyField = request.getParam("keyField");
      byte[] key = RecordWrites.key(request);
      if (keyField != null && (key != null || keyField.isEmpty())) {
        throw StreamException.ofPublic(
            ErrorCode.INVALID_REQUEST, "keyField must name a field, and cannot be used with key");
      }
      int partition = ReadQuery.number(request, "partition", -1, Integer.MAX_VALUE);
      int schemaId = ReadQuery.number(request, "schemaId", 0, Integer.MAX_VALUE);
      return new Options(
          EventBodies.format(request),
          keyField,
          key == null ? null : ByteBuffer.wrap(key),
          partition < 0 ? null : partition,
          schemaId,
          ContentDecoder.isAsked("encode", request.getParam("encode")) || schemaId > 0,
          RecordWrites.acks(request.getParam("acks", "all")),
          ReadQuery.number(request, "timeoutMs", 0, RecordWrites.MAX_TIMEOUT_MS));
    }
  }

  void handle(RoutingContext context, ClientAccess access) {
    Options options = Options.of(context.request());
    TopicImage topic = TopicRoutes.topic(context, Operation.WRITE, access.filteringKeys());
    access.quotas().require(QuotaKey.PRODUCER_BYTE_RATE);
    decode(context, access, topic, options, bodies.claimedBytes(context));
  }

  private void decode(
      RoutingContext context,
      ClientAccess access,
      TopicImage topic,
      Options options,
      int maxBytes) {
    requests.decode(
        context, access, maxBytes, () -> handle(context, access, topic, options, maxBytes));
  }

  private void handle(
      RoutingContext context,
      ClientAccess access,
      TopicImage topic,
      Options options,
      int maxBytes) {
    // Only a write is charged by its session.
    AtomicInteger unchargedBytes = new AtomicInteger(BodyReader.bytes(context).readableBytes());
    EventBodies.Content content = null;
    try {
      content =
          bodies.content(
              context, maxBytes, bytes -> unchargedBytes.accumulateAndGet(bytes, Math::max));
      if (content == null) {
        // Its last member has claimed only its own size. The next attempt is charged.
        unchargedBytes.set(0);
        decode(context, access, topic, options, bodies.limitBytes());
        return;
      }
      List<Event> events =
          split(
              content.bytes().array(),
              options,
              RecordRules.maxValueBytes(loop, access, topic, options.key()),
              RejectedEvents.of(context));
      if (events.isEmpty()) {
        answerEmpty(context);
      } else {
        write(context, access, topic, options, events, content.frame());
        unchargedBytes.set(0);
      }
    } finally {
      access.quotas().use(QuotaKey.PRODUCER_BYTE_RATE, unchargedBytes.get());
      if (content != null) {
        content.frame().release();
      }
    }
  }

  private static void answerEmpty(RoutingContext context) {
    JsonReply.send(
        context, 200, RejectedEvents.describe(context, new JsonObject().put("results", List.of())));
  }

  private List<Event> split(
      byte[] body, Options options, int maxValueBytes, RejectedEvents rejected) {
    int maxEvents = bodies.maxEvents();

    List<Event> events =
        EventSplitter.split(
            body,
            options.format(),
            options.keyField(),
            maxEvents,
            rejected.skips() ? rejected::add : null);
    if (events.size() != 1 || options.format() != EventFormat.JSON || options.encodes()) {
      return events;
    }
    Event only = events.get(0);
    return OtlpRequest.divide(only.value(), maxValueBytes).stream()
        .map(part -> new Event(only.index(), only.line(), only.key(), part))
        .toList();
  }

  private void write(
      RoutingContext context,
      ClientAccess access,
      TopicImage topic,
      Options options,
      List<Event> events,
      ByteBuf frame) {
    long repeatedBytes =
        (long) RecordRules.stampBytes(access, topic)
            + (options.key() == null ? 0 : options.key().remaining());
    bodies.requireFits(frame.readableBytes() + repeatedBytes * events.size());
    List<PlainRecord> plain = new ArrayList<>(events.size());
    for (Event event : events) {
      ByteBuffer key = options.key() == null ? event.key() : options.key().duplicate();
      plain.add(new PlainRecord(key, event.value(), List.of(), null, options.partition()));
    }
    BitSet skipped = new BitSet();
    ObjIntConsumer<StreamException> onInvalid =
        (refusal, index) -> {
          if (!skipped.get(index)) {
            RejectedEvents.of(context).add(namingLine(refusal, options.format(), events));
            skipped.set(index);
          }
        };
    Future<List<PlainRecord>> encoded =
        options.encodes()
            ? new RecordEncoder(loop, access, topic, onInvalid)
                .encode(plain, options.schemaId(), options.timeoutMs())
            : Future.succeededFuture(plain);
    frame.retain();
    encoded
        .map(
            records -> {
              WrittenKeys.requireTopic(access, topic.name().value(), records);
              RecordRules.check(loop, access, topic, records, onInvalid);
              List<PlainRecord> valid = without(skipped, records);
              if (valid.isEmpty()) {
                access.quotas().use(QuotaKey.PRODUCER_BYTE_RATE, frame.readableBytes());
                answerEmpty(context);
              } else {
                RejectedEvents.of(context).onPassedOn();
                ProduceRecords message =
                    new ProduceRecords(
                        0L, topic.name().value(), valid, options.acks(), options.timeoutMs());
                writes.writeRecords(context, access, topic, message, frame);
              }
              return valid;
            })
        .onFailure(
            cause -> {
              access.quotas().use(QuotaKey.PRODUCER_BYTE_RATE, frame.readableBytes());
              context.fail(
                  cause instanceof StreamException refusal
                      ? namingLine(refusal, options.format(), events)
                      : cause);
            })
        .onComplete(passedOn -> frame.release());
  }

  private static List<PlainRecord> without(BitSet skipped, List<PlainRecord> records) {
    return skipped.isEmpty()
        ? records
        : IntStream.range(0, records.size())
            .filter(index -> !skipped.get(index))
            .mapToObj(records::get)
            .toList();
  }

  /** The sender knows lines, and not the positions of records. */
  private static StreamException namingLine(
      StreamException refusal, EventFormat format, List<Event> events) {
    Matcher record = RECORD.matcher(String.valueOf(refusal.getMessage()));
    if (!record.lookingAt()) {
      return refusal;
    }
    Event event = events.get(Integer.parseInt(record.group(1)));
    String place = format.place(event.index(), event.line());
    return refusal.reworded(text -> RECORD.matcher(text).replaceFirst(place));
  }
}
