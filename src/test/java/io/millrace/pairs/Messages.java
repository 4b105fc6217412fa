package io.millrace.pairs;

import io.millrace.pairs.Message.Header;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The source of a case's records: few keys, and values of every kind. */
final class Messages {
  /** The number of sizes that documents have, from 0 on. */
  static final int SIZES = 6;

  static final long APART_MS = TimeUnit.MINUTES.toMillis(10);

  private static final int KEYS = 5;

  private final Random random;
  private final Map<Buffer, Integer> sizes = new HashMap<>();
  private long timestampMs = System.currentTimeMillis() - TimeUnit.DAYS.toMillis(1);
  private int fillers;
  private boolean needsKeys;
  private UnaryOperator<Buffer> keys = UnaryOperator.identity();
  private UnaryOperator<Buffer> values = UnaryOperator.identity();
  private IntFunction<Buffer> documents =
      size -> Buffer.buffer("{\"note\": {\"size\": 0}, \"size\": " + size + "}");

  Messages(Random random) {
    this.random = random;
  }

  void requireKeys() {
    needsKeys = true;
  }

  void encodeKeys(UnaryOperator<Buffer> encoding) {
    keys = encoding;
  }

  /**
   * @param ofSize makes a document
   */
  void encodeValues(UnaryOperator<Buffer> encoding, IntFunction<Buffer> ofSize) {
    values = encoding;
    documents = ofSize;
  }

  Buffer key(String name) {
    return keys.apply(Buffer.buffer(name));
  }

  /** A value with the field {@code size}, which no other kind of value has. */
  Buffer document(int size) {
    Buffer value = documents.apply(size);
    sizes.put(value, size);
    return value;
  }

  Optional<Integer> sizeOf(Message message) {
    return Optional.ofNullable(sizes.get(message.value()));
  }

  /** The records of one write. They have one timestamp, which is far from that of the others. */
  List<Message> some() {
    long atMs = nextTimestampMs();
    List<Message> some = new ArrayList<>();
    for (int left = 1 + random.nextInt(4); left > 0; left--) {
      Buffer key = key(random.nextInt(KEYS) == 0 ? "" : "kü" + random.nextInt(KEYS));
      Buffer value = random.nextInt(3) == 0 ? document(random.nextInt(SIZES)) : otherValue();
      List<Header> headers =
          Stream.generate(() -> new Header("h" + random.nextInt(2), content()))
              .limit(random.nextInt(3))
              .toList();
      some.add(
          new Message(!needsKeys && random.nextInt(KEYS) == 0 ? null : key, value, headers, atMs));
    }
    return some;
  }

  /** A record with a key of its own, whose value no compression shrinks. */
  Message filler(int sizeBytes) {
    Buffer key = key("filler" + fillers++);
    return new Message(key, values.apply(bytes(sizeBytes)), List.of(), nextTimestampMs());
  }

  long lastTimestampMs() {
    return timestampMs;
  }

  private long nextTimestampMs() {
    timestampMs += APART_MS;
    return timestampMs;
  }

  private Buffer otherValue() {
    Buffer content = content();
    return content == null ? null : values.apply(content);
  }

  private Buffer content() {
    return switch (random.nextInt(6)) {
      case 0 -> null;
      case 1 -> Buffer.buffer();
      case 2 -> Buffer.buffer("{\"n\": " + random.nextInt(100) + ".50}");
      case 3 -> Buffer.buffer("Köln\n\"\\\0" + Character.toString(0x1F30A));
      default -> bytes(1 + random.nextInt(20));
    };
  }

  private Buffer bytes(int count) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return Buffer.buffer(bytes);
  }
}
