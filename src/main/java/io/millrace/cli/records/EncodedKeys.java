package io.millrace.cli.records;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.CommandVertx;
import io.millrace.cli.common.RegistrySchemas;
import io.millrace.cli.input.InputRecord;
import io.millrace.client.BlockingConsumer;
import io.millrace.client.Consumer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.Subscription;
import io.millrace.client.TopicDetails;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.TopicSettings;
import io.millrace.record.RecordHeader;
import io.millrace.schema.format.SchemaPrefix;
import io.vertx.core.Vertx;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The guard of {@code produce --encode}, which leaves keys as they are. In a compacted topic whose
 * keys are encoded, such a key would stand beside the record that it is meant to replace.
 */
final class EncodedKeys {
  private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);
  private static final int SAMPLE_RECORDS = 100;

  private EncodedKeys() {}

  /** Whether a topic is compacted, has a schema for keys, and its first records use one. */
  static boolean areStored(
      TopicDetails topic, RegistrySchemas schemas, Map<String, String> settings)
      throws InterruptedException {
    String policy = topic.settings().getOrDefault(TopicSettings.CLEANUP_POLICY.name(), "");
    if (!policy.contains("compact") || !schemas.hasKeySchema(topic.name())) {
      return false;
    }
    try {
      return firstRecords(topic.name(), settings).stream()
          .anyMatch(record -> namesSchema(record.key(), record.headers()));
    } catch (StreamException e) {
      if (e.code() != ErrorCode.TOPIC_AUTHORIZATION_FAILED) {
        throw e;
      }
      return true; // A user who may only write has the schema to go by.
    }
  }

  private static List<ConsumerRecord> firstRecords(String topic, Map<String, String> settings)
      throws InterruptedException {
    Map<String, String> reading = AdminSession.common(settings);
    reading.put("auto.offset.reset", "earliest");
    AtomicBoolean caughtUp = new AtomicBoolean();
    Vertx vertx = CommandVertx.open();
    try (BlockingConsumer consumer =
        BlockingConsumer.of(
            Consumer.create(vertx, reading).caughtUpHandler(end -> caughtUp.set(true)))) {
      consumer.subscribe(Subscription.topics(topic));
      List<ConsumerRecord> records = new ArrayList<>();
      boolean atEnd = false;
      while (!atEnd && records.size() < SAMPLE_RECORDS) {
        boolean endSeen = caughtUp.get();
        atEnd = !records.addAll(consumer.poll(POLL_TIMEOUT, SAMPLE_RECORDS)) && endSeen;
      }
      return records;
    } finally {
      vertx.close();
    }
  }

  /**
   * @throws StreamException INVALID_RECORD if the record has a key that names no schema
   */
  static void require(String topic, InputRecord record) {
    List<RecordHeader> headers =
        record.headers().stream().map(own -> new RecordHeader(own.name(), own.value())).toList();
    if (record.key() != null && !namesSchema(record.key(), headers)) {
      throw new StreamException(
          ErrorCode.INVALID_RECORD,
          "--encode leaves keys as they are, so this one would replace none that '%s-key' has encoded; write it over HTTP with encode=schema, or add --plain-keys"
              .formatted(topic));
    }
  }

  private static boolean namesSchema(@Nullable ByteBuffer key, List<RecordHeader> headers) {
    return key != null && SchemaPrefix.of(true, headers, key).isPresent();
  }
}
