package io.millrace.log.directory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * The format of small readable files: one {@code key=value} per line, in UTF-8; empty lines and
 * lines that begin with '#' are skipped.
 */
final class KeyValueText {
  static final int MAX_BYTES = 16 * 1024;

  private final String fileName;
  private final Map<String, String> values = new LinkedHashMap<>();

  private KeyValueText(String fileName) {
    this.fileName = fileName;
  }

  static KeyValueText parse(String fileName, byte[] bytes) throws IOException {
    KeyValueText text = new KeyValueText(fileName);
    for (String line : new String(bytes, StandardCharsets.UTF_8).split("\n", -1)) {
      String trimmed = line.trim();
      if (trimmed.isEmpty() || trimmed.startsWith("#")) {
        continue;
      }
      int equals = trimmed.indexOf('=');
      if (equals <= 0) {
        throw new IOException(
            fileName + " has the line '" + shortened(trimmed) + "', expected key=value");
      }
      String key = trimmed.substring(0, equals).trim();
      if (text.values.put(key, trimmed.substring(equals + 1).trim()) != null) {
        throw new IOException(fileName + " has '" + shortened(key) + "' twice");
      }
    }
    return text;
  }

  static byte[] format(Map<String, String> values) {
    StringBuilder text = new StringBuilder();
    values.forEach((key, value) -> text.append(key).append('=').append(value).append('\n'));
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }

  Set<String> keys() {
    return values.keySet();
  }

  /** The value of a required key. */
  String get(String key) throws IOException {
    String value = values.get(key);
    if (value == null || value.isEmpty()) {
      throw new IOException(fileName + " has no " + key);
    }
    return value;
  }

  /** The value of a key; empty if there is none. */
  String getOrEmpty(String key) {
    return values.getOrDefault(key, "");
  }

  int getInt(String key) throws IOException {
    return getNumber(key, Integer::valueOf);
  }

  long getLong(String key) throws IOException {
    return getNumber(key, Long::valueOf);
  }

  private <N> N getNumber(String key, Function<String, N> parser) throws IOException {
    String value = get(key);
    try {
      return parser.apply(value);
    } catch (NumberFormatException e) {
      throw new IOException(
          fileName + " has " + key + "=" + shortened(value) + ", expected a number", e);
    }
  }

  /**
   * Checks that this server supports the file's format version.
   *
   * @throws IOException that says which version was found and which one is known
   */
  void requireVersion(int known) throws IOException {
    int version = getInt("version");
    if (version != known) {
      throw new IOException(
          String.format(
              "%s has format version %s, this server supports version %s; run the server that wrote"
                  + " it, or a newer one",
              fileName, version, known));
    }
  }

  private static String shortened(String text) {
    return text.length() > 60 ? text.substring(0, 60) + "..." : text;
  }
}
