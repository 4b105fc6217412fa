package io.millrace.filter;

import static io.millrace.filter.TestRecords.scan;
import static io.millrace.filter.TestRecords.values;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.filter.TestRecords.Given;
import io.millrace.model.access.Operation;
import io.millrace.model.access.Scope;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordHeader;
import io.millrace.record.StoredRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A reader's query within the limits of its ticket. */
final class TicketQueryTest {
  private static Scope ticket(String where, String select) {
    return new Scope(Set.of("t"), Set.of(), Set.of(), where, select, Set.of());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      value.owner = 7 | value.pay > 1 AND key.x = 1 | 0
      value.owner = 7 | key IS NOT NULL             | 0
      header.h > 0    | value.pay = 1               | 1
      header.h > 0    | value.pay > 1               | 1
      """)
  void shouldCountOnlyVisibleRecordsAsUndecodable(String allowed, String asked, long expected) {
    // given
    Query query = Query.of(asked, null).within(ticket(allowed, ""));
    List<Given> records =
        List.of(
            new Given(0, "a", "{\"pay\":5}", null),
            new Given(0, "b", "text", null),
            new Given(0, "c", "text", "1"));
    FilterIndex<String> index = new FilterIndex<>();
    FilterIndex<String>.Entry shared = index.add(query, "page");

    // when
    try (StoredRecords stored = TestRecords.stored(records)) {
      for (; stored.hasMore(); stored.skip()) {
        index.match(stored.current(), TestRecords.NO_SCHEMAS, new ArrayList<>());
      }
    }

    // then
    assertThat(scan(query, records).undecodable()).isEqualTo(expected);
    assertThat(shared.undecodable()).isEqualTo(expected);
  }

  @Test
  void shouldNotShareAReaderWithTheSameConditionOutsideATicket() {
    assertThat(Query.of("key = 'k'", null).within(ticket("value.a = 1", "")))
        .isNotEqualTo(Query.of("key = 'k'", null))
        .isNotEqualTo(Query.of("(value.a = 1) AND key = 'k'", null));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          | {"a":{"x":1,"y":2},"b":{"x":3}}
      a.y | {"a":{"y":2}}
      b   | {"b":{"x":3}}
      """)
  void shouldSelectOnlyWhatBothName(String select, String expected) {
    // given
    Query query = Query.of("value.a.x = 1", select).within(ticket("value.c = 5", "a, b.x"));
    String value = "{\"a\":{\"x\":1,\"y\":2},\"b\":{\"x\":3,\"y\":4},\"c\":5}";

    // then
    assertThat(values(scan(query, List.of(new Given(0, "k", value, null)))).values())
        .containsExactly(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      key = 1 OR NOT value.c > 1 |        | where names value.c
      value.b IS NULL            |        | where names value.b
      value.b[0] = 1             |        | where names value.b[0]
      value > 1                  |        | where names value
                                 | a, b.y | select names value.b.y
      """)
  void shouldRefuseHiddenFieldsByName(String where, String select, String message) {
    assertThatThrownBy(() -> Query.of(where, select).within(ticket("", "a, b.x")))
        .hasMessage(message + ", but the ticket selects only value.a, value.b.x");
  }

  /** The names of the headers that a query leaves of a record with a trace. */
  private static List<String> headersThrough(Query query) {
    try (RecordBatchBuilder batch = new RecordBatchBuilder(CompressionType.NONE, 100)) {
      List<RecordHeader> headers =
          List.of(
              RecordHeader.ofText("traceparent", "00"),
              RecordHeader.ofText("baggage", "tier=gold"));
      batch.append(0, TestRecords.utf8("k"), TestRecords.utf8("{\"n\":1}"), headers);
      try (StoredRecords stored = new StoredRecords(batch.build(), 0, 1, Long.MAX_VALUE);
          StoredRecords left = query.scan(stored, TestRecords.NO_SCHEMAS, 1, 1, 1_000).read()) {
        assertThat(left.hasMore()).isTrue();
        return left.current().headers().stream().map(RecordHeader::key).toList();
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"'', ''", "value.n = 1, ''", "'', n", "header.baggage IS NOT NULL, ''"})
  void shouldHideBaggageFromEveryTicketOfAPage(String where, String select) {
    // when
    Query query = Query.EVERYTHING.within(ticket(where, select));

    // then
    assertThat(query.isEverything()).as("its records are read without a scan").isFalse();
    assertThat(headersThrough(query)).containsExactly("traceparent");
    assertThat(headersThrough(query.readingAs(1).tellingErasures().ofTable()))
        .containsExactly("traceparent");
    assertThatThrownBy(
            () -> Query.of("header.baggage LIKE 'tier=g%'", null).within(ticket(where, select)))
        .hasMessageContaining("baggage");
  }

  @Test
  void shouldShowBaggageToUsersAndTheirConsole() {
    // given
    Query asked = Query.of("header.baggage IS NOT NULL", null);
    Scope console = new Scope(Set.of("*"), Set.of(Operation.ALL), Set.of(), "");

    // when // then
    assertThat(headersThrough(asked.within(null))).contains("baggage");
    assertThat(headersThrough(asked.within(console))).contains("baggage");
    assertThat(Query.EVERYTHING.within(console).isEverything()).isTrue();
  }
}
