package io.millrace.client;

import io.millrace.model.ErasureReceipt;
import io.millrace.model.ErasureStatus;
import io.millrace.model.ErrorCode;
import io.millrace.model.PrefixPreview;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.protocol.stream.Features;
import io.millrace.protocol.stream.message.DescribeErasure;
import io.millrace.protocol.stream.message.Erase;
import io.millrace.protocol.stream.message.ErasePrefix;
import io.millrace.protocol.stream.message.Erased;
import io.millrace.protocol.stream.message.ErasureDescribed;
import io.millrace.protocol.stream.message.PrefixPreviewed;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import org.apache.avro.specific.SpecificRecord;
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
        ErasuresAdmin::receipt);
  }

  private static ErasureReceipt receipt(Erased reply) {
    return new ErasureReceipt(
        reply.getErasureId(),
        reply.getMarkers().stream()
            .map(marker -> new ErasureReceipt.Marker(marker.getPartition(), marker.getOffset()))
            .toList());
  }

  /**
   * Erases all keys that begin with these bytes now. It also needs the permission to read, and
   * fails with INVALID_REQUEST if the prefix is empty or the topic's keys have a schema.
   */
  public Future<ErasureReceipt> erasePrefix(TopicName topic, byte[] prefix) {
    return askOfPrefix(topic, prefix, false, Erased.class, ErasuresAdmin::receipt);
  }

  /** Counts the keys and records that {@link #erasePrefix} would erase now. */
  public Future<PrefixPreview> previewPrefix(TopicName topic, byte[] prefix) {
    return askOfPrefix(
        topic,
        prefix,
        true,
        PrefixPreviewed.class,
        reply -> new PrefixPreview(reply.getKeyCount(), reply.getRecordCount()));
  }

  private <A extends SpecificRecord, T> Future<T> askOfPrefix(
      TopicName topic, byte[] prefix, boolean isDryRun, Class<A> expected, Function<A, T> read) {
    ByteBuffer own = ByteBuffer.wrap(prefix.clone());
    return requests
        .isSupported(Features.PREFIX_ERASURE)
        .compose(
            isKnown ->
                isKnown
                    ? requests.ask(
                        id -> new ErasePrefix(id, topic.value(), own.duplicate(), isDryRun),
                        isDryRun,
                        expected,
                        read)
                    : Future.failedFuture(
                        new StreamException(
                            ErrorCode.UNSUPPORTED_VERSION,
                            "the broker runs an older release, which cannot erase by prefix; upgrade all brokers first")));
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
