package io.millrace.model.group;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;

/**
 * The label of the condition by which a member of a group filters its records. It travels and is
 * stored as the member's rack, which Millrace's own clients do not have. It is a digest, since all
 * who may describe the group see it.
 */
public final class MemberCondition {
  /** The label of a member that reads all records. */
  public static final String NONE = "";

  private static final String PREFIX = "where:";

  private MemberCondition() {}

  /** The label of a condition, whose text is the same for all its spellings. */
  public static String of(String canonicalText) {
    return PREFIX + UUID.nameUUIDFromBytes(canonicalText.getBytes(StandardCharsets.UTF_8));
  }

  /** The label in a member's rack; {@link #NONE} for a real rack. */
  public static String in(Optional<String> rack) {
    return rack.filter(text -> text.startsWith(PREFIX)).orElse(NONE);
  }
}
