package io.millrace.endpoint.session.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.SessionFixture;
import io.millrace.protocol.stream.message.Gap;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.Progress;
import io.millrace.protocol.stream.message.Records;
import io.millrace.protocol.stream.message.StartOffset;
import io.millrace.protocol.stream.message.SubscribeFiltered;
import io.millrace.protocol.stream.message.Subscribed;
import io.millrace.record.RecordReader;
import io.millrace.record.StoredRecords;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.avro.specific.SpecificRecord;

/** A client with one filtered stream of the topic {@code t}, and what it has been told. */
final class FilteredReader {
  final SessionFixture.Client client;

  /** The records of each partition, as {@code key=value} or a key alone, by their offsets. */
  final Map<Integer, NavigableMap<Long, String>> records = new TreeMap<>();

  final Map<Integer, Long> positions = new TreeMap<>();
  final Map<Integer, Integer> epochs = new TreeMap<>();

  /** The offsets from which it should have every match. A truncation can lower them. */
  final Map<Integer, Long> starts = new TreeMap<>();

  final List<SpecificRecord> others = new ArrayList<>();
  long usedCredit;
  private final ByteArrayOutputStream joined = new ByteArrayOutputStream();

  FilteredReader(SessionFixture.Client client, SubscribeFiltered.Builder subscribe) {
    this.client = client;
    client.send(subscribe.build());
  }

  static SubscribeFiltered.Builder subscription(String start, String where) {
    return SubscribeFiltered.newBuilder()
        .setStreamId(1)
        .setTopics(List.of("t"))
        .setStart(start)
        .setOffsets(List.of())
        .setWhere(where)
        .setCreditRecords(1_000_000)
        .setCreditBytes(1 << 30);
  }

  /** Takes what has arrived; no record may come below a position that was told. */
  FilteredReader read() {
    for (SpecificRecord message : client.transport.take()) {
      if (message instanceof Records batch) {
        take(batch);
        continue;
      }
      others.add(message);
      if (message instanceof Progress progress) {
        progress.getPositions().forEach(this::moveTo);
      } else if (message instanceof Subscribed subscribed) {
        subscribed.getPositions().forEach(this::moveTo);
        positions.forEach(starts::putIfAbsent);
      } else if (message instanceof Gap gap && gap.getCause().equals("truncation")) {
        goBack(gap.getPartition(), gap.getToOffset());
      }
    }
    return this;
  }

  private void goBack(int partition, long offset) {
    records.getOrDefault(partition, new TreeMap<>()).tailMap(offset).clear();
    positions.put(partition, offset);
    starts.merge(partition, offset, Math::min);
  }

  private void moveTo(Position position) {
    moveTo(position.getPartition(), position.getNextOffset());
    epochs.put(position.getPartition(), position.getLeaderEpoch());
  }

  private void take(Records message) {
    byte[] part = new byte[message.getBatches().remaining()];
    message.getBatches().get(part);
    joined.writeBytes(part);
    usedCredit += message.getCreditRecords();
    if (message.getMore()) {
      return;
    }
    int partition = message.getPartition();
    epochs.put(partition, message.getLeaderEpoch());
    try (StoredRecords stored = new StoredRecords(ByteBuffer.wrap(joined.toByteArray()), 0, 0, 0)) {
      for (; stored.hasMore(); stored.skip()) {
        stored.requireUndamaged();
        RecordReader one = stored.current();
        moveTo(partition, one.offset());
        moveTo(partition, one.offset() + 1);
        String value = one.value() == null ? "" : "=" + StandardCharsets.UTF_8.decode(one.value());
        String key = one.key() == null ? "" : StandardCharsets.UTF_8.decode(one.key()).toString();
        records.computeIfAbsent(partition, first -> new TreeMap<>()).put(one.offset(), key + value);
      }
    }
    joined.reset();
    moveTo(partition, message.getNextOffset());
  }

  private void moveTo(int partition, long offset) {
    assertThat(offset).isGreaterThanOrEqualTo(positions.getOrDefault(partition, 0L));
    positions.put(partition, offset);
  }

  List<String> all() {
    return read().records.values().stream().flatMap(one -> one.values().stream()).toList();
  }

  <T> List<T> told(Class<T> kind) {
    return read().others.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  /** The offsets from which another stream continues. */
  List<StartOffset> offsets() {
    return read().positions.entrySet().stream()
        .map(one -> new StartOffset("t", one.getKey(), one.getValue()))
        .toList();
  }
}
