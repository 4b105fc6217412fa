package io.millrace.record;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/** The compression types of record batches; ids and framing are Kafka's. */
public enum CompressionType {
  NONE(0),
  GZIP(1),
  SNAPPY(2),
  LZ4(3),
  ZSTD(4);

  private static final CompressionType[] BY_ID = values();

  /** The codecs by id, each with its default level. */
  private static final List<Codec> CODECS =
      List.of(
          new Codec("none", Compression.NONE),
          new Codec("gzip", Compression.gzip().build()),
          new Codec("snappy", Compression.snappy().build()),
          new Codec("lz4", Compression.lz4().build()),
          new Codec("zstd", Compression.zstd().build()));

  private final int id;

  CompressionType(int id) {
    this.id = id;
  }

  /** 0 to 4, as in the batch's attributes. */
  public int id() {
    return id;
  }

  /**
   * @throws StreamException UNSUPPORTED_COMPRESSION_TYPE unless the id is 0 to 4
   */
  public static CompressionType ofId(int id) {
    if (id < 0 || id >= BY_ID.length) {
      throw new StreamException(
          ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
          "compression type "
              + id
              + " is unknown; expected 0 (none), 1 (gzip), 2 (snappy), 3 (lz4) or 4 (zstd)");
    }
    return BY_ID[id];
  }

  /**
   * The type with this name in settings: none, gzip, snappy, lz4, zstd.
   *
   * @throws StreamException UNSUPPORTED_COMPRESSION_TYPE for any other word
   */
  public static CompressionType named(String name) {
    for (CompressionType type : BY_ID) {
      if (type.toString().equals(name)) {
        return type;
      }
    }
    throw new StreamException(
        ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
        "compression type '" + name + "' is not one of none, gzip, snappy, lz4, zstd");
  }

  /**
   * Loads the codec, unless that has succeeded before.
   *
   * @throws StreamException CODEC_UNAVAILABLE
   */
  public void requireCodec() {
    if (this != NONE) {
      codec().requireLoaded();
    }
  }

  Codec codec() {
    return CODECS.get(id);
  }

  /** A stream that compresses into {@code target}; closing it finishes the frame. */
  OutputStream compressTo(ByteBufferOutputStream target) {
    requireCodec();
    return codec().compressTo(target);
  }

  /**
   * A stream of the decompressed bytes. It first checks the memory that the frame's header asks
   * for, so that no codec allocates more than the budget.
   *
   * @throws StreamException MESSAGE_TOO_LARGE if the frame asks for more than {@code budgetBytes},
   *     or CODEC_UNAVAILABLE
   * @throws IOException if the frame's header is invalid
   */
  public InputStream decompress(ByteBuffer compressed, long budgetBytes) throws IOException {
    if (this == SNAPPY) {
      SnappyFrame.requireWithin(compressed, budgetBytes);
    } else if (this == ZSTD) {
      ZstdFrame.requireWithin(compressed, budgetBytes);
    }
    requireCodec();
    return codec().decompress(compressed);
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
