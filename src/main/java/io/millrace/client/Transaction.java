package io.millrace.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records for any topics, and positions of a consumer group, that are written together: readers see
 * all of them or none. {@link Producer#sendTransaction} sends it.
 *
 * @param positions the positions after the records from which these were made; null for none
 * @param commitId another text for each transaction of the same {@code transactional.id}, by which
 *     an application that restarts can send its last one again without writing it twice. An earlier
 *     one is written again. Empty for one that the producer chooses
 */
public record Transaction(
    List<ProducerRecord> records, @Nullable GroupPositions positions, String commitId) {
  public Transaction {
    records = List.copyOf(records);
  }

  public static Transaction of(List<ProducerRecord> records) {
    return new Transaction(records, null, "");
  }

  public Transaction withPositions(GroupPositions reached) {
    return new Transaction(records, reached, commitId);
  }

  public Transaction withCommitId(String id) {
    return new Transaction(records, positions, id);
  }
}
