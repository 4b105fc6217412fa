package io.millrace.endpoint.http;

import static io.millrace.endpoint.http.GroupReports.number;

import io.millrace.bus.client.MetadataClient;
import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.request.FetchRequest;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.model.TimeSource;
import io.millrace.model.access.Operation;
import io.millrace.model.image.TopicImage;
import io.millrace.record.BatchHeader;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The ages of the first unread records of a group, which say how far it is behind in time.
 *
 * <p>Threading: one event loop.
 */
final class UnreadAges {
  /** To know the time of a record, its batch is read. */
  private static final int MAX_PARTITIONS = 64;

  private static final long MOST_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final PartitionClient partitions;
  private final MetadataClient metadata;
  private final TimeSource time;

  UnreadAges(PartitionClient partitions, MetadataClient metadata, TimeSource time) {
    this.partitions = partitions;
    this.metadata = metadata;
    this.time = time;
  }

  /**
   * Adds {@code behindMs} to places with unread records, to those with the most if there are many.
   */
  Future<Void> add(Collection<JsonObject> places, ClientAccess access) {
    List<JsonObject> asked = new ArrayList<>();
    List<FetchRequest.Entry> entries = new ArrayList<>();
    places.stream()
        .filter(place -> number(place, "lag") > 0)
        .sorted(Comparator.comparingLong(place -> -number(place, "lag")))
        .limit(MAX_PARTITIONS)
        .forEach(
            place -> {
              TopicImage topic = access.topic(Operation.DESCRIBE, place.getString("topic"));
              if (topic != null) {
                asked.add(place);
                entries.add(
                    new FetchRequest.Entry(
                        topic.partitionId(place.getInteger("partition")),
                        Math.max(number(place, "position"), number(place, "startOffset")),
                        -1,
                        1));
              }
            });
    Promise<Void> done = Promise.promise();
    var unused =
        partitions.fetch(
            new FetchRequest(
                entries,
                0,
                Integer.MAX_VALUE,
                metadata.image().version(),
                time.monotonicNanos() + MOST_WAIT_NANOS),
            reply -> {
              for (int i = 0; i < asked.size(); i++) {
                addAge(asked.get(i), reply.results().get(i));
              }
              done.complete();
            });
    return done.future();
  }

  private void addAge(JsonObject place, ReadResult result) {
    RecordSlice slice = result.slice().orElse(null);
    if (slice == null) {
      return;
    }
    try {
      long ageMs = time.wallClockMs() - BatchHeader.baseTimestampMs(slice);
      place.put("behindMs", JsonReply.number(Math.max(0, ageMs)));
    } catch (IOException e) {
      // Whoever reads the partition is told what is wrong with it.
      place.putNull("behindMs");
    } finally {
      slice.release();
    }
  }
}
