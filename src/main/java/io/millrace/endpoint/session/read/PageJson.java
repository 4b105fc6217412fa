package io.millrace.endpoint.session.read;

import io.millrace.bus.client.LatestRecord;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.UnparsedSchemaException;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.ContentDecoder;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;

/** The JSON form of the records in a page of history or of rows. */
final class PageJson {
  private static final int MAX_JSON_BYTES = 32 * HistoryRead.MAX_PAGE_BYTES;

  private PageJson() {}

  /**
   * One JSON object for each record.
   *
   * @param decodes whether keys and values are shown by their schemas
   */
  static Future<List<Buffer>> of(
      SessionLoop loop,
      ClientAccess access,
      TopicImage topic,
      List<Finding.Match> records,
      boolean decodes,
      int schemaVersion,
      boolean isSelection) {
    return UnparsedSchemaException.onceParsed(
        () -> {
          access.requireStill(Operation.READ, ResourceType.TOPIC, topic.name().value());
          ContentDecoder decoder =
              decodes
                  ? loop.schemas()
                      .view(access)
                      .of(topic.name())
                      .as(schemaVersion)
                      .ofSelection(isSelection)
                  : null;
          List<Buffer> all = new ArrayList<>();
          long jsonBytes = 0;
          for (Finding.Match match : records) {
            if (jsonBytes > MAX_JSON_BYTES) {
              throw new StreamException(
                  ErrorCode.MESSAGE_TOO_LARGE,
                  "the decoded page exceeds %s bytes; ask for a limit of %s"
                      .formatted(MAX_JSON_BYTES, all.size()));
            }
            Buffer json =
                KeyLookup.json(
                    new LatestRecord.Found(match.partition(), match.offset(), match.batch()),
                    decoder);
            jsonBytes += json.length();
            all.add(json);
          }
          return all;
        });
  }
}
