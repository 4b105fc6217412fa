package io.millrace.endpoint.session.write;

import io.millrace.bus.client.MarkerWrites.KeyForm;
import io.millrace.endpoint.session.RecordSchemas;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.UnparsedSchemaException;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.image.TopicImage;
import io.millrace.record.Erasure.Tag;
import io.millrace.schema.format.SchemaPrefix;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The stored forms of a key that is to be erased: all that a lookup by its schema would try. */
public final class ErasedKeys {
  private ErasedKeys() {}

  /**
   * The forms of a key.
   *
   * @param isExact whether it is given as it is stored, whatever schema the topic's keys have
   * @return fails with INVALID_REQUEST if that schema does not allow the key
   */
  public static Future<List<KeyForm>> formsOf(
      SessionLoop loop, TopicImage topic, ByteBuffer key, boolean isExact) {
    if (isExact) {
      return Future.succeededFuture(List.of(KeyForm.exact(key)));
    }
    return loop.readSchemas()
        .compose(
            read -> UnparsedSchemaException.onceParsed(() -> encode(loop.schemas(), topic, key)));
  }

  private static List<KeyForm> encode(RecordSchemas schemas, TopicImage topic, ByteBuffer key) {
    KeyForms forms;
    try {
      forms =
          new KeyEncoder(schemas, schemas.viewOf(topic.name()), topic, true).forms(key, List.of());
    } catch (StreamException e) {
      if (e.code() != ErrorCode.INVALID_RECORD) {
        throw e;
      }
      // Erasing the text instead would report success for a mistyped key.
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          e.getMessage() + "; to erase a key that is stored without the schema, give it as Base64",
          e);
    }
    List<KeyForm> all = new ArrayList<>();
    for (ByteBuffer form : forms.usable()) {
      boolean isUsual =
          forms.usable().size() == 1 || SchemaPrefix.of(true, List.of(), form).isPresent();
      all.add(new KeyForm(form, forms.texts().contains(form) ? Tag.PLAIN : Tag.ANY, isUsual));
    }
    forms.bare().forEach(form -> all.add(new KeyForm(form, Tag.TAGGED, false)));
    return all;
  }
}
