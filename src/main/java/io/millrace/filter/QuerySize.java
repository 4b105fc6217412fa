package io.millrace.filter;

import java.util.List;
import java.util.stream.Stream;

/**
 * An estimate of the heap that a stream's query takes.
 *
 * @param ownBytes of the parsed query
 * @param indexBytes of its entry in the {@link FilterIndex} of each partition
 */
public record QuerySize(int ownBytes, int indexBytes) {
  private static final int QUERY_BYTES = 500;
  private static final int ENTRY_BYTES = 280;
  private static final int TERM_BYTES = 100;
  private static final int LITERAL_BYTES = 150;

  /** A comparison or a selected path, with the trees that find its field. */
  private static final int FIELD_BYTES = 400;

  public static QuerySize of(Query query) {
    List<Datum> literals = literals(query.where()).toList();
    long fields = query.where().fields().count() + query.selectedPaths();
    int textBytes =
        literals.stream().mapToInt(one -> one instanceof Datum.Text text ? text.length() : 0).sum();
    return new QuerySize(
        QUERY_BYTES + (int) fields * FIELD_BYTES + literals.size() * LITERAL_BYTES + textBytes,
        ENTRY_BYTES + literals.size() * TERM_BYTES);
  }

  public long heapBytes(int partitions) {
    return ownBytes + (long) partitions * indexBytes;
  }

  private static Stream<Datum> literals(Condition condition) {
    if (condition instanceof Condition.In in) {
      return in.literals().stream();
    } else if (condition instanceof Condition.StartsWith start) {
      return Stream.of(start.prefix());
    } else if (condition instanceof Condition.Below below) {
      return Stream.of(below.literal());
    } else if (condition instanceof Condition.HasElement element) {
      return Stream.of(element.literal());
    } else if (condition instanceof Condition.Not not) {
      return literals(not.negated());
    } else if (condition instanceof Condition.And and) {
      return and.parts().stream().flatMap(QuerySize::literals);
    } else if (condition instanceof Condition.Or or) {
      return or.parts().stream().flatMap(QuerySize::literals);
    }
    return Stream.empty();
  }
}
