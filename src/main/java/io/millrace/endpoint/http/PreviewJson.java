package io.millrace.endpoint.http;

import io.millrace.endpoint.admin.PreviewAdmin;
import io.millrace.model.DeletionPreview;
import io.millrace.model.access.Operation;
import io.vertx.core.Future;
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

  /**
   * The preview of a change of one topic, with warnings if it could not be undone.
   *
   * @param right the one that the change needs
   */
  static Future<JsonObject> ofTopic(
      List<DeletionPreview> previews, PreviewAdmin admin, Operation right) {
    Future<List<String>> warnings =
        previews.isEmpty()
            ? Future.succeededFuture(List.of())
            : admin.undoWarnings(previews.get(0).topic(), right);
    return warnings.map(all -> withWarnings(of(previews), all));
  }

  /** Adds further warnings to a preview. */
  static JsonObject withWarnings(JsonObject preview, List<String> more) {
    return more.isEmpty()
        ? preview
        : preview.put(
            "warnings",
            preview.getJsonArray("warnings", new JsonArray()).copy().addAll(new JsonArray(more)));
  }

  private static JsonObject topic(DeletionPreview preview) {
    long laterRecords = preview.laterRecords();
    JsonObject json =
        new JsonObject()
            .put("topic", preview.topic())
            .put("records", JsonReply.number(preview.records()))
            .put("localBytes", JsonReply.number(preview.localBytes()))
            .put("storedBytes", JsonReply.number(preview.storedBytes()))
            .put("compacts", preview.compacts())
            .put("uncountedPartitions", preview.uncountedPartitions());
    return laterRecords == 0 ? json : json.put("laterRecords", JsonReply.number(laterRecords));
  }
}
