package io.millrace.client;

import io.millrace.record.RecordHeader;
import io.millrace.record.RecordText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A serializer and deserializer of keys or values, for {@link ProducerRecord#of} and {@link
 * ConsumerRecord#value(Serde)}. It never gets null. {@link SchemaRegistry} makes those for schemas.
 *
 * <pre>{@code
 * record Order(long id, String item) {}
 *
 * Serde<Order> orders = Serde.json(Order.class);
 * producer.send(ProducerRecord.of("orders", "ann", new Order(5, "lamp"), orders));
 * consumer.handler(record -> System.out.println(record.value(orders)));
 * }</pre>
 *
 * <p>Threading: must be safe from any thread.
 *
 * @param <T> the application's type
 */
public interface Serde<T> {
  byte[] serialize(String topic, T value) throws IOException;

  T deserialize(String topic, List<RecordHeader> headers, byte[] bytes) throws IOException;

  /** Text in UTF-8. Bytes that are not UTF-8 are refused. */
  static Serde<String> text() {
    return of(
        text -> RecordText.bytes("the text", text),
        bytes -> StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
  }

  /**
   * JSON, for records, beans, maps, lists and Vert.x's JSON types. Unknown fields are ignored, and
   * times are ISO 8601. For other rules, give the methods of your own mapper to {@link #of}. The
   * class of a value is not stored, so writing a sealed or abstract type fails with INVALID_CONFIG;
   * see {@link #jsonWithType}.
   */
  static <T> Serde<T> json(Class<T> type) {
    return JsonMapping.of(type);
  }

  /**
   * As {@link #json}, for sealed types and classes with such fields. Each value of a sealed type
   * has the simple name of its class in the field {@code @type}. Writing an abstract type that is
   * not sealed fails with INVALID_CONFIG.
   */
  static <T> Serde<T> jsonWithType(Class<T> type) {
    return JsonMapping.withType(type);
  }

  /** A serde made of two functions. */
  static <T> Serde<T> of(Conversion<T, byte[]> serializer, Conversion<byte[], T> deserializer) {
    return new Serde<>() {
      @Override
      public byte[] serialize(String topic, T value) throws IOException {
        return serializer.apply(value);
      }

      @Override
      public T deserialize(String topic, List<RecordHeader> headers, byte[] bytes)
          throws IOException {
        return deserializer.apply(bytes);
      }
    };
  }

  /** One direction of a serde. */
  @FunctionalInterface
  interface Conversion<A, B> {
    B apply(A from) throws IOException;
  }
}
