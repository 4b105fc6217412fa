package io.millrace.schema;

import io.millrace.coordinator.CoordinatorResult;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.schema.SchemaContent;
import io.millrace.model.schema.SchemaReply;
import io.millrace.model.schema.SchemaRequest;
import io.millrace.schema.codec.SchemaRecordCodec;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A schema coordinator on a log in memory, of which only the last record of each key is kept. */
final class SchemaLog {
  private final SchemaRecordCodec codec = new SchemaRecordCodec();
  private final Map<ByteBuffer, byte[]> records = new LinkedHashMap<>();
  final StateMemory memory = new StateMemory(0);
  private SchemaCoordinator coordinator = new SchemaCoordinator(memory);

  static SchemaContent avro(String text) {
    return new SchemaContent("AVRO", text, List.of(), "", "");
  }

  SchemaImage image() {
    return coordinator.image();
  }

  SchemaReply ask(SchemaRequest request) {
    CoordinatorResult<SchemaRecord, SchemaReply> result = coordinator.handle(1, request);
    for (SchemaRecord record : result.records()) {
      coordinator.replay(record);
      append(codec.key(record), codec.value(record));
    }
    return result.replies().get(0).response();
  }

  /** Registers a schema as a node does that has just compared it. */
  SchemaReply register(String subject, SchemaContent content) {
    return ask(
        new SchemaRequest.Register(
            subject, content, 0, 0, image().basis(subject, content.references())));
  }

  SchemaReply delete(String subject, int version, boolean permanent) {
    return ask(new SchemaRequest.Delete(subject, version, permanent));
  }

  /** Writes a record as another registry would. */
  void append(byte[] key, byte[] value) {
    ByteBuffer bytes = ByteBuffer.wrap(key);
    records.remove(bytes);
    records.put(bytes, value);
  }

  /** Loads a new coordinator from the log, whose compaction has removed all tombstones. */
  void compactAndReload() {
    records.values().removeIf(value -> value == null);
    coordinator = new SchemaCoordinator(memory);
    records.forEach(
        (key, value) -> codec.decode(key, ByteBuffer.wrap(value)).ifPresent(coordinator::replay));
  }
}
