package io.millrace.client;

import io.vertx.core.Promise;
import java.util.List;

/**
 * The records that one handler call of {@link Consumer#transform} has made.
 *
 * @param written fails if they are refused or dropped
 */
record TransformOutput(List<ProducerRecord> records, Promise<List<RecordMetadata>> written) {
  static TransformOutput none() {
    return new TransformOutput(List.of(), Promise.promise());
  }
}
