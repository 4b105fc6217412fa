package io.millrace.endpoint.session.handler;

import static io.millrace.model.access.Operation.READ;

import io.millrace.bus.client.LatestRecord.Found;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.KeyPartitions;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.search.Finding;
import io.millrace.endpoint.session.search.HistoryRead;
import io.millrace.endpoint.session.search.KeyLookup;
import io.millrace.endpoint.session.search.RowRead;
import io.millrace.endpoint.session.search.TimeBounds;
import io.millrace.endpoint.session.write.ConditionalRequest;
import io.millrace.endpoint.session.write.EndpointProducers;
import io.millrace.endpoint.session.write.PlainRequest;
import io.millrace.endpoint.session.write.RecordEncoder;
import io.millrace.filter.Query;
import io.millrace.model.access.Operation;
import io.millrace.model.collection.Buffers;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.message.GetHistory;
import io.millrace.protocol.stream.message.GetHistoryBetween;
import io.millrace.protocol.stream.message.GetLatest;
import io.millrace.protocol.stream.message.GetLatestDecoded;
import io.millrace.protocol.stream.message.HistoryGap;
import io.millrace.protocol.stream.message.HistoryRecord;
import io.millrace.protocol.stream.message.HistoryReply;
import io.millrace.protocol.stream.message.KeysLocated;
import io.millrace.protocol.stream.message.LatestDecoded;
import io.millrace.protocol.stream.message.LatestReply;
import io.millrace.protocol.stream.message.ListRows;
import io.millrace.protocol.stream.message.LocateKeys;
import io.millrace.protocol.stream.message.PlainHeader;
import io.millrace.protocol.stream.message.PlainRecord;
import io.millrace.protocol.stream.message.ProduceIf;
import io.millrace.protocol.stream.message.RowsListed;
import io.millrace.protocol.stream.message.TableRow;
import io.millrace.record.RecordReader;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.avro.specific.SpecificRecord;

/** The handlers of lookups by key and of conditional writes. */
final class KeyHandlers {
  private final EndpointProducers producers;

  KeyHandlers(EndpointProducers producers) {
    this.producers = producers;
  }

  void produceIf(StreamSession session, ProduceIf message, ByteBuf frame, ClientAccess access) {
    new ConditionalRequest(session, producers, message, access).begin(frame);
  }

  void locateKeys(StreamSession session, LocateKeys message, ByteBuf frame, ClientAccess access) {
    SessionLoop loop = session.loop();
    List<PlainRecord> records = message.getRecords();
    // A ticket that limits writes cannot send batches, so it has no use for the answer.
    TopicImage topic = access.requireTopic(Operation.WRITE, message.getTopic());
    session.requireNotDraining();
    long costBytes = PlainRequest.costBytes(frame.readableBytes(), records.size());
    producers.reserve(costBytes);
    Request request = Request.begin(session, message, frame.readableBytes());
    frame.retain();
    request.answer(
        new KeyPartitions(loop, topic, records, false)
            .find(Request.deadline(loop, message.getTimeoutMs())),
        partitions -> new KeysLocated(message.getRequestId(), partitions),
        () -> {
          producers.release(costBytes);
          frame.release();
        });
  }

  static void getLatest(
      StreamSession session, GetLatest message, ByteBuf frame, ClientAccess client) {
    ClientAccess access = client.filteringKeys();
    SessionLoop loop = session.loop();
    TopicImage topic = access.requireTopic(READ, message.getTopic());
    KeyLookup lookup =
        new KeyLookup(loop, access, topic, message.getSelect(), message.getTimeoutMs());
    RecordEncoder encoder = new RecordEncoder(loop, access, topic);
    ByteBuffer key = message.getKey();
    Request request = beginLookup(session, message, frame, topic);
    frame.retain();
    request.answer(
        lookup
            .readAs(session.streams().takeSchemaVersion(message))
            .compose(begun -> lookup.find(key, message.getPartition()))
            .compose(
                found ->
                    found.isEmpty() && encoder.lacksSchema(key, List.of())
                        ? encoder.find(
                            lookup, key, /* mayBeStoredBytes= */ true, message.getPartition())
                        : Future.succeededFuture(found)),
        found ->
            found.isEmpty()
                ? new LatestReply(message.getRequestId(), -1, -1L, -1L, null, List.of())
                : reply(message.getRequestId(), found.get()),
        frame::release);
  }

  static void getLatestDecoded(
      StreamSession session, GetLatestDecoded message, ByteBuf frame, ClientAccess client) {
    ClientAccess access = client.filteringKeys();
    TopicImage topic = access.requireTopic(READ, message.getTopic());
    KeyLookup lookup =
        new KeyLookup(session.loop(), access, topic, message.getSelect(), message.getTimeoutMs());
    RecordEncoder encoder = new RecordEncoder(session.loop(), access, topic);
    Request request = beginLookup(session, message, frame, topic);
    frame.retain();
    request.answer(
        lookup
            .readAs(session.streams().takeSchemaVersion(message))
            .compose(
                chosen ->
                    encoder.find(
                        lookup,
                        message.getKey(),
                        /* mayBeStoredBytes= */ false,
                        message.getPartition()))
            .compose(
                found ->
                    found.isEmpty()
                        ? Future.succeededFuture(Optional.<Buffer>empty())
                        : lookup.toJson(found.get(), true).map(Optional::of)),
        json -> new LatestDecoded(message.getRequestId(), json.map(Buffer::toString).orElse(null)),
        frame::release);
  }

  static void getHistory(
      StreamSession session, GetHistory message, ByteBuf frame, ClientAccess client) {
    GetHistoryBetween unbounded =
        new GetHistoryBetween(
            message.getRequestId(),
            message.getTopic(),
            message.getKey(),
            null,
            null,
            message.getForward(),
            message.getCursor(),
            message.getLimit(),
            message.getSelect(),
            message.getDecode(),
            message.getTimeoutMs());
    readHistory(session, message, unbounded, frame, client);
  }

  static void getHistoryBetween(
      StreamSession session, GetHistoryBetween message, ByteBuf frame, ClientAccess client) {
    readHistory(session, message, message, frame, client);
  }

  /**
   * @param sent the message as the client has sent it, under whose name it is counted
   */
  private static void readHistory(
      StreamSession session,
      SpecificRecord sent,
      GetHistoryBetween message,
      ByteBuf frame,
      ClientAccess client) {
    ClientAccess access = client.filteringKeys();
    TopicImage topic = access.requireTopic(READ, message.getTopic());
    HistoryRead read =
        new HistoryRead(
            session.loop(),
            access,
            topic,
            new HistoryRead.Options(
                !message.getForward(),
                message.getCursor(),
                new TimeBounds(message.getFromMs(), message.getToMs()),
                message.getLimit(),
                session.isolation(),
                message.getTimeoutMs()));
    Query all = Query.of(null, message.getSelect());
    ByteBuffer key = ByteBuffer.wrap(Buffers.toArray(message.getKey()));
    Request request = beginLookup(session, sent, frame, topic);
    Future<?> versioned = read.readAs(session.streams().takeSchemaVersion(sent));
    RecordEncoder encoder = new RecordEncoder(session.loop(), access, topic);
    if (message.getDecode()) {
      request.answer(
          encoder
              .withKey(all, key, /* mayBeStoredBytes= */ false)
              .compose(versioned::map)
              .compose(read::read)
              .compose(
                  page ->
                      read.toJson(page.records(), true)
                          .map(json -> historyReply(message, page, List.of(), json))),
          reply -> reply);
    } else {
      Future<Query> ofKey =
          encoder.lacksSchema(key, List.of())
              ? encoder.withKey(all, key, /* mayBeStoredBytes= */ true)
              : Future.succeededFuture(all.withStoredKeys(List.of(key), List.of(key)));
      request.answer(
          ofKey.compose(versioned::map).compose(read::read),
          page -> historyReply(message, page, page.records(), List.of()));
    }
  }

  private static HistoryReply historyReply(
      GetHistoryBetween asked,
      HistoryRead.Page page,
      List<Finding.Match> plain,
      List<Buffer> decoded) {
    return new HistoryReply(
        asked.getRequestId(),
        plain.stream().map(KeyHandlers::historyRecord).toList(),
        decoded.stream().map(Buffer::toString).toList(),
        page.gaps().stream()
            .map(
                gap ->
                    new HistoryGap(
                        gap.partition(), gap.offset(), gap.nextOffset(), gap.cause().text()))
            .toList(),
        page.previous(),
        page.next(),
        page.hasMore());
  }

  private static HistoryRecord historyRecord(Finding.Match match) {
    try (RecordReader record = match.read()) {
      return new HistoryRecord(
          match.partition(), match.offset(), match.timestampMs(), record.value(), headers(record));
    }
  }

  static void listRows(
      StreamSession session, ListRows message, ByteBuf frame, ClientAccess client) {
    ClientAccess access = client.filteringKeys();
    TopicImage topic = access.requireTopic(READ, message.getTopic());
    ByteBuffer prefix = message.getPrefix();
    RowRead read =
        new RowRead(
            session.loop(),
            access,
            topic,
            new RowRead.Options(
                prefix == null ? OpaqueBytes.EMPTY : OpaqueBytes.copyOf(prefix),
                message.getDecode(),
                message.getCursor(),
                message.getLimit(),
                message.getSelect(),
                message.getTimeoutMs()));
    Request request = beginLookup(session, message, frame, topic);
    request.answer(
        read.readAs(session.streams().takeSchemaVersion(message))
            .compose(chosen -> read.read())
            .compose(
                page ->
                    message.getDecode()
                        ? read.toJson(page.rows(), true)
                            .map(json -> rowsListed(message, page, List.of(), json))
                        : Future.succeededFuture(
                            rowsListed(message, page, page.rows(), List.of()))),
        reply -> reply);
  }

  private static RowsListed rowsListed(
      ListRows asked, RowRead.Page page, List<Finding.Match> plain, List<Buffer> decoded) {
    return new RowsListed(
        asked.getRequestId(),
        plain.stream().map(KeyHandlers::tableRow).toList(),
        decoded.stream().map(Buffer::toString).toList(),
        page.next(),
        page.hasMore());
  }

  private static TableRow tableRow(Finding.Match row) {
    try (RecordReader record = row.read()) {
      return new TableRow(
          row.partition(),
          row.offset(),
          row.timestampMs(),
          record.key(),
          record.value(),
          headers(record));
    }
  }

  /** The answer counts as if it had the largest size, so that few large ones are under way. */
  private static Request beginLookup(
      StreamSession session, SpecificRecord message, ByteBuf frame, TopicImage topic) {
    long sizeBytes =
        (long) frame.readableBytes()
            + session.loop().settings().ofTopic(topic).get(TopicSettings.MAX_MESSAGE_BYTES);
    return Request.begin(session, message, (int) Math.min(Integer.MAX_VALUE, sizeBytes));
  }

  private static LatestReply reply(long requestId, Found found) {
    try (RecordReader record = KeyLookup.read(found)) {
      return new LatestReply(
          requestId,
          found.partition(),
          found.offset(),
          record.timestampMs(),
          record.value(),
          headers(record));
    }
  }

  private static List<PlainHeader> headers(RecordReader record) {
    List<PlainHeader> headers = new ArrayList<>();
    record.headers().forEach(header -> headers.add(new PlainHeader(header.key(), header.value())));
    return headers;
  }
}
