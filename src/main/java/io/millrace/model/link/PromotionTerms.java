package io.millrace.model.link;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The terms of a link's latest promotion.
 *
 * @param deadlineMs the wall-clock time from which it is called off
 * @param accepted the differences that do not hold it up, such as {@code group:billing}
 */
public record PromotionTerms(long deadlineMs, List<String> accepted) {
  private static final int MAX_ACCEPTED_LENGTH = 64 * 1024;
  private static final Pattern NAME = Pattern.compile("(topic|partition|group|queue|schema):.+");

  /** No time limit, and no accepted difference. */
  public static final PromotionTerms NONE = new PromotionTerms(Long.MAX_VALUE, List.of());

  public PromotionTerms {
    accepted = List.copyOf(accepted);
  }

  /**
   * Checks the names of differences that a user gives.
   *
   * @throws StreamException INVALID_REQUEST
   */
  public static void requireNames(List<String> accepted) {
    if (accepted.stream().mapToLong(String::length).sum() > MAX_ACCEPTED_LENGTH) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the accepted names have more than %s characters; exclude topics or groups from the link"
              .formatted(MAX_ACCEPTED_LENGTH));
    }
    for (String name : accepted) {
      if (!NAME.matcher(name).matches()) {
        throw new StreamException(
            ErrorCode.INVALID_REQUEST,
            "'%s' names no difference; expected topic:NAME, partition:TOPIC-N, group:NAME, queue:NAME or schema:ID"
                .formatted(name));
      }
    }
  }

  public boolean isOver(long nowMs) {
    return nowMs >= deadlineMs;
  }
}
