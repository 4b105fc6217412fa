package io.millrace.filter;

import io.millrace.model.collection.SmallSets;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.record.RecordReader;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An index of many queries, which finds those that a record matches. Each query is filed under
 * terms of which one must hold, so a record costs a look-up for each field that has terms, and an
 * evaluation for each query that is found there or has no terms.
 *
 * <p>Threading: one thread.
 *
 * @param <T> the owner of a query
 */
public final class FilterIndex<T> {
  private final Map<Field, Shelf> shelves = new HashMap<>();
  private final Set<Entry> unfiled = new LinkedHashSet<>();
  private final Map<Field, Integer> fields = new HashMap<>();
  private @Nullable FieldPaths paths;
  private long records;
  private long evaluations;

  /** The receiver of the results for one record. */
  public interface Verdicts<T> {
    /** Whether a query has to be evaluated. */
    default boolean isWanted(T owner) {
      return true;
    }

    /**
     * Called once for each query that was evaluated.
     *
     * @param isUndecodable whether it needed a key or value that could not be decoded
     */
    void onEvaluated(T owner, boolean matches, boolean isUndecodable);

    /** Called if a field under which queries are filed could not be decoded. */
    default void onUndecodable() {}
  }

  /** A query in the index. */
  public final class Entry {
    private final Query query;
    private final T owner;
    private final List<Term> terms;
    private Map<Shelf, Long> missedBefore = new HashMap<>(2);
    private long lastRecord;
    private long evaluated;
    private long missed;

    private Entry(Query query, T owner, List<Term> terms) {
      this.query = query;
      this.owner = owner;
      this.terms = terms;
    }

    /** The number of terms under which it is filed. */
    public int termCount() {
      return terms.size();
    }

    /** How often its condition was evaluated. */
    public long evaluations() {
      return evaluated;
    }

    /** The records whose key or value its condition needed, and which could not be decoded. */
    public long undecodable() {
      long notLookedUp = 0;
      for (Map.Entry<Shelf, Long> before : missedBefore.entrySet()) {
        notLookedUp = Math.max(notLookedUp, before.getKey().missed - before.getValue());
      }
      return missed + notLookedUp;
    }
  }

  /** The entries that are filed under the terms of one field. */
  private final class Shelf {
    private final Field field;
    private final Map<Datum, Set<Entry>> equal = new HashMap<>();
    private final Map<Datum, Set<Entry>> prefixed = new HashMap<>();
    private final NavigableMap<Integer, Integer> prefixLengths = new TreeMap<>();

    /** The entries for which a miss counts only if their ticket or keys allow the record. */
    private final Set<Entry> guarded = new HashSet<>();

    private int numbers;
    private long missed;

    Shelf(Field field) {
      this.field = field;
    }

    Map<Datum, Set<Entry>> placeOf(Term term) {
      return term.isPrefix() ? prefixed : equal;
    }

    void count(Term term, int change) {
      if (term.isPrefix()) {
        FilterIndex.count(prefixLengths, ((Datum.Text) term.literal()).length(), change);
      } else if (term.literal() instanceof Datum.Decimal) {
        numbers += change;
      }
    }

    void evaluateAll(RecordFields record, Verdicts<T> matched) {
      equal.values().forEach(entries -> evaluate(entries, record, matched));
      prefixed.values().forEach(entries -> evaluate(entries, record, matched));
    }

    void lookUp(RecordFields record, Verdicts<T> matched) {
      Datum datum = record.get(field);
      if (record.takeMissed()) {
        missed++;
        matched.onUndecodable();
        evaluate(guarded, record, matched);
      }
      evaluate(equal.get(datum), record, matched);
      if (datum instanceof Datum.Text text) {
        if (numbers > 0) {
          evaluate(equal.get(text.asNumber()), record, matched);
        }
        if (!prefixed.isEmpty()) {
          for (int length : prefixLengths.headMap(text.length(), true).keySet()) {
            evaluate(prefixed.get(text.prefix(length)), record, matched);
          }
        }
      }
    }
  }

  /** Adds a query, under those of its terms that the fewest others have. */
  public Entry add(Query query, T owner) {
    return add(query, owner, query.hidesRecords());
  }

  /**
   * The same for a query that is evaluated for each undecodable record, so that {@link Verdicts}
   * hear of all its misses.
   */
  public Entry addGuarded(Query query, T owner) {
    return add(query, owner, true);
  }

  private Entry add(Query query, T owner, boolean isGuarded) {
    List<Term> terms = Term.requiredBy(query.where(), this::cost);
    Entry entry = new Entry(query, owner, terms == null ? List.of() : terms);
    if (terms == null) {
      unfiled.add(entry);
    }
    for (Term term : entry.terms) {
      Shelf shelf = shelves.computeIfAbsent(term.field(), Shelf::new);
      shelf
          .placeOf(term)
          .merge(term.literal(), Set.of(entry), (all, one) -> SmallSets.with(all, entry));
      shelf.count(term, 1);
      if (!isGuarded) {
        entry.missedBefore.put(shelf, shelf.missed);
      } else if (query.asksFor(term.field())) {
        shelf.guarded.add(entry);
      }
    }
    entry.missedBefore = Map.copyOf(entry.missedBefore); // It takes a fifth of the memory.
    countFields(query, 1);
    return entry;
  }

  /** Among terms that are as crowded, equality is best, and a key needs no parsing. */
  private long cost(Term term) {
    Shelf shelf = shelves.get(term.field());
    int others =
        shelf == null ? 0 : shelf.placeOf(term).getOrDefault(term.literal(), Set.of()).size();
    return 4L * others + (term.isPrefix() ? 3 : 1) + (term.field().isOfKey() ? 0 : 1);
  }

  public void remove(Entry entry) {
    unfiled.remove(entry);
    for (Term term : entry.terms) {
      Shelf shelf = Objects.requireNonNull(shelves.get(term.field()));
      shelf
          .placeOf(term)
          .computeIfPresent(term.literal(), (literal, all) -> SmallSets.without(all, entry));
      shelf.placeOf(term).remove(term.literal(), Set.of());
      shelf.count(term, -1);
      shelf.guarded.remove(entry);
      if (shelf.equal.isEmpty() && shelf.prefixed.isEmpty()) {
        shelves.remove(term.field());
      }
    }
    countFields(entry.query, -1);
  }

  private void countFields(Query query, int change) {
    int before = fields.size();
    query.where().fields().forEach(field -> count(fields, field, change));
    paths = fields.size() == before ? paths : null;
  }

  private static <K> void count(Map<K, Integer> counts, K key, int change) {
    counts.merge(key, change, (one, other) -> one + other == 0 ? null : one + other);
  }

  /**
   * Finds the queries that match the record at which a reader is. If one of them selects, the value
   * is decoded now. What the decoder throws reaches the caller.
   *
   * @param matched gets their owners, each once
   */
  public RecordFields match(RecordReader reader, ContentDecoder decoder, List<T> matched) {
    return match(
        reader,
        decoder,
        (owner, matches, isUndecodable) -> {
          if (matches) {
            matched.add(owner);
          }
        });
  }

  /** The same with all results. */
  public RecordFields match(RecordReader reader, ContentDecoder decoder, Verdicts<T> matched) {
    if (paths == null) {
      paths = FieldPaths.of(fields.keySet());
    }
    RecordFields record = new RecordFields(reader, paths, decoder);
    records++;
    for (Shelf shelf : shelves.values()) {
      if (record.isErasure() && !record.isKnownOfErased(shelf.field)) {
        shelf.evaluateAll(record, matched);
      } else {
        shelf.lookUp(record, matched);
      }
    }
    evaluate(unfiled, record, matched);
    return record;
  }

  private void evaluate(@Nullable Set<Entry> candidates, RecordFields record, Verdicts<T> matched) {
    if (candidates == null || candidates.isEmpty()) {
      return;
    }
    for (Entry entry : candidates) {
      if (entry.lastRecord != records && matched.isWanted(entry.owner)) {
        entry.lastRecord = records;
        entry.evaluated++;
        evaluations++;
        boolean matches = entry.query.matches(record);
        if (matches) {
          entry.query.decodeSelected(record);
        }
        boolean isUndecodable = record.takeMissed();
        entry.missed += isUndecodable ? 1 : 0;
        matched.onEvaluated(entry.owner, matches, isUndecodable);
      }
    }
  }

  /** The steps of all work so far: one for each record, and one for each evaluation. */
  public long steps() {
    return records + evaluations;
  }
}
