package io.millrace.filter;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.record.StoredRecords;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Any three lines as a condition, a selection and a value. */
final class QueryFuzzTest {
  @FuzzTest
  void shouldRunOrRefuseAnyQuery(byte[] data) {
    String[] lines = (new String(data, StandardCharsets.UTF_8) + "\n\n").split("\n", 3);
    Query query;
    try {
      query = Query.of(lines[0], lines[1]);
    } catch (StreamException e) {
      if (e.code() != ErrorCode.INVALID_REQUEST
          || !e.getMessage().matches("(where|select), column [0-9]+: expected \\P{Cc}+")) {
        throw new AssertionError("a refusal without its column and expectation", e);
      }
      return;
    }
    List<TestRecords.Given> records = List.of(new TestRecords.Given(1, lines[2], lines[2], "h"));
    FilterIndex<String> index = new FilterIndex<>();
    index.add(query, "owner");
    List<String> matched = new ArrayList<>();
    try (StoredRecords stored = TestRecords.stored(records)) {
      for (; stored.hasMore(); stored.skip()) {
        index.match(stored.current(), TestRecords.NO_SCHEMAS, matched);
      }
    }
    if (matched.size() != TestRecords.scan(query, records).records()) {
      throw new AssertionError("the index and the query differ");
    }
  }
}
