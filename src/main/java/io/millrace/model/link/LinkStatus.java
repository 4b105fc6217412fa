package io.millrace.model.link;

import java.util.List;
import java.util.Map;

/**
 * The result of a link's last look at its source, which the controller's node takes.
 *
 * @param syncedMs when topics, settings and offsets were last copied; -1 if not by this controller
 * @param problem why the last look failed, in whole or in part; empty if it did not
 * @param groups the number of the source's groups with offsets in mirrored topics
 * @param notes by the source's name of a topic, or by {@code group G} or {@code queue Q}: what is
 *     not copied, and why
 * @param waitsFor what keeps a promotion from ending; empty if there is none
 * @param stillWritten the ended mirrors whose source has had writes since, and the source's new
 *     topics with records
 */
public record LinkStatus(
    long syncedMs,
    String problem,
    int groups,
    Map<String, String> notes,
    String waitsFor,
    List<String> stillWritten) {
  public static final LinkStatus UNKNOWN = new LinkStatus(-1, "", 0, Map.of(), "", List.of());

  /** The beginning of a note on something that the link is not meant to copy. */
  public static final String LEFT_OUT = "left out: ";

  /** The key of the note on a promotion that was called off; no topic can have this name. */
  public static final String PROMOTION = "the promotion";
}
