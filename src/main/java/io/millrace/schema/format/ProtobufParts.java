package io.millrace.schema.format;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * An estimate of the heap that a Protobuf message takes once it is parsed, made before it is: two
 * bytes can be a message of their own.
 */
final class ProtobufParts {
  private static final int MESSAGE_BYTES = 200;
  private static final int FIELD_BYTES = 60;
  private static final int PACKED_ITEM_BYTES = 24;

  /** Protobuf's parser refuses what is deeper. */
  private static final int MAX_DEPTH = 100;

  private ProtobufParts() {}

  /** Refuses a message that has too many parts for a conversion with this limit. */
  static void requireRoom(Descriptor type, ByteBuffer value, int maxBytes) throws IOException {
    long worstBytes = (long) value.remaining() * (MESSAGE_BYTES + FIELD_BYTES);
    if (worstBytes > (long) ValueTooLargeException.TREE_FACTOR * maxBytes) {
      long parts = heapBytes(type, CodedInputStream.newInstance(value.duplicate()), 0);
      ValueTooLargeException.requireTree(2L * value.remaining() + parts, maxBytes);
    }
  }

  /**
   * Reads up to the end of a message or group.
   *
   * @param type null for a group that the schema lacks
   */
  private static long heapBytes(@Nullable Descriptor type, CodedInputStream in, int depth)
      throws IOException {
    if (depth > MAX_DEPTH) {
      throw new IOException("the value is nested deeper than " + MAX_DEPTH);
    }
    long bytes = MESSAGE_BYTES;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      int wireType = WireFormat.getTagWireType(tag);
      FieldDescriptor field =
          type == null ? null : type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      Descriptor inner =
          field != null && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
              ? field.getMessageType()
              : null;
      bytes += field == null ? MESSAGE_BYTES : FIELD_BYTES;
      if (wireType == WireFormat.WIRETYPE_START_GROUP) {
        bytes += heapBytes(inner, in, depth + 1);
      } else if (wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED && inner != null) {
        int outer = in.pushLimit(in.readRawVarint32());
        bytes += heapBytes(inner, in, depth + 1);
        in.popLimit(outer);
      } else if (wireType == WireFormat.WIRETYPE_END_GROUP) {
        break;
      } else {
        int before = in.getTotalBytesRead();
        in.skipField(tag);
        boolean isPacked = field != null && field.isPackable();
        bytes += isPacked ? (long) PACKED_ITEM_BYTES * (in.getTotalBytesRead() - before) : 0;
      }
    }
    return bytes;
  }
}
