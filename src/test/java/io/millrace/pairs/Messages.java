package io.millrace.pairs;

import io.millrace.pairs.Message.Header;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The source of a case's records: few keys, and values of every kind. */
final class Messages {
  private static final int KEYS = 5;

  private final Random random;
  private long timestampMs = System.currentTimeMillis() - TimeUnit.DAYS.toMillis(1);
  private int fillers;
  private boolean needsKeys;
  private UnaryOperator<Buffer> keys = UnaryOperator.identity();
  private UnaryOperator<Buffer> values = UnaryOperator.identity();

  Messages(Random random) {
    this.random = random;
  }

  void requireKeys() {
    needsKeys = true;
  }

  void encodeKeys(UnaryOperator<Buffer> encoding) {
    keys = encoding;
  }

  void encodeValues(UnaryOperator<Buffer> encoding) {
    values = encoding;
  }

  /** The records of one write. They have one timestamp, which is far from that of the others. */
  List<Message> some() {
    long atMs = nextTimestampMs();
    List<Message> some = new ArrayList<>();
    for (int left = 1 + random.nextInt(4); left > 0; left--) {
      Buffer key =
          random.nextInt(KEYS) == 0 ? Buffer.buffer() : Buffer.buffer("kü" + random.nextInt(KEYS));
      Buffer value = content();
      List<Header> headers =
          Stream.generate(() -> new Header("h" + random.nextInt(2), content()))
              .limit(random.nextInt(3))
              .toList();
      some.add(
          new Message(
              !needsKeys && random.nextInt(KEYS) == 0 ? null : keys.apply(key),
              value == null ? null : values.apply(value),
              headers,
              atMs));
    }
    return some;
  }

  /** A record with a key of its own, whose value no compression shrinks. */
  Message filler(int sizeBytes) {
    Buffer key = keys.apply(Buffer.buffer("filler" + fillers++));
    return new Message(key, values.apply(bytes(sizeBytes)), List.of(), nextTimestampMs());
  }

  private long nextTimestampMs() {
    timestampMs += TimeUnit.MINUTES.toMillis(10);
    return timestampMs;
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
