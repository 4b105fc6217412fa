package io.millrace.cli.records;

import io.millrace.cli.common.AdminSession;
import io.millrace.client.Admin;
import io.millrace.client.BlockingConsumer;
import io.millrace.client.HistoryPage;
import io.millrace.client.HistoryQuery;
import io.millrace.client.OffsetAnswer;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The reads of {@code erase --dry-run}. */
final class ErasurePreview {
  private static final int PAGE_RECORDS = 500;

  private ErasurePreview() {}

  /** The number of records in a key's history. */
  static long countRecords(Map<String, String> settings, String topic, byte[] key)
      throws InterruptedException {
    try (BlockingConsumer consumer = BlockingConsumer.open(AdminSession.common(settings))) {
      HistoryQuery query = HistoryQuery.of(topic, ByteBuffer.wrap(key)).limit(PAGE_RECORDS);
      long count = 0;
      while (true) {
        HistoryPage page = consumer.history(query);
        count += page.records().size();
        if (!page.hasMore()) {
          return count;
        }
        query = query.following(page);
      }
    }
  }

  /** Whether an offset lies between the start and the end of its partition. */
  static boolean isInLog(Admin admin, TopicPartition partition, long offset)
      throws InterruptedException {
    return offset >= offset(admin, partition, Admin.EARLIEST)
        && offset < offset(admin, partition, Admin.LATEST);
  }

  static long offset(Admin admin, TopicPartition partition, long which)
      throws InterruptedException {
    OffsetAnswer answer =
        Objects.requireNonNull(
            AdminSession.await(admin.offsets(List.of(partition), which)).get(partition));
    if (answer.error() != ErrorCode.NONE) {
      throw new StreamException(answer.error(), partition + ": " + answer.error().sentence());
    }
    return answer.offset();
  }
}
