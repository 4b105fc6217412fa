package io.millrace.model.link;

import io.millrace.model.collection.JsonMap;
import java.util.Map;

/**
 * The link and the source of a topic that is a read-only mirror, as users see them.
 *
 * @param sourceTopic the topic's name at the source
 * @param source the source's addresses; empty for a client that may not describe the cluster
 */
public record MirrorOrigin(String link, MirrorState state, String sourceTopic, String source) {
  /** The origin as members of a JSON object, as HTTP and the command line show it. */
  public Map<String, Object> toJson() {
    return JsonMap.of(
        "link", link, "state", state.text(), "sourceTopic", sourceTopic, "source", source);
  }
}
