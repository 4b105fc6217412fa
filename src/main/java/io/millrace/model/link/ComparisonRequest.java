package io.millrace.model.link;

import java.util.List;

/**
 * A request to compare both sides of a link, or for the state of a comparison.
 *
 * @param id empty to begin one; otherwise the other components do not count
 * @param topics mirrors by their names here; empty for all that the source has
 * @param accepted differences, such as {@code group:billing}
 * @param records whether all records are read on both sides
 */
public record ComparisonRequest(
    String id, List<String> topics, List<String> accepted, boolean records) {
  /** The id of the last comparison that a promotion has made. */
  public static final String OF_PROMOTION = "promotion";

  public ComparisonRequest {
    topics = List.copyOf(topics);
    accepted = List.copyOf(accepted);
  }

  /** The request for the state of a comparison that has begun. */
  public static ComparisonRequest of(String id) {
    return new ComparisonRequest(id, List.of(), List.of(), false);
  }
}
