package io.millrace.filter;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.Scope;
import io.millrace.model.keys.KeyRanges;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordHeader;
import io.millrace.record.RecordReader;
import io.millrace.record.StoredRecords;
import io.millrace.schema.format.SchemaPrefix;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The query of a reader: the records that it wants, and the parts of their values. Queries that
 * differ only in spelling are equal.
 *
 * <p>Threading: immutable.
 */
public final class Query {
  /** All records, whole. */
  public static final Query EVERYTHING = new Query(null, Condition.ALWAYS, null);

  /** The header in which tracing passes on an application's private context. */
  private static final String BAGGAGE = "baggage";

  /** The condition of the reader's ticket; null if that hides no record. */
  private final @Nullable Condition allowed;

  /** The reader's own condition. */
  private final Condition asked;

  /** Both conditions, to find fields and terms in. Only {@link #matches} evaluates them. */
  private final Condition where;

  private final @Nullable Projection select;
  private final FieldPaths paths;

  /** The selection of the reader's ticket; null if that shows whole values. */
  private final @Nullable Projection shown;

  /** The reader's own selection, within that of its ticket. */
  private final @Nullable Projection chosen;

  /** The form of the values that the reader's condition and selection get; null for as written. */
  private final @Nullable ValueView view;

  /** Whether erasure markers can pass. */
  private final boolean tellsErasures;

  /** Whether the reader keeps a row for each partition and key. */
  private final boolean isOfTable;

  /** Whether the reader has a ticket, and so gets no {@link #BAGGAGE}. */
  private final boolean hidesBaggage;

  private Query(@Nullable Condition allowed, Condition asked, @Nullable Projection select) {
    this(allowed, asked, select, null, null, false, false, false);
  }

  private Query(
      @Nullable Condition allowed,
      Condition asked,
      @Nullable Projection chosen,
      @Nullable Projection shown,
      @Nullable ValueView view,
      boolean tellsErasures,
      boolean isOfTable,
      boolean hidesBaggage) {
    this.hidesBaggage = hidesBaggage;
    this.isOfTable = isOfTable;
    this.chosen = chosen;
    this.shown = shown;
    this.view = view;
    this.tellsErasures = tellsErasures;
    this.allowed = allowed;
    this.asked = asked;
    this.where = allowed == null ? asked : new Condition.And(List.of(allowed, asked));
    this.select = chosen == null ? shown : chosen;
    this.paths = FieldPaths.of(where.fields().toList());
  }

  /**
   * Parses a query; either part may be null or blank.
   *
   * @throws StreamException INVALID_REQUEST with the column and what was expected
   */
  public static Query of(@Nullable String where, @Nullable String select) {
    return where == null && select == null
        ? EVERYTHING
        : new Query(
            null,
            where == null ? Condition.ALWAYS : ConditionParser.parse(where),
            select == null ? null : Projection.parse(select));
  }

  /**
   * The same selection of the records with one of these stored keys. Call it before {@link
   * #within}.
   *
   * @param plain the keys of records without the header {@link SchemaPrefix#KEY_HEADER}
   * @param tagged the keys of records with it
   */
  public Query withStoredKeys(List<ByteBuffer> plain, List<ByteBuffer> tagged) {
    if (plain.equals(tagged)) {
      return new Query(allowed, storedKeyIn(plain), select);
    }
    Condition isPlain =
        new Condition.IsNull(new Field(Field.Source.HEADER, List.of(SchemaPrefix.KEY_HEADER)));
    List<Condition> either =
        List.of(
            new Condition.And(List.of(storedKeyIn(plain), isPlain)),
            new Condition.And(List.of(storedKeyIn(tagged), new Condition.Not(isPlain))));
    return new Query(allowed, new Condition.Or(either), select);
  }

  /**
   * The same selection of the records whose stored key has a prefix. Call it before {@link
   * #within}.
   */
  public Query withStoredPrefix(ByteBuffer prefix) {
    return new Query(
        allowed, new Condition.StartsWith(Field.STORED_KEY, new Datum.Text(prefix)), select);
  }

  /** The same query with a further condition of the reader. Call it before {@link #within}. */
  public Query and(String condition) {
    return new Query(
        allowed, new Condition.And(List.of(asked, ConditionParser.parse(condition))), select);
  }

  private static Condition storedKeyIn(List<ByteBuffer> keys) {
    return Condition.In.of(Field.STORED_KEY, keys.stream().<Datum>map(Datum.Text::new).toList());
  }

  /**
   * The query for the owner of a ticket, whose limits must hold too.
   *
   * @param ticket null for other clients
   * @throws StreamException TOPIC_AUTHORIZATION_FAILED if it names a field that the ticket hides
   */
  public Query within(@Nullable Scope ticket) {
    if (ticket == null || ticket.isUnlimited()) {
      return this;
    }
    if (where.fields().anyMatch(Query::isBaggage)) {
      throw new StreamException(
          ErrorCode.TOPIC_AUTHORIZATION_FAILED,
          "where names the header baggage, which tickets hide");
    }
    if (!ticket.permissions().isEmpty()) {
      throw new IllegalArgumentException("expected the scope for one topic");
    }
    List<Condition> parts = new ArrayList<>();
    if (!ticket.keyPrefixes().isEmpty()) {
      parts.add(
          new Condition.Or(
              ticket.keyPrefixes().stream()
                  .sorted()
                  .<Condition>map(
                      prefix -> new Condition.StartsWith(Field.STORED_KEY, new Datum.Text(prefix)))
                  .toList()));
    }
    if (!ticket.where().isEmpty()) {
      parts.add(ConditionParser.parse(ticket.where()));
    }
    Condition limit = parts.isEmpty() ? null : new Condition.And(parts);
    Projection shown = Projection.parse(ticket.select());
    if (shown == null) {
      return new Query(limit, where, select, null, null, false, false, true);
    }
    where.fields().forEach(shown::requireTestable);
    return new Query(
        limit,
        where,
        select == null ? null : select.within(shown),
        shown,
        null,
        false,
        false,
        true);
  }

  private static boolean isBaggage(Field field) {
    return field.source() == Field.Source.HEADER && field.path().get(0).equals(BAGGAGE);
  }

  /** The headers of a record that the reader gets. */
  public List<RecordHeader> shown(List<RecordHeader> headers) {
    return hidesBaggage && !headers.isEmpty()
        ? headers.stream().filter(header -> !header.key().equals(BAGGAGE)).toList()
        : headers;
  }

  /**
   * The query of a reader who sees values as a version of their schema. The limits of its ticket
   * still apply to them as they were written. Call it after {@link #within}.
   */
  public Query readingAs(int schemaVersion) {
    boolean readsValues =
        select != null || asked.fields().anyMatch(field -> field.source() == Field.Source.VALUE);
    if (schemaVersion == ContentDecoder.AS_WRITTEN || !readsValues) {
      return this;
    }
    ValueView resolved = new ValueView(schemaVersion, shown);
    return new Query(
        allowed,
        asked.in(resolved),
        chosen,
        shown,
        resolved,
        tellsErasures,
        isOfTable,
        hidesBaggage);
  }

  /**
   * The same query for a reader who follows the log: it also passes the markers that may have
   * erased one of its matches. Call it last.
   */
  public Query tellingErasures() {
    return new Query(allowed, asked, chosen, shown, view, true, isOfTable, hidesBaggage);
  }

  /** The same query for a table. Call it after {@link #within}. */
  public Query ofTable() {
    return new Query(allowed, asked, chosen, shown, view, tellsErasures, true, hidesBaggage);
  }

  /** Its conditions and selection as a text that is the same on every node, in any spelling. */
  public String canonicalText() {
    return canonicalCondition() + (select == null ? "" : select.canonicalPaths());
  }

  /** As {@link #canonicalText}, without the selection. */
  public String canonicalCondition() {
    return CanonicalText.of(where);
  }

  /** Whether the reader or its ticket selects parts of values. */
  public boolean selects() {
    return select != null;
  }

  public boolean isEverything() {
    return equals(EVERYTHING);
  }

  /** Whether the reader or its ticket has a condition, so that records may be left out. */
  public boolean hasCondition() {
    return !where.equals(Condition.ALWAYS);
  }

  /** The stored keys outside which no record passes; empty if any can. */
  public Optional<KeyRanges> keyRanges() {
    return Optional.ofNullable(KeyBounds.of(allowed, asked));
  }

  /** Whether it only compares stored keys, so that a scan parses and decodes nothing. */
  public boolean readsOnlyStoredKeys() {
    return select == null && where.fields().allMatch(Field.STORED_KEY::equals);
  }

  /** Whether the condition of the reader or of its ticket reads the key. */
  public boolean testsKeys() {
    return where.fields().anyMatch(Field::isOfKey);
  }

  /** Whether the condition reads nothing but the key. */
  public boolean testsOnlyKeys() {
    return where.fields().allMatch(Field::isOfKey);
  }

  /**
   * The only keys that can pass, unless a schema decodes them; empty if any other can. A table's
   * positions show the offsets of these keys, so there is none among them whose record the ticket
   * may hide.
   */
  public Optional<List<ByteBuffer>> listedKeys() {
    if (allowed != null && !allowed.fields().allMatch(Field::isOfKey)) {
      return Optional.empty();
    }
    List<Term> terms = Term.requiredBy(where, term -> term.isTextOf(Field.KEY) ? 1 : Term.USELESS);
    return Optional.ofNullable(terms)
        .filter(all -> all.stream().allMatch(term -> term.isTextOf(Field.KEY)))
        .map(
            all ->
                all.stream()
                    .map(term -> ((Datum.Text) term.literal()).bytes())
                    .filter(this::allowsKey)
                    .toList());
  }

  /** Whether a ticket that tests only keys shows the records of this key. */
  private boolean allowsKey(ByteBuffer key) {
    if (allowed == null) {
      return true;
    }
    try (RecordBatchBuilder batch = new RecordBatchBuilder(CompressionType.NONE, 256)) {
      batch.appendAt(0, 0, key.duplicate(), null, List.of());
      try (RecordReader record = RecordReader.of(batch.build(), 0, Long.MAX_VALUE)) {
        ContentDecoder asStored = (isKey, content, headers) -> Optional.empty();
        return record.advance() && allowed.test(fieldsOf(record, asStored)) == Condition.Truth.TRUE;
      }
    }
  }

  Condition where() {
    return where;
  }

  boolean hidesRecords() {
    return allowed != null;
  }

  /** Whether the reader's own condition reads this field. */
  boolean asksFor(Field field) {
    return asked.fields().anyMatch(field::equals);
  }

  /** The steps of the paths that it selects, and of those that its ticket shows. */
  int selectedSteps() {
    return (chosen == null ? 0 : chosen.steps()) + (shown == null ? 0 : shown.steps());
  }

  /** Decodes a match now, so that {@link #appendTo} does not need the decoder. */
  void decodeSelected(RecordFields record) {
    if (select != null) {
      record.decodeValue(view);
    }
  }

  /** The fields of the record at which a reader is. */
  public RecordFields fieldsOf(RecordReader record, ContentDecoder decoder) {
    return new RecordFields(record, paths, decoder);
  }

  /**
   * Whether a record passes. A record that the ticket hides never reaches the reader's condition,
   * and never counts as undecodable, because the count would tell of its content.
   */
  public boolean matches(RecordFields record) {
    if (record.isErasure()) {
      boolean passes = tellsErasures && mayHaveErasedMatches(record);
      var _ = record.takeMissed();
      return passes;
    }
    if (allowed != null && allowed.test(record) != Condition.Truth.TRUE) {
      var _ = record.takeMissed();
      return false;
    }
    return asked.test(record) == Condition.Truth.TRUE;
  }

  /** The reader's condition never gets a key that the ticket may hide, or it could probe it. */
  private boolean mayHaveErasedMatches(RecordFields marker) {
    Condition.Truth isAllowed = allows(marker);
    return isAllowed == Condition.Truth.UNKNOWN
        || (isAllowed == Condition.Truth.TRUE
            && KeyVerdict.of(asked, marker) != Condition.Truth.FALSE);
  }

  private Condition.Truth allows(RecordFields marker) {
    return allowed == null ? Condition.Truth.TRUE : KeyVerdict.of(allowed, marker);
  }

  /**
   * Adds a record to a batch at its offset, with the selected parts of its value. An erasure marker
   * loses its key if the ticket may hide that.
   */
  public void appendTo(RecordBatchBuilder batch, RecordFields record) {
    if (record.isErasure()) {
      record.appendErasureTo(batch, allows(record) == Condition.Truth.TRUE, isOfTable);
      var _ = record.takeMissed();
    } else if (view != null && select != null) {
      record.appendResolvedTo(batch, view, chosen, shown(record.headers()));
    } else {
      record.appendTo(batch, select, shown(record.headers()));
    }
  }

  /** A batch of one record, with the selected parts of its value. */
  public ByteBuffer batchOf(RecordFields record) {
    try (RecordBatchBuilder batch = new RecordBatchBuilder(CompressionType.NONE, 256)) {
      appendTo(batch, record);
      return batch.build();
    }
  }

  /**
   * Filters records up to the first limit, or to a damaged batch.
   *
   * @param endOffset behind the last offset that is looked at
   * @param maxBytes the record that reaches it is the last one
   */
  public Filtered scan(
      StoredRecords records,
      ContentDecoder decoder,
      long endOffset,
      long maxRecords,
      int maxBytes) {
    return scan(records, decoder, endOffset, maxRecords, maxBytes, null);
  }

  /**
   * The same, perhaps with another result than the matches.
   *
   * @param output such as the {@link RowChanges} of a table; null to get the matches
   */
  public Filtered scan(
      StoredRecords records,
      ContentDecoder decoder,
      long endOffset,
      long maxRecords,
      int maxBytes,
      @Nullable ScanOutput output) {
    long fromOffset = records.nextOffset();
    long undecodable = 0;
    try (RecordBatchBuilder batch = new RecordBatchBuilder(CompressionType.NONE, 1_024)) {
      while (records.hasMore() && !records.isDamaged() && records.current().offset() < endOffset) {
        if (isFull(batch, maxRecords, maxBytes) || !batch.reaches(records.current().offset())) {
          return Filtered.of(batch, fromOffset, records.current().offset(), undecodable, -1);
        }
        RecordFields record = fieldsOf(records.current(), decoder);
        if (output != null) {
          output.appendTo(batch, records.current(), record, matches(record));
        } else if (matches(record)) {
          appendTo(batch, record);
        }
        undecodable += record.takeMissed() ? 1 : 0;
        records.skip();
        if (allowed != null && isFull(batch, maxRecords, maxBytes)) {
          // After a read by the index, the offset of the next record would tell of a hidden key.
          return Filtered.of(batch, fromOffset, records.nextOffset(), undecodable, -1);
        }
      }
      long reached = records.hasMore() && !records.isDamaged() ? endOffset : records.nextOffset();
      long damagedEnd = records.isDamaged() && reached < endOffset ? records.skipDamaged() : -1;
      return Filtered.of(batch, fromOffset, Math.min(reached, endOffset), undecodable, damagedEnd);
    }
  }

  private static boolean isFull(RecordBatchBuilder batch, long maxRecords, int maxBytes) {
    return batch.recordCount() >= maxRecords
        || (batch.recordCount() > 0 && batch.sizeBytes() >= maxBytes);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Query query
        && Objects.equals(allowed, query.allowed)
        && asked.equals(query.asked)
        && tellsErasures == query.tellsErasures
        && isOfTable == query.isOfTable
        && hidesBaggage == query.hidesBaggage
        && Objects.equals(view, query.view)
        && (view == null || Objects.equals(chosen, query.chosen))
        && Objects.equals(select, query.select);
  }

  @Override
  public int hashCode() {
    return Objects.hash(allowed, asked, select, view, tellsErasures, isOfTable, hidesBaggage);
  }
}
