package io.millrace.endpoint.http;

import io.millrace.model.DeletionPreview;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;

/** The JSON form of what a change would delete. */
final class PreviewJson {
  private static final long UNKNOWN = -1;

  private PreviewJson() {}

  static JsonObject of(List<DeletionPreview> previews) {
    long bytes =
        previews.stream().anyMatch(DeletionPreview::isIncomplete)
            ? UNKNOWN
            : previews.stream().mapToLong(each -> each.localBytes() + each.storedBytes()).sum();
    return new JsonObject()
        .put("deletesBytes", JsonReply.number(bytes))
        .put("deletes", new JsonArray(previews.stream().map(PreviewJson::topic).toList()));
  }

  private static JsonObject topic(DeletionPreview preview) {
    return new JsonObject()
        .put("topic", preview.topic())
        .put("records", JsonReply.number(preview.records()))
        .put("localBytes", JsonReply.number(preview.localBytes()))
        .put("storedBytes", JsonReply.number(preview.storedBytes()))
        .put("compacts", preview.compacts())
        .put("uncountedPartitions", preview.uncountedPartitions());
  }
}
