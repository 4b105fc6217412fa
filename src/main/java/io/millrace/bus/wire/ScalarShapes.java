package io.millrace.bus.wire;

import static org.apache.avro.Schema.Type.ARRAY;
import static org.apache.avro.Schema.Type.BOOLEAN;
import static org.apache.avro.Schema.Type.BYTES;
import static org.apache.avro.Schema.Type.DOUBLE;
import static org.apache.avro.Schema.Type.INT;
import static org.apache.avro.Schema.Type.LONG;
import static org.apache.avro.Schema.Type.MAP;
import static org.apache.avro.Schema.Type.STRING;

import io.millrace.bus.request.Address;
import io.millrace.bus.request.OwnedBuffer;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.bus.request.Scope;
import io.millrace.model.Acks;
import io.millrace.model.AppendCondition;
import io.millrace.model.ClientCondition;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.access.Principal;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.image.TopicImage;
import io.millrace.record.RecordSlice;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/** The converters of values that are not composed of others. Most of them fill one field. */
final class ScalarShapes {
  private static final int NONE = -1;
  private static final int KEY_OFFSET = 0;
  private static final int END_OFFSET = 1;
  private static final int URGENT_KEY_OFFSET = 2;

  private static final List<Scalar<?>> ALL =
      List.of(
          of(String.class, WireOutput::writeString, WireInput::readString, STRING),
          of(int.class, WireOutput::writeInt, WireInput::readInt, INT),
          of(Integer.class, WireOutput::writeInt, WireInput::readInt, INT),
          of(long.class, WireOutput::writeLong, WireInput::readLong, LONG),
          of(Long.class, WireOutput::writeLong, WireInput::readLong, LONG),
          of(long.class, WireOutput::writeDeadline, WireInput::readDeadline, INT),
          of(short.class, (out, number) -> out.writeInt(number), in -> (short) in.readInt(), INT),
          of(double.class, WireOutput::writeDouble, WireInput::readDouble, DOUBLE),
          of(boolean.class, WireOutput::writeBoolean, WireInput::readBoolean, BOOLEAN),
          of(
              OpaqueBytes.class,
              (out, bytes) -> out.writeBytes(bytes.array()),
              in -> OpaqueBytes.of(in.readBytes()),
              BYTES),
          of(
              ErrorCode.class,
              (out, error) -> out.writeInt(error.id()),
              in -> ErrorCode.of(in.readInt()),
              INT),
          of(
              Acks.class,
              (out, acks) -> out.writeInt(acks.wireValue()),
              in -> Acks.ofWire(in.readInt()),
              INT),
          of(
              TopicName.class,
              (out, name) -> out.writeString(name.value()),
              in -> new TopicName(in.readString()),
              STRING),
          of(
              Principal.class,
              (out, principal) -> out.writeString(principal.name()),
              in -> new Principal(in.readString()),
              STRING),
          of(
              NodeId.class,
              (out, node) -> out.writeInt(node.value()),
              in -> new NodeId(in.readInt()),
              INT),
          of(
              TopicId.class,
              ScalarShapes::writeTopic,
              in -> new TopicId(in.readLong(), in.readLong()),
              LONG,
              LONG),
          of(
              PartitionId.class,
              ScalarShapes::writePartition,
              ScalarShapes::readPartition,
              LONG,
              LONG,
              INT),
          of(
              TopicImage.class,
              TopicFields::write,
              TopicFields::read,
              LONG,
              LONG,
              STRING,
              ARRAY,
              MAP,
              BOOLEAN),
          of(
              Address.class,
              (out, address) -> out.writeString(address.value()),
              in -> new Address<>(in.readString(), Scope.CLUSTER, ReplyBatch.class),
              STRING),
          of(OwnedBuffer.class, WireOutput::writeBatch, WireInput::readBatch, INT),
          of(ByteBuffer.class, WireOutput::writeContent, WireInput::readContent, INT),
          optional(RecordSlice.class, WireOutput::writeRecords, WireInput::readRecords, INT),
          optional(
              String.class,
              (out, text) -> out.writeString(text.orElse("")),
              in -> Optional.of(in.readString()).filter(text -> !text.isEmpty()),
              STRING),
          optional(
              NodeId.class,
              (out, node) -> out.writeInt(node.map(NodeId::value).orElse(NONE)),
              ScalarShapes::readNode,
              INT),
          optional(
              AppendCondition.class,
              ScalarShapes::writeCondition,
              ScalarShapes::readCondition,
              INT,
              LONG),
          optional(
              ClientCondition.class,
              ScalarShapes::writeClientCondition,
              ScalarShapes::readClientCondition,
              INT,
              LONG));

  private ScalarShapes() {}

  /** The converter of a value that fills the next fields; null if it is composed of others. */
  static @Nullable RecordShape next(Type type, SchemaFields fields) {
    boolean isOptional = raw(type) == Optional.class;
    Class<?> raw =
        isOptional ? raw(((ParameterizedType) type).getActualTypeArguments()[0]) : raw(type);
    for (Scalar<?> scalar : ALL) {
      if (scalar.type == raw && scalar.isOptional == isOptional && fields.skip(scalar.fields)) {
        return scalar;
      }
    }
    return raw.isEnum() && !isOptional && fields.skip(List.of(STRING)) ? constants(raw) : null;
  }

  private static Class<?> raw(Type type) {
    return (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
  }

  private static void writeTopic(WireOutput out, TopicId topic) {
    out.writeLong(topic.mostSignificantBits());
    out.writeLong(topic.leastSignificantBits());
  }

  private static void writePartition(WireOutput out, PartitionId partition) {
    writeTopic(out, partition.topicId());
    out.writeInt(partition.partition());
  }

  private static PartitionId readPartition(WireInput in) throws IOException {
    TopicId topic = new TopicId(in.readLong(), in.readLong());
    int partition = in.readInt();
    if (partition < 0) {
      throw WireFormatError.of("invalid partition %s".formatted(partition));
    }
    return new PartitionId(topic, partition);
  }

  private static Optional<NodeId> readNode(WireInput in) throws IOException {
    int node = in.readInt();
    return node == NONE ? Optional.empty() : Optional.of(new NodeId(node));
  }

  private static void writeCondition(WireOutput out, Optional<AppendCondition> condition) {
    out.writeInt(condition.map(AppendCondition::leaderEpoch).orElse(NONE));
    out.writeLong(condition.map(AppendCondition::endOffset).orElse((long) NONE));
  }

  private static Optional<AppendCondition> readCondition(WireInput in) throws IOException {
    int leaderEpoch = in.readInt();
    long endOffset = in.readLong();
    return leaderEpoch == NONE && endOffset == NONE
        ? Optional.empty()
        : Optional.of(new AppendCondition(leaderEpoch, endOffset));
  }

  private static void writeClientCondition(WireOutput out, Optional<ClientCondition> condition) {
    out.writeInt(
        condition
            .map(
                each ->
                    switch (each) {
                      case ClientCondition.KeyOffset key ->
                          key.isUrgent() ? URGENT_KEY_OFFSET : KEY_OFFSET;
                      case ClientCondition.EndOffset _ -> END_OFFSET;
                    })
            .orElse(NONE));
    out.writeLong(condition.map(ClientCondition::offset).orElse((long) NONE));
  }

  private static Optional<ClientCondition> readClientCondition(WireInput in) throws IOException {
    int kind = in.readInt();
    long offset = in.readLong();
    return switch (kind) {
      case NONE -> Optional.empty();
      case KEY_OFFSET -> Optional.of(new ClientCondition.KeyOffset(offset));
      case URGENT_KEY_OFFSET -> Optional.of(new ClientCondition.KeyOffset(offset, true));
      case END_OFFSET -> Optional.of(new ClientCondition.EndOffset(offset));
      default -> throw WireFormatError.of("unknown kind of condition %s".formatted(kind));
    };
  }

  private static Scalar<?> constants(Class<?> type) {
    List<?> all = List.of(type.getEnumConstants());
    return of(
        Enum.class,
        (out, constant) -> out.writeString(constant.name()),
        in -> {
          String name = in.readString();
          return (Enum<?>)
              all.stream()
                  .filter(constant -> ((Enum<?>) constant).name().equals(name))
                  .findFirst()
                  .orElseThrow(() -> WireFormatError.of("unknown constant %s".formatted(name)));
        },
        STRING);
  }

  private static <T> Scalar<T> of(
      Class<T> type, Writer<T> writer, Reader<? extends T> reader, Schema.Type... fields) {
    return new Scalar<>(type, false, writer, reader, List.of(fields));
  }

  private static <T> Scalar<Optional<T>> optional(
      Class<T> type,
      Writer<Optional<T>> writer,
      Reader<Optional<T>> reader,
      Schema.Type... fields) {
    return new Scalar<>(type, true, writer, reader, List.of(fields));
  }

  private record Scalar<T>(
      Class<?> type,
      boolean isOptional,
      Writer<T> writer,
      Reader<? extends T> reader,
      List<Schema.Type> fields)
      implements RecordShape {
    @Override
    @SuppressWarnings("unchecked") // The factory uses it only for values of its type.
    public void write(Object value, WireOutput out) {
      writer.write(out, (T) value);
    }

    @Override
    public Object read(WireInput in) throws IOException {
      return reader.read(in);
    }
  }

  @FunctionalInterface
  private interface Writer<T> {
    void write(WireOutput out, T value);
  }

  @FunctionalInterface
  private interface Reader<T> {
    T read(WireInput in) throws IOException;
  }
}
