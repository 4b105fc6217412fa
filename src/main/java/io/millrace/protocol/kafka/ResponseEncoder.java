package io.millrace.protocol.kafka;

import io.netty.buffer.ByteBuf;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.record.internal.BaseRecords;

/**
 * An encoder of Kafka responses: one buffer of the exact size, and the records as slices beside it.
 */
public final class ResponseEncoder {
  private ResponseEncoder() {}

  /**
   * Encodes the response to a request. Takes ownership of the slices in it; if it throws, they are
   * released.
   *
   * @param version of the body
   * @param newFrame creates a buffer that contains only the space for the frame's length, with
   *     capacity for this many bytes after it
   */
  public static EncodedResponse encode(
      RequestHeader head, short version, ApiMessage body, IntFunction<ByteBuf> newFrame) {
    try {
      return encoded(head, version, body, newFrame);
    } catch (RuntimeException e) {
      releaseRecords(body);
      throw e;
    }
  }

  private static EncodedResponse encoded(
      RequestHeader head, short version, ApiMessage body, IntFunction<ByteBuf> newFrame) {
    ResponseHeaderData header = new ResponseHeaderData().setCorrelationId(head.correlationId());
    short headerVersion = head.api().responseHeaderVersion(version);
    ObjectSerializationCache cache = new ObjectSerializationCache();
    MessageSizeAccumulator size = new MessageSizeAccumulator();
    header.addSize(size, cache, headerVersion);
    body.addSize(size, cache, version);
    ByteBuf fields = newFrame.apply(size.sizeExcludingZeroCopy());
    try {
      ResponseWriter writer = new ResponseWriter(fields, size.sizeExcludingZeroCopy());
      header.write(writer, cache, headerVersion);
      body.write(writer, cache, version);
      fields.writerIndex(writer.end());
      return new EncodedResponse(fields, writer.cuts());
    } catch (RuntimeException e) {
      fields.release();
      throw e;
    }
  }

  /** The records in a response; only those of Fetch and ShareFetch have any. */
  public static Stream<BaseRecords> recordsOf(ApiMessage body) {
    Stream<BaseRecords> records = Stream.empty();
    if (body instanceof FetchResponseData fetched) {
      records =
          fetched.responses().stream()
              .flatMap(topic -> topic.partitions().stream())
              .map(FetchResponseData.PartitionData::records);
    } else if (body instanceof ShareFetchResponseData fetched) {
      records =
          fetched.responses().stream()
              .flatMap(topic -> topic.partitions().stream())
              .map(ShareFetchResponseData.PartitionData::records);
    }
    return records.filter(Objects::nonNull);
  }

  private static void releaseRecords(ApiMessage body) {
    recordsOf(body)
        .filter(SliceRecords.class::isInstance)
        .forEach(records -> ((SliceRecords) records).slice().release());
  }
}
