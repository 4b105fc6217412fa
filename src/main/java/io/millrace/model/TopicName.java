package io.millrace.model;

/**
 * A valid topic name: 1 to 249 of {@code [A-Za-z0-9._-]}, and neither "." nor ".." (Kafka's rule,
 * so that names are file names).
 */
public record TopicName(String value) implements Comparable<TopicName> {
  public static final int MAX_LENGTH = 249;

  /**
   * @throws StreamException INVALID_TOPIC if the name breaks the rule
   */
  public TopicName {
    if (!isValid(value)) {
      String shown = value.length() > 60 ? value.substring(0, 60) + "..." : value;
      throw new StreamException(
          ErrorCode.INVALID_TOPIC,
          String.format(
              "topic name '%s' (%s characters) is not valid: use 1 to %s of A-Z a-z 0-9 . _ - and"
                  + " not '.' or '..'",
              shown, value.length(), MAX_LENGTH));
    }
  }

  /** Whether a topic can have this name. */
  public static boolean isValid(String name) {
    // No regular expression, since clients and endpoints check a name for each batch.
    for (int at = 0; at < name.length(); at++) {
      if (!isLegal(name.charAt(at))) {
        return false;
      }
    }
    return !name.isEmpty()
        && name.length() <= MAX_LENGTH
        && !name.equals(".")
        && !name.equals("..");
  }

  private static boolean isLegal(char c) {
    boolean isLetter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    return isLetter || (c >= '0' && c <= '9') || c == '.' || c == '_' || c == '-';
  }

  /** Whether only the server itself writes to the topic; see {@link InternalTopics}. */
  public boolean isInternal() {
    return InternalTopics.isInternal(this);
  }

  @Override
  public int compareTo(TopicName other) {
    return value.compareTo(other.value);
  }

  @Override
  public String toString() {
    return value;
  }
}
