package io.millrace.backlog;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;

/** Record values of one size, cut from 4 MB of JSON. */
final class Values {
  private static final int TEXT_BYTES = 4_000_000;

  private final byte[][] values;

  Values(int sizeBytes) {
    Random random = new Random(1);
    StringBuilder text = new StringBuilder();
    while (text.length() < TEXT_BYTES) {
      text.append("{\"user\":")
          .append(random.nextInt(99_999))
          .append(",\"event\":\"view\",\"page\":\"/item/")
          .append(Integer.toHexString(random.nextInt()))
          .append("\"}");
    }
    byte[] bytes = text.toString().getBytes(StandardCharsets.UTF_8);
    this.values = new byte[TEXT_BYTES / sizeBytes][];
    Arrays.setAll(
        values, index -> Arrays.copyOfRange(bytes, index * sizeBytes, (index + 1) * sizeBytes));
  }

  byte[] get(long number) {
    return values[(int) (number % values.length)];
  }
}
