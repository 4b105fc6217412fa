package io.millrace.endpoint.session.write;

import io.millrace.endpoint.session.RecordSchemas;
import io.millrace.endpoint.session.search.DecodedKey;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.collection.Buffers;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.record.RecordHeader;
import io.millrace.schema.JsonSpellings;
import io.millrace.schema.SchemaVersion;
import io.millrace.schema.format.SchemaFormat;
import io.millrace.schema.format.SchemaPrefix;
import io.vertx.core.json.Json;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The encoder of keys, which are JSON or bare texts, into the forms that they may be stored in.
 *
 * <p>A stored key begins with the id of its schema, so one key has a form for each version of the
 * subject {@code TOPIC-key}, and one without a schema. In a topic with a key index there are more:
 * those of deleted versions, the orders of an object's members, and a text with and without quotes.
 * A new key gets the latest version that allows it and is not deleted, and sorted members.
 *
 * <p>Threading: as its view.
 */
final class KeyEncoder {
  private final RecordSchemas schemas;
  private final RecordSchemas.View view;
  private final String name;
  private final boolean isIndexed;
  private final List<SchemaVersion> versions;

  KeyEncoder(RecordSchemas schemas, RecordSchemas.View view, TopicImage topic) {
    this(schemas, view, topic, topic.settings().get(TopicSettings.KEY_INDEX_ENABLE));
  }

  /**
   * @param isIndexed whether to give all the forms of a topic with a key index
   */
  KeyEncoder(RecordSchemas schemas, RecordSchemas.View view, TopicImage topic, boolean isIndexed) {
    this.schemas = schemas;
    this.view = view;
    this.name = topic.name().value();
    this.isIndexed = isIndexed;
    this.versions =
        schemas.keyVersions(topic.name()).stream()
            .filter(version -> isIndexed || !version.deleted())
            .toList();
  }

  /**
   * A key by each schema that allows it.
   *
   * @param live the forms by versions that are not deleted
   * @param isJson whether a schema has taken the key as JSON, not as a bare text
   * @param refusal null unless there are versions that are not deleted, and none allows the key
   */
  private record Encodings(
      List<ByteBuffer> live,
      List<ByteBuffer> all,
      boolean isJson,
      @Nullable StreamException refusal) {}

  int versionCount() {
    return versions.size();
  }

  /**
   * The forms of a key. It stays as it is if the topic's keys have no schema, or it names one.
   *
   * @throws StreamException INVALID_RECORD if no schema allows the key
   */
  KeyForms forms(ByteBuffer key, List<RecordHeader> headers) {
    if (versions.isEmpty() || SchemaPrefix.of(true, headers, key).isPresent()) {
      return KeyForms.only(key);
    }
    List<ByteBuffer> spellings = isIndexed ? JsonSpellings.of(key) : List.of();
    Encodings encoded = encode(key, spellings);
    if (encoded.all().isEmpty() && encoded.refusal() != null) {
      throw encoded.refusal();
    }
    List<ByteBuffer> given = join(encoded.isJson() ? spellings : List.of(), List.of(key));
    List<ByteBuffer> requoted =
        isIndexed && spellings.isEmpty() ? requoted(key, encoded) : List.of();
    List<ByteBuffer> contents = prefixes(encoded.all()).map(this::content).distinct().toList();
    List<ByteBuffer> first = encoded.live().isEmpty() ? List.of(key) : encoded.live();
    List<ByteBuffer> forms = join(join(first, encoded.all()), given);
    // A bare text may be the stored bytes themselves, by which a tagged record is looked up too.
    List<ByteBuffer> texts = join(encoded.isJson() ? given : List.of(), requoted);
    return new KeyForms(
        join(forms, requoted),
        texts.stream().filter(text -> !contents.contains(text)).toList(),
        contents.stream().filter(bare -> !forms.contains(bare)).toList(),
        prefixes(encoded.live()).anyMatch(this::isSpelled),
        encoded.refusal());
  }

  private Encodings encode(ByteBuffer key, List<ByteBuffer> spellings) {
    List<ByteBuffer> live = new ArrayList<>();
    List<ByteBuffer> deleted = new ArrayList<>();
    boolean isJson = false;
    StreamException refusal = null;
    List<ByteBuffer> readings = join(List.of(key), quoted(key).stream().toList());
    for (SchemaVersion version : versions) {
      List<ByteBuffer> forms = version.deleted() ? deleted : live;
      for (ByteBuffer json : readings) {
        try {
          ByteBuffer asGiven = schemas.encodeKey(view, name, version.id(), json.duplicate());
          isJson |= json.equals(key);
          if (!spellings.isEmpty() && json.equals(key)) {
            forms.addAll(encodeSpellings(version.id(), spellings));
          }
          forms.add(asGiven);
          break;
        } catch (StreamException e) {
          if (e.code() != ErrorCode.INVALID_RECORD) {
            throw e;
          } else if (refusal == null && !version.deleted()) {
            refusal =
                e.reworded(
                    text -> "the schema of '" + name + "-key' does not allow the key: " + text);
          }
        }
      }
    }
    return new Encodings(live, join(live, deleted), isJson, live.isEmpty() ? refusal : null);
  }

  /** Only JSON is stored as text; in other formats the schema orders the fields. */
  private List<ByteBuffer> encodeSpellings(int id, List<ByteBuffer> spellings) {
    return schemas.isKeyFormat(view, name, id, SchemaFormat.JSON)
        ? spellings.stream().map(text -> prefixed(id, text)).toList()
        : List.of(schemas.encodeKey(view, name, id, spellings.get(0).duplicate()));
  }

  private static ByteBuffer prefixed(int id, ByteBuffer text) {
    byte[] bytes = Buffers.toArray(text);
    return ByteBuffer.wrap(SchemaPrefix.write(id, bytes));
  }

  /** The key without its quotes, or else with them, if the schemas take both for one key. */
  private List<ByteBuffer> requoted(ByteBuffer key, Encodings encoded) {
    return DecodedKey.unquoted(key).or(() -> quoted(key)).stream()
        .filter(text -> !encoded.all().isEmpty())
        .filter(text -> SchemaPrefix.of(true, List.of(), text).isEmpty())
        .filter(text -> encode(text, List.of()).all().equals(encoded.all()))
        .toList();
  }

  /** The key as the content of a JSON string, if it is UTF-8. */
  private static Optional<ByteBuffer> quoted(ByteBuffer key) {
    String text = StandardCharsets.UTF_8.decode(key.duplicate()).toString();
    return StandardCharsets.UTF_8.encode(text).equals(key)
        ? Optional.of(ByteBuffer.wrap(Json.encodeToBuffer(text).getBytes()))
        : Optional.empty();
  }

  private static Stream<SchemaPrefix> prefixes(List<ByteBuffer> forms) {
    return forms.stream().flatMap(form -> SchemaPrefix.of(true, List.of(), form).stream());
  }

  /** The bytes of a form whose schema is named in a header. */
  private ByteBuffer content(SchemaPrefix form) {
    // The header also takes the index of Protobuf's first message, which is one byte.
    int skipped = schemas.isKeyFormat(view, name, form.id(), SchemaFormat.PROTOBUF) ? 1 : 0;
    return form.content().slice().position(skipped).slice();
  }

  private boolean isSpelled(SchemaPrefix form) {
    if (!schemas.isKeyFormat(view, name, form.id(), SchemaFormat.JSON)) {
      return false;
    }
    String json = StandardCharsets.UTF_8.decode(form.content()).toString().strip();
    return json.startsWith("{") || json.startsWith("[");
  }

  private static List<ByteBuffer> join(List<ByteBuffer> first, List<ByteBuffer> second) {
    return Stream.concat(first.stream(), second.stream()).distinct().toList();
  }
}
