package io.millrace.filter;

import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.record.Erasure;
import io.millrace.record.ErasureMarker;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordHeader;
import io.millrace.record.RecordReader;
import io.millrace.schema.format.SchemaPrefix;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The fields of one record. Its key and its value are decoded when a field first needs them, and
 * once. What the decoder throws reaches the caller.
 */
public final class RecordFields {
  private static final byte[] NOTHING_SELECTED = {'{', '}'};

  private final long offset;
  private final long timestampMs;
  private final List<RecordHeader> headers;
  private final ContentDecoder decoder;
  private final Content key;
  private final Content value;
  private final Map<Field, Datum> known = new HashMap<>(4);
  private final @Nullable Erasure erasure;
  private final boolean hasOwnKey;
  private final boolean hasRow;
  private final boolean lacksKeySchema;
  private @Nullable Map<ValueView, Content> views;
  private boolean hasMissed;

  RecordFields(RecordReader record, FieldPaths paths, ContentDecoder decoder) {
    this.offset = record.offset();
    this.timestampMs = record.timestampMs();
    this.headers = record.headers();
    this.decoder = decoder;
    this.erasure = Erasure.of(record);
    this.hasOwnKey = record.keySizeBytes() >= 0;
    this.hasRow = hasOwnKey || Erasure.rowKeyOf(record) != null;
    this.lacksKeySchema = erasure != null && erasure.lacksKeySchema(record);
    this.key = new Content(true, Erasure.keyOf(record), paths.ofKey());
    this.value = new Content(false, record.value(), paths.ofValue());
  }

  /** A key or a value. */
  private final class Content {
    private final boolean isKey;
    private final @Nullable ByteBuffer stored;
    private final JsonPaths paths;
    private boolean isDecoded;
    private @Nullable ByteBuffer bySchema;

    /** The reason that its schema gives no JSON, without a hidden part; empty if there is none. */
    private String error = "";

    private boolean isSearched;
    private JsonPaths.@Nullable Found found;

    Content(boolean isKey, @Nullable ByteBuffer stored, JsonPaths paths) {
      this.isKey = isKey;
      this.stored = stored;
      this.paths = paths;
    }

    /** The JSON that its schema makes of it; null if it has none that fits. */
    @Nullable ByteBuffer bySchema() {
      if (!isDecoded && stored != null) {
        ContentDecoder.Decoded decoded = decoder.decode(isKey, stored, headers).orElse(null);
        if (decoded != null && decoded.error().isEmpty()) {
          bySchema = decoded.json();
        } else if (decoded != null) {
          error = ContentDecoder.UNDECODABLE;
        }
        isDecoded = true;
      }
      return bySchema;
    }

    Datum at(List<Object> path) {
      if (stored == null || (path.isEmpty() && bySchema() == null)) {
        return text(stored);
      }
      if (!isSearched) {
        found = paths.findIn(Objects.requireNonNullElse(bySchema(), stored));
        isSearched = true;
      }
      return found == null ? Datum.Opaque.NULL : found.at(path);
    }

    boolean isUndecodable() {
      return isSearched && found == null;
    }
  }

  /** The value in a view, which is resolved once. One that cannot be resolved has no fields. */
  private Content valueIn(@Nullable ValueView view) {
    if (view == null || value.stored == null) {
      return value;
    }
    views = views == null ? new HashMap<>(2) : views;
    Content content = views.get(view);
    if (content == null) {
      ContentDecoder.Decoded decoded = view.of(value.stored, headers, decoder).orElse(null);
      ByteBuffer seen =
          decoded == null
              ? view.ofPlain(value.stored)
              : decoded.error().isEmpty() ? decoded.json() : null;
      content = new Content(false, seen, value.paths);
      content.error = decoded == null ? "" : decoded.error();
      content.isDecoded = true;
      content.isSearched = seen == null;
      content.bySchema = value.stored.equals(seen) ? null : seen;
      views.put(view, content);
    }
    return content;
  }

  public long offset() {
    return offset;
  }

  /** The {@link RowChanges#rowOf} its key; null without a key. */
  public @Nullable String row() {
    return key.stored == null || !hasRow ? null : RowChanges.rowOf(key.stored);
  }

  /** Whether it is an erasure marker; then its key is that of the erased records. */
  boolean isErasure() {
    return erasure != null;
  }

  /** Whether a marker has this field as the records that it erases had it. */
  boolean isKnownOfErased(Field field) {
    return lacksKeySchema ? field.equals(Field.STORED_KEY) : field.isOfKey();
  }

  /** Adds the erasure marker to a batch. For a table, one that removes a row is a tombstone. */
  void appendErasureTo(RecordBatchBuilder batch, boolean showsKey, boolean isForTable) {
    batch.appendErasureAt(
        offset,
        timestampMs,
        showsKey && (isForTable ? hasRow : hasOwnKey) ? key.stored : null,
        showsKey ? headers : ErasureMarker.headersWithoutKey(Objects.requireNonNull(erasure)));
  }

  List<RecordHeader> headers() {
    return headers;
  }

  boolean isTombstone() {
    return value.stored == null;
  }

  Datum get(Field field) {
    Datum datum = known.computeIfAbsent(field, this::read);
    hasMissed |=
        datum == Datum.Opaque.NULL
            && ((field.source() == Field.Source.KEY && key.isUndecodable())
                || (field.source() == Field.Source.VALUE && valueIn(field.view()).isUndecodable()));
    return datum;
  }

  private Datum read(Field field) {
    return switch (field.source()) {
      case KEY -> key.at(field.path());
      case STORED_KEY -> text(key.stored);
      case VALUE -> valueIn(field.view()).at(field.path());
      case HEADER -> header(field.path().get(0));
      case TIMESTAMP -> new Datum.Decimal(BigDecimal.valueOf(timestampMs));
    };
  }

  /** Of several headers with the name the last one counts, as for Kafka's clients. */
  private Datum header(Object name) {
    ByteBuffer last = null;
    for (RecordHeader header : headers) {
      last = header.key().equals(name) ? header.value() : last;
    }
    return text(last);
  }

  private static Datum text(@Nullable ByteBuffer bytes) {
    return bytes == null ? Datum.Opaque.NULL : new Datum.Text(bytes);
  }

  /** Whether a field of an undecodable key or value was wanted since the last call. */
  public boolean takeMissed() {
    boolean missed = hasMissed;
    hasMissed = false;
    return missed;
  }

  /** Decodes the value now, so that {@link #appendTo} does not need the decoder. */
  void decodeValue(@Nullable ValueView view) {
    var _ = valueIn(view).bySchema();
  }

  /**
   * Adds a tombstone in place of the record. A ticket may hide the headers, so only that one stays
   * without which the key cannot be decoded.
   */
  void appendRemovalTo(RecordBatchBuilder batch) {
    batch.appendAt(
        offset,
        timestampMs,
        key.stored,
        null,
        headers.stream().filter(one -> one.key().equals(SchemaPrefix.KEY_HEADER)).toList());
  }

  /** Adds the record to a batch, with the selected parts of its value and these of its headers. */
  void appendTo(RecordBatchBuilder batch, @Nullable Projection select, List<RecordHeader> kept) {
    if (select == null || value.stored == null) {
      batch.appendAt(offset, timestampMs, key.stored, value.stored, kept);
      return;
    }
    ByteBuffer selected = select.of(Objects.requireNonNullElse(value.bySchema(), value.stored));
    appendSelectedTo(batch, selected, value.error, kept);
  }

  /** The same with the value in a view, or the selected parts of that. */
  void appendResolvedTo(
      RecordBatchBuilder batch,
      ValueView view,
      @Nullable Projection select,
      List<RecordHeader> kept) {
    if (value.stored == null) {
      appendTo(batch, null, kept);
    } else {
      Content resolved = valueIn(view);
      ByteBuffer seen = resolved.stored;
      appendSelectedTo(
          batch, seen == null || select == null ? seen : select.of(seen), resolved.error, kept);
    }
  }

  private void appendSelectedTo(
      RecordBatchBuilder batch,
      @Nullable ByteBuffer selected,
      String error,
      List<RecordHeader> kept) {
    hasMissed |= selected == null;
    List<RecordHeader> shown = new ArrayList<>(kept);
    // The value no longer has that schema.
    shown.removeIf(one -> one.key().equals(SchemaPrefix.VALUE_HEADER));
    // Readers take this one for the broker's word.
    shown.removeIf(one -> one.key().equals(ContentDecoder.ERROR_HEADER));
    if (selected == null && !error.isEmpty()) {
      shown.add(
          new RecordHeader(ContentDecoder.ERROR_HEADER, StandardCharsets.UTF_8.encode(error)));
    }
    batch.appendAt(
        offset,
        timestampMs,
        key.stored,
        selected == null ? ByteBuffer.wrap(NOTHING_SELECTED) : selected,
        shown);
  }
}
