package io.millrace.bus.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.bus.request.Address;
import io.millrace.bus.request.BusMessage;
import io.millrace.bus.request.ReplicaFetchReply;
import io.millrace.bus.request.ReplicaFetchRequest;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.bus.request.Scope;
import io.millrace.bus.request.ShardReply;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.record.BufferSlice;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordSlice;
import io.millrace.testing.MonotonicTime;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.EncoderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ReplicaWireTest {
  private static final long NOW = 5_000_000_000L;
  private static final long SECOND = 1_000_000_000L;
  private static final MonotonicTime STANDING = () -> NOW;
  private static final Address<ReplyBatch> LOOP =
      new Address<>("node.3.loop.1.mail", Scope.CLUSTER, ReplyBatch.class);
  private static final PartitionId PARTITION = new PartitionId(new TopicId(-7, 9), 4);

  private final BusCodec codec = new BusCodec(STANDING);

  static Stream<BusMessage> messagesWithoutRecords() {
    return Stream.of(
        request(new ReplicaFetchRequest.Entry(PARTITION, 3, 1L << 40, 17, -1, 12)),
        request(),
        new ReplicaFetchReply(6, 250, List.of()),
        new ReplicaFetchReply(
            7,
            0,
            List.of(
                new ReplicaFetchReply.Result(
                    PARTITION,
                    ErrorCode.NONE,
                    "",
                    3,
                    1L << 40,
                    9,
                    2,
                    1,
                    1L << 39,
                    Optional.empty()),
                ReplicaFetchReply.Result.failed(
                    PARTITION, ErrorCode.FENCED_LEADER_EPOCH, "3 is over, 4 is now", 12))),
        new ReplyBatch(List.of(new ReplicaFetchReply(8, 0, List.of()), new ShardReply.Woken(9))));
  }

  private static ReplicaFetchRequest request(ReplicaFetchRequest.Entry... entries) {
    return new ReplicaFetchRequest(
        5,
        LOOP,
        new NodeId(3),
        1L << 33,
        77,
        131_072,
        NOW + SECOND / 2,
        NOW + 2 * SECOND,
        List.of(entries));
  }

  @ParameterizedTest
  @MethodSource("messagesWithoutRecords")
  void shouldReadWhatItWrites(BusMessage message) {
    // when // then
    assertThat(codec.decodeFromWire(0, WireFrames.encoded(codec, message))).isEqualTo(message);
  }

  @ParameterizedTest
  @MethodSource("messagesWithoutRecords")
  void shouldRefuseEveryMessageThatIsCutOffOrTooLong(BusMessage message) {
    // when // then
    WireFrames.assertReadOnlyAsAWhole(codec, message);
  }

  @Test
  void shouldCarryTheTimeThatIsLeftAndNotADeadline() {
    // given
    Buffer sent = WireFrames.encoded(codec, request());
    BusCodec later = new BusCodec(laterBy(60 * SECOND));

    // when
    ReplicaFetchRequest read = (ReplicaFetchRequest) later.decodeFromWire(0, sent);

    // then
    assertThat(read.waitUntilNanos()).isEqualTo(NOW + 60 * SECOND + SECOND / 2);
    assertThat(read.deadlineNanos()).isEqualTo(NOW + 62 * SECOND);
  }

  @Test
  void shouldCarryBatchesRawInTheirOrderAndReleaseEachOnce() throws Exception {
    // given
    BufferSlice first = BufferSlice.of(batch("one"));
    BufferSlice second = BufferSlice.of(batch("another"));
    ReplicaFetchReply reply =
        new ReplicaFetchReply(1, 0, List.of(result(first), result(null), result(second)));

    // when
    ReplicaFetchReply read =
        (ReplicaFetchReply) codec.decodeFromWire(0, WireFrames.encoded(codec, reply));

    // then
    assertThat(first.references()).isZero();
    assertThat(second.references()).isZero();
    assertThat(read.results().get(1).slice()).isEmpty();
    assertThat(bytes(read.results().get(0))).isEqualTo(batch("one"));
    assertThat(bytes(read.results().get(2))).isEqualTo(batch("another"));
    assertThat(read.recordBytes()).isEqualTo(reply.recordBytes());
    read.discard();
  }

  @Test
  void shouldReadAllRecordsIntoTheArrayThatIsSent() {
    // given
    List<byte[]> targets = new ArrayList<>();
    List<ReplicaFetchReply.Result> results = new ArrayList<>();
    for (int partition = 0; partition < 5; partition++) {
      results.add(
          result(
              new HeldSlice(10_000) {
                @Override
                public int read(ByteBuffer target, long position) {
                  targets.add(target.array());
                  return target.remaining();
                }
              }));
    }

    // when
    Buffer sent = WireFrames.encoded(codec, new ReplicaFetchReply(1, 0, results));

    // then
    byte[] array = ((BufferInternal) sent).unwrap().array();
    assertThat(targets.stream().map(target -> target.length)).containsOnly(sent.length());
    assertThat(targets).hasSize(5).allSatisfy(target -> assertThat(target).isSameAs(array));
  }

  @Test
  void shouldReleaseEverySliceOnceWhenOneCannotBeRead() {
    // given
    BufferSlice before = BufferSlice.of(batch("one"));
    HeldSlice unreadable = new HeldSlice(100);
    BufferSlice behind = BufferSlice.of(batch("another"));
    ReplicaFetchReply reply =
        new ReplicaFetchReply(1, 0, List.of(result(before), result(unreadable), result(behind)));
    ReplyBatch mail =
        new ReplyBatch(List.of(new ShardReply.Woken(1), reply, new ShardReply.Woken(2)));

    // when
    BusMessage read = codec.decodeFromWire(0, WireFrames.encoded(codec, mail));

    // then
    assertThat(read)
        .isEqualTo(new ReplyBatch(List.of(new ShardReply.Woken(1), new ShardReply.Woken(2))));
    assertThat(before.references()).isZero();
    assertThat(unreadable.references()).isZero();
    assertThat(behind.references()).isZero();
  }

  @Test
  void shouldNotReleaseWhatItReads() {
    // given
    Buffer sent =
        WireFrames.encoded(codec, new ReplicaFetchReply(1, 0, List.of(result(slice("one")))));

    // when
    ReplicaFetchReply read = (ReplicaFetchReply) codec.decodeFromWire(0, sent);
    BufferSlice received = (BufferSlice) read.results().get(0).slice().orElseThrow();

    // then
    assertThat(received.references()).isEqualTo(1);
    read.discard();
    assertThat(received.references()).isZero();
  }

  @Test
  void shouldRefuseBytesThatAreNoWholeBatches() {
    // given
    Buffer sent =
        WireFrames.encoded(codec, new ReplicaFetchReply(1, 0, List.of(result(slice("one")))));
    // The length within the first batch, behind its base offset.
    int lengthAt = sent.length() - batch("one").remaining() + Long.BYTES;
    sent.setInt(lengthAt, sent.getInt(lengthAt) + 1);

    // when // then
    assertThatThrownBy(() -> codec.decodeFromWire(0, sent)).isInstanceOf(StreamException.class);
  }

  static Stream<GenericRecord> impossibleEntries() {
    return Stream.of(
        entry(1L, 2L, -1, 0, 0L, 0L, -1, 0L),
        entry(1L, 2L, 0, -1, 0L, 0L, -1, 0L),
        entry(1L, 2L, 0, 0, 5L, 6L, -1, 0L),
        entry(1L, 2L, 0, 0, 5L, ~6L, -1, 0L));
  }

  @ParameterizedTest
  @MethodSource("impossibleEntries")
  void shouldRefuseARequestThatNoFollowerMakes(GenericRecord entry) {
    // given
    Buffer sent = framed(fetch(3, entry));

    // when // then
    assertThatThrownBy(() -> codec.decodeFromWire(0, sent))
        .isInstanceOf(StreamException.class)
        .hasMessageContaining("malformed");
  }

  @Test
  void shouldRefuseARequestOfNobody() {
    // given
    Buffer sent = framed(fetch(-1));

    // when // then
    assertThatThrownBy(() -> codec.decodeFromWire(0, sent)).isInstanceOf(StreamException.class);
  }

  @Test
  void shouldRefuseASizeThatTheFrameDoesNotHold() {
    // given
    Schema reply = WireKind.REPLICA_FETCHED.envelope();
    Schema results = reply.getField("results").schema().getElementType();
    GenericRecord result =
        record(results, 1L, 2L, 0, 0, "", 3, 0L, 0L, 0L, -1, -1L, Integer.MAX_VALUE);
    Buffer sent = Buffer.buffer();
    BusCodec.appendHeader(
        sent, WireKind.REPLICA_FETCHED, avro(record(reply, 1L, 0, List.of(result))));

    // when // then
    assertThatThrownBy(() -> codec.decodeFromWire(0, sent))
        .isInstanceOf(StreamException.class)
        .hasMessageContaining("2147483647");
  }

  private static GenericRecord record(Schema schema, Object... values) {
    GenericRecord record = new GenericData.Record(schema);
    schema.getFields().forEach(field -> record.put(field.pos(), values[field.pos()]));
    return record;
  }

  private static GenericRecord entry(Object... values) {
    Schema entries = WireKind.REPLICA_FETCH.envelope().getField("entries").schema();
    return record(entries.getElementType(), values);
  }

  private static GenericRecord fetch(int replica, GenericRecord... entries) {
    return record(
        WireKind.REPLICA_FETCH.envelope(),
        1L,
        LOOP.value(),
        replica,
        1L,
        1L,
        1,
        0,
        1_000,
        List.of(entries));
  }

  private static byte[] avro(GenericRecord record) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    BinaryEncoder encoder = EncoderFactory.get().directBinaryEncoder(bytes, null);
    try {
      new GenericDatumWriter<>(record.getSchema()).write(record, encoder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static Buffer framed(GenericRecord fetch) {
    Buffer buffer = Buffer.buffer();
    BusCodec.appendHeader(buffer, WireKind.REPLICA_FETCH, avro(fetch));
    return buffer;
  }

  private static MonotonicTime laterBy(long nanos) {
    return () -> NOW + nanos;
  }

  private static ReplicaFetchReply.Result result(RecordSlice slice) {
    return new ReplicaFetchReply.Result(
        PARTITION,
        ErrorCode.NONE,
        "",
        3,
        0,
        9,
        0,
        -1,
        ReplicaFetchReply.NOT_DIVERGING,
        Optional.ofNullable(slice));
  }

  private static BufferSlice slice(String value) {
    return BufferSlice.of(batch(value));
  }

  private static ByteBuffer bytes(ReplicaFetchReply.Result result) throws Exception {
    RecordSlice slice = result.slice().orElseThrow();
    ByteBuffer bytes = ByteBuffer.allocate(slice.sizeBytes());
    slice.read(bytes, 0);
    return bytes.flip();
  }

  private static ByteBuffer batch(String value) {
    RecordBatchBuilder builder = new RecordBatchBuilder(CompressionType.NONE, 256);
    builder.append(1, (byte[]) null, value.getBytes(StandardCharsets.UTF_8), List.of());
    return builder.build();
  }
}
