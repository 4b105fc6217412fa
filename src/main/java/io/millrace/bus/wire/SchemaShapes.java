package io.millrace.bus.wire;

import io.millrace.model.schema.SchemaReply;
import io.millrace.model.schema.SchemaRequest;
import java.util.List;

/**
 * The converters of requests to the schema coordinator and their reply. The number of each request
 * is its place in the list, so new ones go to the end.
 */
final class SchemaShapes {
  static final RecordShape REQUESTS =
      ShapeFactory.body(
          SchemaRequest.class,
          List.of(
              SchemaRequest.Register.class,
              SchemaRequest.Delete.class,
              SchemaRequest.SetConfig.class,
              SchemaRequest.SetMode.class,
              SchemaRequest.SetValidation.class));

  static final RecordShape REPLY = ShapeFactory.body(SchemaReply.class);

  private SchemaShapes() {}
}
