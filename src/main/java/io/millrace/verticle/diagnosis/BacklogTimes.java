package io.millrace.verticle.diagnosis;

import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.request.FetchRequest;
import io.millrace.record.BatchHeader;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import io.millrace.verticle.diagnosis.Backlog.Position;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The times since when groups have been at their positions, and those of the first records that
 * they have not read there.
 *
 * <p>Threading: one event loop.
 */
final class BacklogTimes {
  /** Reading the time of a record means reading its batch. */
  private static final int TIMED_PARTITIONS = 3;

  /** Beyond this, the groups that were examined longest ago are forgotten. */
  private static final int MAX_POSITIONS = 50_000;

  private final PartitionClient partitions;

  private final Map<String, Map<Position, Arrival>> arrivals = new LinkedHashMap<>(16, 0.75f, true);
  private int count;

  /**
   * When a group was first found at a position.
   *
   * @param recordMs the timestamp of the record there; {@link Long#MAX_VALUE} if unknown
   */
  record Arrival(long seenMs, long recordMs) {
    /** For how long the group has been there; 0 in the examination that found it. */
    long standstillMs(long nowMs) {
      return Math.max(0, nowMs - seenMs);
    }
  }

  BacklogTimes(PartitionClient partitions) {
    this.partitions = partitions;
  }

  /** Forgets the other positions of a group that was examined. */
  void retain(String groupId, Set<Position> positions) {
    Map<Position, Arrival> known = arrivals.get(groupId);
    if (known != null) {
      count -= known.size();
      known.keySet().retainAll(positions);
      count += known.size();
      if (known.isEmpty()) {
        arrivals.remove(groupId);
      }
    }
  }

  /** Forgets all but these groups. */
  void retainGroups(Set<String> groupIds) {
    List.copyOf(arrivals.keySet()).stream()
        .filter(id -> !groupIds.contains(id))
        .forEach(id -> retain(id, Set.of()));
  }

  /**
   * When the group was first found at this position.
   *
   * @param nowMs the beginning of the group's examination
   */
  Arrival arrivalAt(Position position, long nowMs) {
    Arrival known = arrivals.getOrDefault(position.groupId(), Map.of()).get(position);
    if (known != null) {
      return known;
    }
    while (count >= MAX_POSITIONS) {
      retain(arrivals.keySet().iterator().next(), Set.of());
    }
    Arrival arrival = new Arrival(nowMs, Long.MAX_VALUE);
    arrivals.computeIfAbsent(position.groupId(), id -> new HashMap<>()).put(position, arrival);
    count++;
    return arrival;
  }

  /** Finds out the time of the first unread records, where there are the most. */
  Future<List<Backlog>> readTimes(
      List<Backlog> backlogs, long imageVersion, long nowMs, long deadlineNanos) {
    List<Backlog> timed =
        backlogs.stream()
            .filter(backlog -> arrivalAt(backlog.position(), nowMs).recordMs() == Long.MAX_VALUE)
            .sorted(Comparator.comparingLong(Backlog::records).reversed())
            .limit(TIMED_PARTITIONS)
            .toList();
    if (timed.isEmpty()) {
      return Future.succeededFuture(backlogs);
    }
    List<FetchRequest.Entry> entries = new ArrayList<>();
    for (Backlog one : timed) {
      int partition = one.position().partition().partition();
      entries.add(
          new FetchRequest.Entry(one.topic().partitionId(partition), one.firstUnread(), -1, 1));
    }
    Promise<List<Backlog>> done = Promise.promise();
    var unused =
        partitions.fetch(
            new FetchRequest(entries, 0, Integer.MAX_VALUE, imageVersion, deadlineNanos),
            reply -> {
              for (int i = 0; i < timed.size(); i++) {
                long recordMs = timeOf(reply.results().get(i));
                Position position = timed.get(i).position();
                Map<Position, Arrival> ofGroup = arrivals.get(position.groupId());
                if (ofGroup != null) {
                  ofGroup.computeIfPresent(
                      position, (same, arrival) -> new Arrival(arrival.seenMs(), recordMs));
                }
              }
              done.complete(backlogs);
            });
    return done.future();
  }

  private static long timeOf(ReadResult result) {
    RecordSlice slice = result.slice().orElse(null);
    if (slice == null) {
      return Long.MAX_VALUE;
    }
    try {
      return BatchHeader.baseTimestampMs(slice);
    } catch (IOException e) {
      return Long.MAX_VALUE; // Whoever reads the partition reports what is wrong with it.
    } finally {
      slice.release();
    }
  }
}
