package io.millrace.filter;

import static io.millrace.filter.TestRecords.scan;
import static io.millrace.filter.TestRecords.values;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.filter.TestRecords.Given;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.Scope;
import io.millrace.record.StoredRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Queries as people write them. */
final class QueryTest {
  private static final String FLIGHT =
      "\uFEFF{\"delay\": 16.50, \"id\":9007199254740993, \"seats\":\"0120\", \"late\":true,\n"
          + " \"gate\":{\"name\":\"B\\u00e97\",\"open\":null}, \"stops\":[\"ORD\",{\"at\":1e3}],"
          + " \"a.b\":\"it's\", \"value\":3, \"größe\":-0.0}";
  private static final List<Given> RECORDS = List.of(new Given(86_400_000, "ATL-7", FLIGHT, "x y"));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          key = 'ATL-7' AND value.delay > 15                    | true
          KEY starts with 'ATL' and not Value.late = false      | true
          value.delay=16.5 AND value.delay==1.65e+1             | true
          value.id = 9007199254740993                           | true
          value.id IN (9007199254740992, 9007199254740994)      | false
          value.seats = 120 AND value.seats = '0120'            | true
          value.delay = '16.50' OR value.delay <> '16.50'       | false
          value.gate.name = 'Bé7' AND value.gate.open IS NULL   | true
          value.gate IS NOT NULL AND value.missing IS NULL      | true
          value.missing != 1 OR NOT value.missing = 1           | false
          value.stops[0] = 'ORD' AND value.stops[1].at = 1000   | true
          value."a.b" = 'it''s' AND value.größe = 0             | true
          header.h = 'x y' AND header.content-type.v2 IS NULL   | true
          timestamp = '1970-01-02T01:00:00+01:00'               | true
          timestamp > 86400000                                  | false
          key NOT IN ('a', 'b') AND key NOT STARTS WITH 'B'     | true
          key = 'a' AND key = 'b' OR key = 'ATL-7'              | true
          key LIKE 'A%' AND key like '%L-_' AND key NOT LIKE 'a%' | true
          value.gate.name LIKE 'B_7' AND key NOT LIKE 'ATL\\_7' | true
          value.delay LIKE '%' OR value.delay NOT LIKE '%'      | false
          value.delay BETWEEN 16.5 AND 16.5 AND key = 'ATL-7'   | true
          value.delay BETWEEN 17 AND 16 OR key BETWEEN 'B' AND 'C' | false
          value.delay NOT BETWEEN 1 AND 16                      | true
          value.missing NOT BETWEEN 1 AND 2                     | false
          timestamp BETWEEN 0 AND '1970-01-02T00:00:00Z'        | true
          'ORD' IN value.stops AND 1000 NOT IN value.stops      | true
          'name' IN value.gate OR 'x' NOT IN value.gate         | false
          'A' IN key OR 'x' NOT IN value.missing                | false
          value.like IS NULL AND value.between IS NULL          | true
          key = 'a' AND (key = 'b' OR key = 'ATL-7')            | false
          """)
  void shouldEvaluate(String where, boolean passes) {
    assertThat(scan(Query.of(where, null), RECORDS).records()).isEqualTo(passes ? 1 : 0);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          id, delay                  | {"id":9007199254740993,"delay":16.50}
          value.gate.name,gate.none  | {"gate":{"name":"B\\u00e97"}}
          gate.open,gate             | {"gate":{"name":"B\\u00e97","open":null}}
          value,"a.b",stops          | {"value":3,"a.b":"it's","stops":["ORD",{"at":1e3}]}
          none,gate.none,delay.none  | {}
          """)
  void shouldSelect(String select, String value) {
    assertThat(values(scan(Query.of(null, select), RECORDS))).containsValue(value);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          delay > 15             | column 1: expected key, value, value.NAME
          key = ATL              | column 7: expected a text in single quotes, a number, TRUE or FALSE, found ATL
          key = "ATL"            | column 7: expected a text in single quotes
          key = ‘ATL’            | found a curly quote; type a straight one
          key = 'ATL             | column 7: expected a closing '
          key = '🛫' && key = 'b' | column 11: expected AND, OR or the end, found &
          key CONTAINS 'A'       | column 5: expected =, !=, <, <=, >, >=, IN, BETWEEN, LIKE, STARTS WITH or IS NULL (for an array, write 'a' IN
          key LIKE 'a\\'         | column 10: expected %, _ or
          key BETWEEN 1 OR 2     | column 15: expected AND
          'a' = key              | column 5: expected IN and an array
          'a' IN header.h        | column 8: expected an array
          value.a = NULL         | write IS NULL
          value.a > 1,5          | column 12: expected AND, OR or the end
          value.a > 1e999999999  | column 11: expected a text in single quotes, a number
          value. > 1             | column 8: expected a name
          value[-1] = 1          | column 7: expected an index from 0
          (key = 'a'             | column 11: expected AND, OR or ), found the end
          key IN (,)             | column 9: expected a text
          timestamp > '2001-01-01' | column 13: expected milliseconds since 1970, or a time with its zone
          """)
  void shouldRefuseWithColumnAndExpectation(String where, String message) {
    assertRefused(where, null, message);
  }

  @ParameterizedTest
  @CsvSource({
    "2026-01-31T12:00:00.500Z, 1",
    "2026-01-31T12:00:00.000Z, 0",
    "2026-01-31T12:30:00+01:00, 0",
    "2026-01-31T07:00:01-05:00, 1",
    "2026-02-30T12:00:00Z, 1",
    "2026-01-30, 0"
  })
  void shouldOrderTimesAsTimesAndOtherTextsAsTexts(String time, int later) {
    List<Given> records = List.of(new Given(0, "k", "{\"at\":\"" + time + "\"}", null));
    assertThat(scan(Query.of("value.at > '2026-01-31T12:00:00Z'", null), records).records())
        .isEqualTo(later);
  }

  @Test
  void shouldTakeAListOfNoneToFiveThousandKeys() {
    String keys =
        IntStream.range(0, 5_000)
            .mapToObj(i -> "'" + new UUID(1, i) + "'")
            .collect(Collectors.joining(", ", "key IN (", ")"));
    Query all = Query.of(keys, null);

    assertThat(all.listedKeys().orElseThrow()).hasSize(5_000);
    assertThat(QuerySize.of(all, all.keyRanges().orElseThrow()).ownBytes()).isGreaterThan(1 << 20);
    assertThat(scan(Query.of("key IN ()", null), RECORDS).records()).isZero();
    assertThat(scan(Query.of("key NOT IN ( )", null), RECORDS).records()).isOne();
    assertRefused(keys + " OR key IN (1)", null, "expected at most 5000 literals in all lists");
    assertRefused("key IN ('" + "k".repeat(512 << 10) + "')", null, "524288 bytes with its lists");
    assertRefused(keys + " OR key = '" + "k".repeat(2_048) + "'", null, "2048 bytes besides");
  }

  @Test
  void shouldRefuseBeyondEachLimitAndNotAtIt() {
    String comparisons = "key=1" + " OR key=1".repeat(63);
    String levels = "(".repeat(16) + "key=1" + ")".repeat(16);
    String bytes = "key='" + "é".repeat(1_021) + "'";
    String paths = "a" + ",a".repeat(31);
    List.of(comparisons, levels, bytes).forEach(where -> Query.of(where, paths));

    assertRefused(comparisons + " OR key=1", null, "column 577: expected at most 64 comparisons");
    assertRefused("NOT " + levels, null, "column 20: expected at most 16 levels");
    assertRefused(bytes + " ", null, "column 1028: expected the end, since a query may have 2048");
    assertRefused(null, paths + ",a", "select, column 65: expected at most 32 paths");
    assertRefused(null, "stops[0]", "column 6: expected the end of a path");
    assertRefused("key \u001b[2J", null, "found U+001B");
  }

  @Test
  void shouldLimitTheTestsThatReadAWholeField() {
    String scans = "key LIKE '%a' OR 1 IN value.a OR ".repeat(8);
    String longest = "key LIKE '%" + "a".repeat(63);
    List<Given> records = List.of(new Given(0, "a".repeat(99), "", null));

    for (String where : List.of(scans + "key LIKE 'a%'", longest + "'")) {
      assertThat(scan(Query.of(where, null), records).records()).isOne();
    }
    assertRefused(scans + "key LIKE '_'", null, "at most 16 patterns and tests of arrays");
    assertRefused(longest + "_'", null, "column 10: expected a pattern of at most 63 bytes");
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      value = {"1.5,1", "7,1", "'7',1", "'1.50',0", "TRUE,1", "FALSE,0", "'é',1", "2,0", "'b',0"})
  void shouldFindElementsAsEqualityDoes(String literal, int found) {
    String array = "[null,[2],{\"b\":\"b\"},1.50,\"7\",true,\"false\",\"\\u00e9\"]";
    List<Given> records = List.of(new Given(0, array, "{\"a\":" + array + "}", null));

    assertThat(scan(Query.of(literal + " IN key", null), records).records()).isEqualTo(found);
    assertThat(scan(Query.of(literal + " NOT IN value.a", null), records).records())
        .isEqualTo(1 - found);
  }

  private static void assertRefused(String where, String select, String message) {
    assertThatThrownBy(() -> Query.of(where, select))
        .isInstanceOfSatisfying(
            StreamException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_REQUEST))
        .hasMessageContaining(message);
  }

  @Test
  void shouldCountUndecodableValuesAndKeepTombstones() {
    // given
    List<Given> records =
        Stream.of("{\"a\":1} trailing", "{\"a\":1", "", null, "{\"a\":1}")
            .map(value -> new Given(0, "k", value, null))
            .toList();

    // when
    Filtered filtered = scan(Query.of("value.b IS NULL", "a"), records);

    // then
    assertThat(values(filtered).values()).containsExactly("{}", "{}", "{}", null, "{\"a\":1}");
    assertThat(filtered.undecodable()).isEqualTo(3);
  }

  @Test
  void shouldNotLetAConditionWidenItsTicket() {
    // given
    Scope ticket = new Scope(Set.of("t"), Set.of(), Set.of("A", "B"), "value.owner = 7");
    List<Given> records =
        List.of(
            new Given(0, "A1", "{\"owner\":7}", null),
            new Given(0, null, "{\"owner\":7}", null),
            new Given(0, "C1", "{\"owner\":7}", null),
            new Given(0, "B1", "{\"owner\":7,\"owner\":8}", null));

    // when
    Filtered filtered = scan(Query.of("key = 'x' OR key != 'x'", null).within(ticket), records);

    // then
    assertThat(values(filtered)).containsOnlyKeys(0L);
  }

  @Test
  void shouldListKeysOnlyIfNoOtherCanPass() {
    assertThat(Query.of("key STARTS WITH 'a' AND (key IN ('a','b') OR key='c')", null).listedKeys())
        .hasValueSatisfying(
            keys -> assertThat(keys).map(TestRecords::text).containsOnly("a", "b", "c"));
    for (String where : List.of("", "key = 7", "key != 'a'", "key='a' OR key>'b'", "key.a='a'")) {
      assertThat(Query.of(where, null).listedKeys()).as(where).isEmpty();
    }
  }

  @Test
  void shouldEvaluateOnlyTheConditionsOfARecordsKeyAmongThousands() {
    // given
    FilterIndex<Integer> index = new FilterIndex<>();
    for (int i = 0; i < 5_000; i++) {
      index.add(Query.of("value.type = 'a' AND key = 'k" + i + "'", null), i);
    }
    List<Integer> matched = new ArrayList<>();

    // when
    try (StoredRecords one =
        TestRecords.stored(List.of(new Given(0, "k4711", "{\"type\":\"a\"}", null)))) {
      assertThat(one.hasMore()).isTrue();
      index.match(one.current(), TestRecords.NO_SCHEMAS, matched);
    }

    // then
    assertThat(matched).containsExactly(4_711);
    assertThat(index.steps()).isEqualTo(2);
  }
}
