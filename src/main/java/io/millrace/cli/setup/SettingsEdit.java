package io.millrace.cli.setup;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.system.UserText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A node's settings file, of which single lines are changed. Comments and other edits stay. The
 * node's own reader checks that each change has its effect, and no other.
 */
final class SettingsEdit {
  private final Path file;
  private final Function<Path, Map<String, String>> reader;
  private final String original;
  private String text;
  private Map<String, String> values;

  /**
   * @throws StreamException INVALID_CONFIG if the node would refuse the file
   */
  SettingsEdit(Path file, Function<Path, Map<String, String>> reader) throws IOException {
    this.file = file;
    this.reader = reader;
    this.values = reader.apply(file);
    this.original = SetupFiles.read(file, UserText::read);
    this.text = original;
  }

  Path file() {
    return file;
  }

  Map<String, String> values() {
    return values;
  }

  /** True if the node reads this value, or none for an empty one. */
  boolean has(String name, Optional<String> value) {
    return Optional.ofNullable(values.get(name)).equals(value.map(this::asRead));
  }

  private String asRead(String value) {
    return value.startsWith(BrokerSettings.CONFIG_DIR)
        ? file.toAbsolutePath().getParent() + value.substring(BrokerSettings.CONFIG_DIR.length())
        : value;
  }

  /**
   * Sets a value in memory, or removes the setting for an empty one.
   *
   * @throws StreamException INVALID_CONFIG if the file has the setting nested or by another name
   */
  void put(String name, Optional<String> value) throws IOException {
    // A value goes on in the lines that are indented, or are elements of its list.
    Matcher entry =
        Pattern.compile(
                "(?m)^[\"']?"
                    + Pattern.quote(name)
                    + "[\"']?[ \\t]*:.*(\\R([ \\t]+[^#\\s]|- ).*)*\\R?")
            .matcher(text);
    String end = text.contains("\r\n") ? "\r\n" : "\n";
    String line = value.map(given -> NodeSettings.line(name, given) + end).orElse("");
    String changed =
        entry.find()
            ? entry.replaceFirst(Matcher.quoteReplacement(line))
            : text + (text.endsWith("\n") ? "" : end) + line;
    Map<String, String> others = new HashMap<>(values);
    String reason = "it is nested, or has another name";
    try {
      values = parse(changed);
    } catch (StreamException e) {
      reason = String.valueOf(e.getMessage());
    }
    others.compute(name, (same, old) -> values.get(name));
    if (!has(name, value) || !others.equals(values)) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "%s cannot be changed in %s (%s); write it there as one line '%s: VALUE', and repeat the command. No file was changed"
              .formatted(name, file, reason, name));
    }
    text = changed;
  }

  private Map<String, String> parse(String content) throws IOException {
    Path draft = Files.createTempFile(file.toAbsolutePath().getParent(), ".", ".tmp");
    try {
      return reader.apply(Files.writeString(draft, content));
    } finally {
      SetupFiles.discard(draft);
    }
  }

  /** Writes the changes, and returns false if there are none. */
  boolean save() throws IOException {
    if (text.equals(original)) {
      return false;
    }
    SetupFiles.writeSecret(file, text);
    return true;
  }
}
