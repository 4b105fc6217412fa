package io.millrace.filter;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The parser of conditions. Words are in any case.
 *
 * <pre>
 *   condition  = and { OR and }
 *   and        = operand { AND operand }
 *   operand    = NOT operand | ( condition ) | field test | literal [NOT] IN field
 *   field      = key steps | value steps | header . name | timestamp
 *   test       = operator literal | [NOT] IN ( [ literal { , literal } ] )
 *              | [NOT] STARTS WITH text | IS [NOT] NULL
 *              | [NOT] LIKE text | [NOT] BETWEEN literal AND literal
 *   operator   = "=" | != | &lt;&gt; | &lt; | &lt;= | &gt; | &gt;=
 *   literal    = text | number | TRUE | FALSE
 * </pre>
 */
final class ConditionParser {
  static final int MAX_COMPARISONS = 64;
  static final int MAX_LISTED = 5_000;

  /** The limit of tests that may read a whole field, however short their literal is. */
  static final int MAX_SCANS = 16;

  private static final Pattern PREFIX = Pattern.compile("[^%_\\\\]++%");

  private final QueryText text;
  private int comparisons;
  private int scans;
  private int listed;
  private int levels;

  private ConditionParser(QueryText text) {
    this.text = text;
  }

  /**
   * Parses a condition; a blank one always holds.
   *
   * @throws StreamException INVALID_REQUEST
   */
  static Condition parse(String where) {
    QueryText text = QueryText.withLists("where", where);
    Condition condition = text.isAtEnd() ? Condition.ALWAYS : new ConditionParser(text).or();
    if (!text.isAtEnd()) {
      throw text.expected("AND, OR or the end");
    }
    text.requireShort(where.length());
    return condition;
  }

  private Condition or() {
    return joined("OR", this::and, Condition.Or::new);
  }

  private Condition and() {
    return joined("AND", this::operand, Condition.And::new);
  }

  private Condition joined(
      String word, Supplier<Condition> part, Function<List<Condition>, Condition> join) {
    List<Condition> parts = new ArrayList<>();
    do {
      parts.add(part.get());
    } while (text.takeWord(word));
    return parts.size() == 1 ? parts.get(0) : join.apply(List.copyOf(parts));
  }

  private Condition operand() {
    int start = text.position();
    if (text.takeWord("NOT")) {
      return new Condition.Not(nested(start, this::operand));
    } else if (text.take("(")) {
      Condition inner = nested(start, this::or);
      text.require(")", "AND, OR or )");
      return inner;
    } else if (++comparisons > MAX_COMPARISONS) {
      throw text.invalid(
          start, "expected at most " + MAX_COMPARISONS + " comparisons; IN counts as one");
    }
    Datum element = optionalLiteral();
    return element == null ? test(field()) : membership(start, element);
  }

  private Condition membership(int start, Datum element) {
    boolean isNegated = text.takeWord("NOT");
    if (!text.takeWord("IN")) {
      throw text.expected("IN and an array, since other tests begin with their field");
    }
    int fieldStart = text.position();
    Field field = field();
    if (field.source() != Field.Source.KEY && field.source() != Field.Source.VALUE) {
      throw text.invalid(fieldStart, "expected an array of the key or the value");
    }
    countScan(start);
    return negatedIf(isNegated, new Condition.HasElement(field, element));
  }

  private void countScan(int start) {
    if (++scans > MAX_SCANS) {
      throw text.invalid(start, "expected at most " + MAX_SCANS + " patterns and tests of arrays");
    }
  }

  private Condition nested(int start, Supplier<Condition> inner) {
    if (++levels > QueryText.MAX_LEVELS) {
      throw text.invalid(
          start, "expected at most " + QueryText.MAX_LEVELS + " levels of ( and NOT");
    }
    Condition condition = inner.get();
    levels--;
    return condition;
  }

  private Field field() {
    if (text.takeWord("key")) {
      return new Field(Field.Source.KEY, text.steps(new ArrayList<>(), true));
    } else if (text.takeWord("value")) {
      return new Field(Field.Source.VALUE, text.steps(new ArrayList<>(), true));
    } else if (text.takeWord("header")) {
      text.require(".", "a dot and the name of a header");
      StringJoiner name = new StringJoiner(".");
      do {
        name.add(text.name());
      } while (text.take("."));
      return new Field(Field.Source.HEADER, List.of(name.toString()));
    } else if (text.takeWord("timestamp")) {
      return new Field(Field.Source.TIMESTAMP, List.of());
    }
    throw text.expected("key, value, value.NAME, header.NAME, timestamp, NOT or (");
  }

  private Condition test(Field field) {
    if (text.takeWord("IS")) {
      boolean isNegated = text.takeWord("NOT");
      text.requireWord("NULL");
      return negatedIf(isNegated, new Condition.IsNull(field));
    }
    boolean isNegated = text.takeWord("NOT");
    if (text.takeWord("IN")) {
      return negatedIf(isNegated, in(field));
    } else if (field.source() != Field.Source.TIMESTAMP && text.takeWord("STARTS")) {
      text.requireWord("WITH");
      return negatedIf(isNegated, new Condition.StartsWith(field, new Datum.Text(string())));
    } else if (field.source() != Field.Source.TIMESTAMP && text.takeWord("LIKE")) {
      return negatedIf(isNegated, like(field));
    } else if (text.takeWord("BETWEEN")) {
      return negatedIf(isNegated, between(field));
    } else if (isNegated) {
      throw text.expected("IN, BETWEEN, LIKE or STARTS WITH");
    }
    return comparison(field);
  }

  private Condition like(Field field) {
    int start = text.position();
    String pattern = string();
    text.requireShort(text.position());
    if (PREFIX.matcher(pattern).matches()) {
      // The index of a shared reader can look a prefix up.
      return new Condition.StartsWith(
          field, new Datum.Text(pattern.substring(0, pattern.length() - 1)));
    }
    countScan(start);
    try {
      return new Condition.Like(field, new LikePattern(pattern));
    } catch (IllegalArgumentException e) {
      throw text.invalid(start, String.valueOf(e.getMessage()));
    }
  }

  private Condition between(Field field) {
    Condition atLeast = new Condition.Not(new Condition.Below(field, literal(field), false));
    text.requireWord("AND");
    return new Condition.And(List.of(atLeast, new Condition.Below(field, literal(field), true)));
  }

  private static Condition negatedIf(boolean isNegated, Condition condition) {
    return isNegated ? new Condition.Not(condition) : condition;
  }

  private Condition in(Field field) {
    text.require("(", "( and a list of literals");
    List<Datum> literals = new ArrayList<>();
    text.requireShort(text.position());
    if (!text.take(")")) {
      do {
        if (++listed > MAX_LISTED) {
          throw text.invalid(
              text.position(), "expected at most " + MAX_LISTED + " literals in all lists");
        }
        literals.add(literal(field));
      } while (text.take(","));
      text.require(")", "a comma or )");
    }
    text.onListRead();
    return Condition.In.of(field, literals);
  }

  private Condition comparison(Field field) {
    boolean isUnequal = text.take("!=") || text.take("<>");
    if (isUnequal || text.take("==") || text.take("=")) {
      return negatedIf(isUnequal, Condition.In.of(field, List.of(literal(field))));
    }
    for (String operator : List.of("<=", ">=", "<", ">")) {
      if (text.take(operator)) {
        boolean isInclusive = operator.equals("<=") || operator.equals(">");
        return negatedIf(
            operator.startsWith(">"), new Condition.Below(field, literal(field), isInclusive));
      }
    }
    throw text.expected(
        field.source() == Field.Source.TIMESTAMP
            ? "=, !=, <, <=, >, >=, IN or BETWEEN"
            : "=, !=, <, <=, >, >=, IN, BETWEEN, LIKE, STARTS WITH or IS NULL"
                + " (for an array, write 'a' IN value.tags)");
  }

  private Datum literal(Field field) {
    int start = text.position();
    boolean isTime = field.source() == Field.Source.TIMESTAMP;
    Datum literal = isTime ? text.number() : optionalLiteral();
    if (literal != null) {
      return literal;
    } else if (isTime) {
      return time();
    } else if (text.takeWord("NULL")) {
      throw text.invalid(start, "expected a literal; nothing equals NULL, so write IS NULL");
    }
    throw text.expected("a text in single quotes, a number, TRUE or FALSE");
  }

  private @Nullable Datum optionalLiteral() {
    Datum number = text.number();
    if (number != null) {
      return number;
    } else if (text.startsWith("'")) {
      return new Datum.Text(string());
    } else if (text.takeWord("TRUE")) {
      return Datum.Bool.TRUE;
    }
    return text.takeWord("FALSE") ? Datum.Bool.FALSE : null;
  }

  private String string() {
    if (!text.startsWith("'")) {
      throw text.expected("a text in single quotes");
    }
    return text.quoted('\'');
  }

  private Datum time() {
    String expected = "milliseconds since 1970, or a time with its zone: '2001-01-31T08:00:00Z'";
    int start = text.position();
    if (!text.startsWith("'")) {
      throw text.expected(expected);
    }
    try {
      Instant time = OffsetDateTime.parse(string()).toInstant();
      return new Datum.Decimal(BigDecimal.valueOf(time.toEpochMilli()));
    } catch (DateTimeParseException | ArithmeticException e) {
      throw text.invalid(start, "expected " + expected);
    }
  }
}
