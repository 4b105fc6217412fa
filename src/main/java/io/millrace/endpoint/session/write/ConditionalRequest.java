package io.millrace.endpoint.session.write;

import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.Operation.WRITE;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.bus.client.KeyClient;
import io.millrace.bus.client.LatestRecord;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.KeyPartitions;
import io.millrace.endpoint.session.KeyedWrites;
import io.millrace.endpoint.session.OldRecords;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.search.KeyLookup;
import io.millrace.model.Acks;
import io.millrace.model.ClientCondition;
import io.millrace.model.ErrorCode;
import io.millrace.model.KeyOffsets;
import io.millrace.model.KeyResult;
import io.millrace.model.StreamException;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.message.ConditionFailed;
import io.millrace.protocol.stream.message.PlainRecord;
import io.millrace.protocol.stream.message.ProduceIf;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * One produceIf request. A conflict tells a key's offset, so that condition needs the right to
 * read, and a key that the client's ticket hides is reported as absent.
 *
 * <p>Threading: its session's.
 */
public final class ConditionalRequest {
  private static final ClientCondition BEHIND_TOMBSTONE =
      new ClientCondition.KeyOffset(KeyResult.DELETED);

  private final EndpointProducers producers;
  private final StreamSession session;
  private final SessionLoop loop;
  private final ClientAccess access;
  private final ProduceIf message;
  private final TopicImage topic;

  /**
   * @throws StreamException if the client lacks a right, or there is no such topic
   */
  public ConditionalRequest(
      StreamSession session, EndpointProducers producers, ProduceIf message, ClientAccess access) {
    this.producers = producers;
    this.session = session;
    this.loop = session.loop();
    this.access = access.filteringKeys();
    this.message = message;
    this.topic = WrittenKeys.admit(access, message.getTopic(), message.getRecords());
    if (message.getIfKeyOffset() != null) {
      this.access.require(READ, TOPIC, message.getTopic());
    }
  }

  /**
   * Passes the records on; the frame that they are views of is kept until they have a result.
   *
   * @throws StreamException if the request is invalid
   */
  public void begin(ByteBuf frame) {
    begin(frame, null);
  }

  /** Begins as above; with an id, as a produceWithId. */
  void begin(ByteBuf frame, @Nullable MessageId messageId) {
    session.requireNotDraining();
    Promise<PlainPart> done = Promise.promise();
    ClientCondition condition = condition();
    long deadlineNanos = Request.deadline(loop, message.getTimeoutMs());
    IntFunction<PlainPart> newPart =
        partition -> {
          PlainPart part = new PlainPart(partition, Acks.ALL, deadlineNanos, done::complete);
          part.require(condition);
          return part;
        };
    PlainPart usual = onlyPart(newPart);
    long costBytes = PlainRequest.costBytes(frame.readableBytes(), message.getRecords().size());
    producers.reserve(costBytes);
    Request request = Request.begin(session, message, frame.readableBytes());
    frame.retain();
    Runnable release =
        () -> {
          producers.release(costBytes);
          frame.release();
        };
    done.future().onSuccess(settled -> answer(settled, request, release));
    List<PlainRecord> records = message.getRecords();
    boolean isNamed = records.stream().anyMatch(record -> record.getPartition() != null);
    if (message.getIfEndOffset() != null) {
      session.routing.onWriteIfEndOffset(topic, records);
    }
    Future<Boolean> rekeyed = takeStoredKey(deadlineNanos);
    KeyPartitions keys = new KeyPartitions(loop, topic, isNamed ? List.of() : records, true);
    turn(rekeyed, keys, deadlineNanos, done.future())
        .map(
            isMoved -> {
              access.requireStill(WRITE, TOPIC, message.getTopic());
              PlainPart part = isMoved || rekeyed.result() ? onlyPart(newPart) : usual;
              part.require(guarded(condition, keys));
              return part;
            })
        .onSuccess(part -> producers.add(topic, part, messageId))
        .onFailure(
            cause -> {
              release.run();
              request.fail(cause);
              done.tryFail(cause);
            });
  }

  /** Completes when the records may be passed on, with whether they were given a partition. */
  private Future<Boolean> turn(
      Future<?> rekeyed, KeyPartitions keys, long deadlineNanos, Future<?> done) {
    KeyedWrites keyed = session.streams().writes;
    return keyed.concerns(topic) || !rekeyed.succeeded()
        ? Future.future(turn -> keyed.add(rekeyed, List.of(keys), deadlineNanos, done, turn))
        : Future.succeededFuture(false);
  }

  /**
   * Replaces a key that lacks its schema by the form in which it is stored, as a lookup finds it.
   * The condition would otherwise take the row for absent. Completes with whether it has changed.
   */
  private Future<Boolean> takeStoredKey(long deadlineNanos) {
    List<PlainRecord> records = message.getRecords();
    ByteBuffer key = records.getFirst().getKey();
    RecordEncoder encoder = new RecordEncoder(loop, access, topic);
    if (message.getIfKeyOffset() == null
        || !encoder.lacksSchema(key, PlainBatch.headers(records.getFirst()))) {
      return Future.succeededFuture(false);
    }
    return encoder
        .storedKey(key, deadlineNanos)
        .map(
            stored -> {
              records.forEach(record -> record.put("key", stored));
              WrittenKeys.requireTopic(access, message.getTopic(), records);
              return !stored.equals(key);
            });
  }

  /**
   * The condition for the partition that was chosen. Once that forgets the key's tombstone, other
   * writers create the key in another partition, so this one must not create it too.
   */
  private ClientCondition guarded(ClientCondition condition, KeyPartitions keys) {
    return condition.offset() == KeyOffsets.ABSENT && keys.hasMisplacedKey()
        ? BEHIND_TOMBSTONE
        : condition;
  }

  private ClientCondition condition() {
    Long keyOffset = message.getIfKeyOffset();
    Long endOffset = message.getIfEndOffset();
    List<PlainRecord> records = message.getRecords();
    if (records.isEmpty()) {
      throw invalid("a conditional write has no records");
    } else if (keyOffset != null && endOffset == null) {
      KeyClient.requireIndex(topic);
      ByteBuffer key = records.get(0).getKey();
      if (key == null || !records.stream().allMatch(record -> key.equals(record.getKey()))) {
        throw invalid("with ifKeyOffset, all records need one and the same key");
      }
      return ClientCondition.KeyOffset.given(keyOffset);
    } else if (keyOffset == null && endOffset != null) {
      if (topic.partitions().size() > 1
          && records.stream().anyMatch(record -> record.getPartition() == null)) {
        throw invalid("with ifEndOffset, each record has to name its partition");
      }
      return new ClientCondition.EndOffset(endOffset);
    }
    throw invalid("expected either ifKeyOffset or ifEndOffset");
  }

  private PlainPart onlyPart(IntFunction<PlainPart> newPart) {
    Map<Integer, PlainPart> parts =
        PlainRequest.split(producers, topic, message.getRecords(), newPart);
    if (parts.size() > 1) {
      throw invalid("the records are for the partitions " + parts.keySet() + ", expected one");
    }
    return parts.values().iterator().next();
  }

  private static StreamException invalid(String text) {
    return new StreamException(ErrorCode.INVALID_REQUEST, text);
  }

  private void answer(PlainPart part, Request request, Runnable release) {
    producers.settled(part);
    if (part.error() == ErrorCode.APPEND_CONDITION_FAILED) {
      if (BEHIND_TOMBSTONE.equals(part.condition()) && part.actualOffset() == KeyOffsets.ABSENT) {
        release.run();
        request.fail(
            new StreamException(
                ErrorCode.KEY_INDEX_BEHIND,
                at(part) + "the key has just left this partition; nothing was written, so retry"));
        return;
      }
      request.answer(
          Future.succeededFuture().compose(begun -> shownOffset(part)),
          offset -> conflict(part, offset),
          release);
      return;
    }
    release.run();
    if (part.error() == ErrorCode.NONE) {
      OldRecords.check(session, topic, message.getRecords());
      request.succeed(PlainRequest.reply(message.getRequestId(), List.of(part)));
    } else {
      request.refuseRecords(
          topic.name().value(), StreamException.ofBatch(part.error(), at(part) + part.reason()));
    }
  }

  private Future<Long> shownOffset(PlainPart part) {
    if (message.getIfKeyOffset() == null) {
      return Future.succeededFuture(part.actualOffset());
    }
    access.requireStill(READ, TOPIC, message.getTopic());
    return access.identity().scope() != null
        ? new KeyLookup(loop, access, topic, null, message.getTimeoutMs())
            .visible(message.getRecords().get(0).getKey(), OptionalInt.of(part.partition))
            .map(found -> found.map(LatestRecord.Found::offset).orElse(-1L))
        : Future.succeededFuture(part.actualOffset());
  }

  private ConditionFailed conflict(PlainPart part, long offset) {
    String reason =
        message.getIfKeyOffset() != null && access.identity().scope() != null
            ? "the key's latest offset is not " + message.getIfKeyOffset() + "; nothing was written"
            : part.reason();
    return new ConditionFailed(message.getRequestId(), part.partition, offset, at(part) + reason);
  }

  private String at(PlainPart part) {
    return "partition " + part.partition + " of '" + topic.name() + "': ";
  }
}
