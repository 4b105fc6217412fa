package io.millrace.client;

import com.fasterxml.jackson.databind.util.ClassUtil;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.record.RecordHeader;
import io.millrace.schema.format.InvalidSchemaException;
import io.millrace.schema.format.JsonValue;
import io.millrace.schema.format.ParsedSchema;
import io.millrace.schema.format.SchemaFormat;
import io.millrace.schema.format.SchemaPrefix;
import io.millrace.schema.format.SchemaSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The subjects of either keys or values, by the names of their topics. */
record Subjects(Schemas schemas, boolean ofKeys) {
  static final int MAX_VALUE_BYTES = 64 << 20;

  /** The schema that records of a topic name, as the key of a cache. */
  record Named(String topic, int id, @Nullable UUID guid) {
    Named(String topic, SchemaPrefix prefix) {
      this(topic, prefix.id(), prefix.guid());
    }
  }

  /**
   * The serde that suits a mapping and its class.
   *
   * @param avroSchema its own; null if it is given none
   */
  <T> Serde<T> serde(Serde<T> json, @Nullable String avroSchema) {
    if (json instanceof JsonMapping.OfClass<T> mapped) {
      refuseProtobuf(mapped.type());
      AvroLibrary avro = AvroLibrary.of(mapped.type());
      if (avro != null) {
        return new AvroSerde<>(this, avro, mapped.type(), avroSchema);
      }
    }
    return avroSchema == null
        ? new SchemaSerde<>(this, json)
        : new OwnSchemaSerde<>(this, json, parse(avroSchema));
  }

  /** By name, since the application's Protobuf is not that of the shaded client. */
  private static void refuseProtobuf(Class<?> type) {
    if (ClassUtil.findRawSuperTypes(type, null, true).stream()
        .anyMatch(parent -> parent.getName().endsWith(".protobuf.MessageLite"))) {
      throw ClientSettings.contradiction(
          type.getName()
              + " is a Protobuf message, which cannot be mapped by its class; use a Java record with"
              + " its fields, or pass a Serde.of that prints and parses it with Protobuf's JsonFormat");
    }
  }

  /** Parses the application's own schema. */
  static ParsedSchema parse(String avroSchema) {
    try {
      return SchemaFormat.AVRO.parse(new SchemaSource(avroSchema, List.of(), true));
    } catch (InvalidSchemaException e) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "expected an Avro schema with all its types: " + e.getMessage(),
          e);
    }
  }

  String of(String topic) {
    return topic + (ofKeys ? "-key" : "-value");
  }

  SchemaPrefix prefix(List<RecordHeader> headers, byte[] bytes) throws IOException {
    return SchemaPrefix.of(ofKeys, headers, ByteBuffer.wrap(bytes))
        .orElseThrow(() -> new IOException("it names no schema"));
  }

  ParsedSchema named(String topic, SchemaPrefix prefix) {
    return schemas.named(of(topic), prefix);
  }

  Schemas.Version latest(String topic) {
    return schemas.latest(of(topic));
  }

  List<Schemas.Version> versions(String topic) {
    return schemas.versions(of(topic));
  }

  /**
   * The id of the application's own schema. Of equal versions the first counts, so that a key keeps
   * its bytes and its partition when a later version only changes a doc.
   *
   * @throws StreamException NOT_FOUND
   */
  int idOf(String topic, ParsedSchema own) {
    return versions(topic).stream()
        .sorted(Comparator.comparingInt(Schemas.Version::number))
        .filter(version -> own.isVersion(version.schema()))
        .findFirst()
        .orElseThrow(
            () ->
                new StreamException(
                    ErrorCode.NOT_FOUND,
                    "its schema is not a version of %s, or this user may not describe the topic; register the schema first"
                        .formatted(of(topic))))
        .id();
  }

  /** A value in Confluent's wire format, made of its JSON form. */
  static byte[] encode(int id, ParsedSchema schema, JsonValue form) throws IOException {
    return SchemaPrefix.write(id, schema.fromJsonTruncatingTimes(form, MAX_VALUE_BYTES));
  }
}
