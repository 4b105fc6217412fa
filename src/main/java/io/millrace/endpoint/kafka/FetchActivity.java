package io.millrace.endpoint.kafka;

import io.millrace.diagnosis.Reader;
import io.millrace.diagnosis.Readers.Reading;
import io.millrace.model.PartitionId;
import io.millrace.model.quota.QuotaKey;
import io.millrace.quota.ClientQuotas;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The last fetch request of a connection, which tells whether a consumer goes on reading. Only a
 * reference to it is kept, and none to a request for many partitions.
 *
 * <p>Threading: the connection's event loop.
 */
public final class FetchActivity {
  private static final int MAX_PARTITIONS = 100;

  private final SplitNotices splits = new SplitNotices();
  private List<FetchedPartition> partitions = List.of();
  private @Nullable String clientId;
  private long endNanos;

  public SplitNotices splits() {
    return splits;
  }

  /**
   * Called for each request for records.
   *
   * @param deadlineNanos when it is answered at the latest
   */
  public void onFetch(@Nullable String client, List<FetchedPartition> fetched, long deadlineNanos) {
    partitions = fetched.size() <= MAX_PARTITIONS ? fetched : List.of();
    clientId = client;
    endNanos = deadlineNanos;
  }

  /** The same for a request of a session, whose quiet partitions count as fetched. */
  public void onFetch(@Nullable String client, FetchSession session, long deadlineNanos) {
    onFetch(
        client, session.size() <= MAX_PARTITIONS ? session.partitions() : List.of(), deadlineNanos);
  }

  /** The client as the reader of those of these partitions that it has asked for. */
  List<Reading> readers(Set<PartitionId> wanted, String host, ClientQuotas quotas, long nowNanos) {
    List<Reading> readers = new ArrayList<>();
    for (FetchedPartition each : partitions) {
      if (each.refusal().isEmpty() && wanted.contains(each.entry().partition())) {
        readers.add(
            new Reading(
                each.entry().partition(),
                new Reader(
                    clientId == null ? "" : clientId,
                    host,
                    each.entry().offset(),
                    Math.max(0, TimeUnit.NANOSECONDS.toMillis(nowNanos - endNanos)),
                    Stream.of(QuotaKey.CONSUMER_BYTE_RATE, QuotaKey.REQUEST_PERCENTAGE)
                        .filter(quotas::isExceeded)
                        .findFirst()
                        .map(QuotaKey::toString)
                        .orElse(""))));
      }
    }
    return readers;
  }
}
