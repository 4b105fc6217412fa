package io.millrace.filter;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** A condition on a record, in the three-valued logic of SQL. Only {@link Truth#TRUE} passes. */
sealed interface Condition {
  Condition ALWAYS = new And(List.of());

  enum Truth {
    FALSE,
    /** A field is missing, or of another type than its literal. */
    UNKNOWN,
    TRUE;

    static Truth of(boolean holds) {
      return holds ? TRUE : FALSE;
    }
  }

  Truth test(RecordFields record);

  /** The fields that it reads. */
  Stream<Field> fields();

  /** The same condition on values as a reader with a schema version sees them. */
  Condition in(ValueView view);

  /** A condition on one field. */
  sealed interface OnField extends Condition {
    Field field();

    @Override
    default Stream<Field> fields() {
      return Stream.of(field());
    }
  }

  /**
   * Equality with one of the literals: {@code =} and {@code IN}.
   *
   * @param samples one literal of each type among them
   */
  record In(Field field, Set<Datum> literals, List<Datum> samples) implements OnField {
    private static final int COMPACT_LITERALS = 64;

    static In of(Field field, List<Datum> literals) {
      Map<Class<?>, Datum> byType = new LinkedHashMap<>();
      literals.forEach(literal -> byType.putIfAbsent(literal.getClass(), literal));
      // The compact set probes linearly, which is slow for many keys that are numbered in a row.
      Set<Datum> distinct =
          literals.size() <= COMPACT_LITERALS ? Set.copyOf(literals) : new HashSet<>(literals);
      return new In(field, distinct, List.copyOf(byType.values()));
    }

    @Override
    public Truth test(RecordFields record) {
      Datum datum = record.get(field);
      Truth truth = Truth.FALSE;
      for (Datum sample : samples) {
        if (datum.compareWith(sample) == Datum.INCOMPARABLE) {
          truth = Truth.UNKNOWN;
        } else if (literals.contains(sample instanceof Datum.Decimal ? datum.asNumber() : datum)) {
          return Truth.TRUE;
        }
      }
      return truth;
    }

    @Override
    public Condition in(ValueView view) {
      return new In(field.in(view), literals, samples);
    }
  }

  /** {@code <}, or {@code <=} if it is inclusive. Their negations are the other two. */
  record Below(Field field, Datum literal, boolean isInclusive) implements OnField {
    @Override
    public Truth test(RecordFields record) {
      Datum datum = record.get(field);
      // As texts, 12:00:00.5Z would come before 12:00:00Z.
      int order =
          literal.asTime() instanceof Datum.Time limit && datum.asTime() instanceof Datum.Time own
              ? own.value().compareTo(limit.value())
              : datum.compareWith(literal);
      return order == Datum.INCOMPARABLE
          ? Truth.UNKNOWN
          : Truth.of(order < 0 || (order == 0 && isInclusive));
    }

    @Override
    public Condition in(ValueView view) {
      return new Below(field.in(view), literal, isInclusive);
    }
  }

  record StartsWith(Field field, Datum.Text prefix) implements OnField {
    @Override
    public Truth test(RecordFields record) {
      return record.get(field) instanceof Datum.Text text
          ? Truth.of(text.startsWith(prefix))
          : Truth.UNKNOWN;
    }

    @Override
    public Condition in(ValueView view) {
      return new StartsWith(field.in(view), prefix);
    }
  }

  record Like(Field field, LikePattern pattern) implements OnField {
    @Override
    public Truth test(RecordFields record) {
      return record.get(field) instanceof Datum.Text text
          ? Truth.of(pattern.matches(text.bytes()))
          : Truth.UNKNOWN;
    }

    @Override
    public Condition in(ValueView view) {
      return new Like(field.in(view), pattern);
    }
  }

  /** Membership of a literal in an array. */
  record HasElement(Field field, Datum literal) implements OnField {
    @Override
    public Truth test(RecordFields record) {
      Datum datum = record.get(field);
      if (field.path().isEmpty() && datum instanceof Datum.Text whole) {
        datum = JsonPaths.whole(whole.bytes());
      }
      return datum instanceof Datum.Array array
          ? JsonPaths.hasElement(array.json(), literal)
          : Truth.UNKNOWN;
    }

    @Override
    public Condition in(ValueView view) {
      return new HasElement(field.in(view), literal);
    }
  }

  record IsNull(Field field) implements OnField {
    @Override
    public Truth test(RecordFields record) {
      return Truth.of(record.get(field) == Datum.Opaque.NULL);
    }

    @Override
    public Condition in(ValueView view) {
      return new IsNull(field.in(view));
    }
  }

  record Not(Condition negated) implements Condition {
    @Override
    public Truth test(RecordFields record) {
      Truth truth = negated.test(record);
      return truth == Truth.UNKNOWN ? truth : Truth.of(truth == Truth.FALSE);
    }

    @Override
    public Stream<Field> fields() {
      return negated.fields();
    }

    @Override
    public Condition in(ValueView view) {
      return new Not(negated.in(view));
    }
  }

  record And(List<Condition> parts) implements Condition {
    @Override
    public Truth test(RecordFields record) {
      return testUntil(Truth.FALSE, Truth.TRUE, parts, record);
    }

    @Override
    public Stream<Field> fields() {
      return parts.stream().flatMap(Condition::fields);
    }

    @Override
    public Condition in(ValueView view) {
      return new And(parts.stream().map(part -> part.in(view)).toList());
    }
  }

  record Or(List<Condition> parts) implements Condition {
    @Override
    public Truth test(RecordFields record) {
      return testUntil(Truth.TRUE, Truth.FALSE, parts, record);
    }

    @Override
    public Stream<Field> fields() {
      return parts.stream().flatMap(Condition::fields);
    }

    @Override
    public Condition in(ValueView view) {
      return new Or(parts.stream().map(part -> part.in(view)).toList());
    }
  }

  private static Truth testUntil(
      Truth decisive, Truth otherwise, List<Condition> parts, RecordFields record) {
    Truth all = otherwise;
    for (Condition part : parts) {
      Truth truth = part.test(record);
      if (truth == decisive) {
        return truth;
      } else if (truth == Truth.UNKNOWN) {
        all = truth;
      }
    }
    return all;
  }
}
