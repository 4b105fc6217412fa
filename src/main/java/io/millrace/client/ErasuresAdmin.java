package io.millrace.client;

import io.millrace.model.ErasureReceipt;
import io.millrace.model.ErasureStatus;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.protocol.stream.message.DescribeErasure;
import io.millrace.protocol.stream.message.Erase;
import io.millrace.protocol.stream.message.Erased;
import io.millrace.protocol.stream.message.ErasureDescribed;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The requests of an {@link Admin} that erase records from a topic with {@code erasure.enable}. An
 * erasure completes once it is committed: readers no longer get the records. {@link #status} tells
 * when their bytes are gone. After UNKNOWN_OUTCOME, erase again.
 *
 * <p>Threading: as the admin client.
 */
public final class ErasuresAdmin {
  private final AdminRequests requests;

  ErasuresAdmin(AdminRequests requests) {
    this.requests = requests;
  }

  /**
   * Erases all records that a key has now. If the topic's keys have a schema, give the key as JSON
   * or as a bare text.
   */
  public Future<ErasureReceipt> eraseKey(TopicName topic, String key) {
    return erase(topic, key.getBytes(StandardCharsets.UTF_8), false, -1, -1);
  }

  /** Erases all records that have exactly these bytes as their key now. */
  public Future<ErasureReceipt> eraseKey(TopicName topic, byte[] key) {
    return erase(topic, key.clone(), true, -1, -1);
  }

  /** Erases one record; fails with INVALID_REQUEST if the topic is compacted or has a key index. */
  public Future<ErasureReceipt> eraseRecord(TopicPartition partition, long offset) {
    return erase(partition.topic(), null, false, partition.partition(), offset);
  }

  private Future<ErasureReceipt> erase(
      TopicName topic, byte @Nullable [] key, boolean isExact, int partition, long offset) {
    return requests.ask(
        id ->
            new Erase(
                id,
                topic.value(),
                key == null ? null : ByteBuffer.wrap(key),
                isExact,
                partition,
                offset),
        false,
        Erased.class,
        reply ->
            new ErasureReceipt(
                reply.getErasureId(),
                reply.getMarkers().stream()
                    .map(
                        marker ->
                            new ErasureReceipt.Marker(marker.getPartition(), marker.getOffset()))
                    .toList()));
  }

  /**
   * The present status of an erasure; ask again until it is complete.
   *
   * @param erasureId from {@link ErasureReceipt#id}
   * @param rewriteNow whether the replicas are to remove the bytes at once, and not within an hour
   */
  public Future<ErasureStatus> status(TopicName topic, String erasureId, boolean rewriteNow) {
    return requests.ask(
        id -> new DescribeErasure(id, topic.value(), erasureId, rewriteNow),
        true,
        ErasureDescribed.class,
        ErasuresAdmin::status);
  }

  private static ErasureStatus status(ErasureDescribed reply) {
    return new ErasureStatus(
        reply.getWaiting().stream()
            .map(
                one ->
                    new ErasureStatus.Waiting(one.getNode(), one.getPartition(), one.getReason()))
            .toList(),
        reply.getCopies().stream()
            .map(
                copy ->
                    new ErasureStatus.Copy(
                        copy.getKind(), copy.getDescription(), copy.getUntilMs()))
            .toList());
  }
}
