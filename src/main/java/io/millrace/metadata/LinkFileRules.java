package io.millrace.metadata;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.LinkSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.link.LinkImage;
import java.util.List;

/**
 * The rule that a link's client file keeps the addresses of its first use, also after the link has
 * changed or gone.
 */
final class LinkFileRules {
  private static final int MAX_FILES = 1_000;

  private LinkFileRules() {}

  /**
   * Notes the first use of a link's file. Links of earlier releases have used theirs without a
   * note.
   */
  static void bind(RecordDraft draft, LinkImage link) {
    ClusterImage image = draft.image();
    String file = link.clientFile();
    if (file.isEmpty() || image.linkFiles().containsKey(file)) {
      return;
    }
    List<String> wanted = link.settings().get(LinkSettings.BOOTSTRAP_SERVERS);
    List<String> used =
        image.links().values().stream()
            .filter(other -> other.clientFile().equals(file))
            .flatMap(other -> other.settings().get(LinkSettings.BOOTSTRAP_SERVERS).stream())
            .distinct()
            .toList();
    if (used.isEmpty() && image.linkFiles().size() >= MAX_FILES) {
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION,
          "links have used %s files; take the name of one again, and give it bootstrap.servers"
              .formatted(MAX_FILES));
    }

    draft.add(new MetadataRecord.LinkFileBound(file, used.isEmpty() ? wanted : used));
  }
}
