package io.millrace.cli.input;

import com.github.luben.zstd.ZstdInputStream;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.record.CompressionType;
import io.millrace.schema.format.AvroValues;
import io.millrace.schema.format.InvalidSchemaException;
import io.millrace.schema.format.ValueTooLargeException;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;
import org.apache.avro.io.Decoder;
import org.apache.avro.io.DecoderFactory;
import org.jspecify.annotations.Nullable;

/**
 * Reader of an Avro data file, each of whose values becomes one line of JSON. Avro's own {@code
 * DataFileStream} is not used, because it can take a truncated file for a whole one.
 *
 * <pre>
 *   header:  "Obj" 1 | map with avro.schema and avro.codec | sync marker (16)
 *   block:   number of values | size | values, compressed | sync marker
 * </pre>
 */
final class AvroRecords implements RecordReader {
  private static final int MAGIC_BYTES = 4;
  private static final int SYNC_BYTES = 16;
  private static final int MAX_BLOCK_BYTES = 64 << 20;
  private static final List<String> CODECS = List.of("null", "deflate", "snappy", "zstandard");

  private final BufferedInputStream input;
  private final Decoder numbers;
  private final RecordKey key;
  private final int maxBytes;
  private final String codec;
  private final AvroValues values;
  private final byte[] sync;
  private ByteBuffer block = ByteBuffer.allocate(0);
  private long valuesLeft;
  private long line;

  AvroRecords(InputStream file, RecordKey key, int maxBytes) {
    this.input = new BufferedInputStream(file);
    this.numbers = DecoderFactory.get().directBinaryDecoder(input, null);
    this.key = key;
    this.maxBytes = maxBytes;
    try {
      input.skipNBytes(MAGIC_BYTES);
      Map<String, String> metadata = readMetadata();
      this.sync = read(SYNC_BYTES);
      this.codec = metadata.getOrDefault("avro.codec", "null");
      this.values = AvroValues.of(metadata.getOrDefault("avro.schema", ""));
    } catch (IOException | InvalidSchemaException e) {
      throw unreadable(e);
    }
    if (!CODECS.contains(codec)) {
      throw new StreamException(
          ErrorCode.INVALID_RECORD,
          "the Avro file is compressed with %s; write it with one of the codecs %s"
              .formatted(codec.matches("\\w{1,20}") ? codec : "an unknown codec", CODECS));
    }
  }

  private Map<String, String> readMetadata() throws IOException {
    Map<String, String> metadata = new HashMap<>();
    for (long count = numbers.readLong(); count != 0; count = numbers.readLong()) {
      if (count < 0) {
        numbers.readLong(); // The size of these entries.
      }
      for (long left = Math.abs(count); left > 0; left--) {
        metadata.put(readText(), readText());
      }
    }
    return metadata;
  }

  private String readText() throws IOException {
    return new String(read(numbers.readLong()), StandardCharsets.UTF_8);
  }

  private byte[] read(long sizeBytes) throws IOException {
    if (sizeBytes < 0 || sizeBytes > MAX_BLOCK_BYTES) {
      throw new IOException(
          "a part claims %s bytes, and the limit is %s".formatted(sizeBytes, MAX_BLOCK_BYTES));
    }
    byte[] bytes = input.readNBytes((int) sizeBytes);
    if (bytes.length < sizeBytes) {
      throw new EOFException();
    }
    return bytes;
  }

  @Override
  public @Nullable InputRecord next() {
    line++;
    try {
      while (valuesLeft == 0) {
        if (block.hasRemaining()) {
          throw new IOException("a block has more bytes than its values");
        } else if (Decompression.peek(input, 1).length == 0) {
          return null;
        }
        readBlock();
      }
      valuesLeft--;
      ByteBuffer json = values.next(block, maxBytes);
      byte[] text = new byte[json.remaining()];
      json.get(text);
      return key.split(text, line);
    } catch (ValueTooLargeException e) {
      throw InputFormat.tooLarge(line, maxBytes);
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  private void readBlock() throws IOException {
    long count = numbers.readLong();
    byte[] stored = read(numbers.readLong());
    if (!Arrays.equals(read(SYNC_BYTES), sync) || count < 0) {
      throw new IOException("a block is corrupt");
    }
    block = ByteBuffer.wrap(decompressed(stored));
    valuesLeft = count;
  }

  private byte[] decompressed(byte[] stored) throws IOException {
    return switch (codec) {
      case "deflate" -> inflated(stored);
      case "snappy" -> unsnapped(stored);
      case "zstandard" -> readAll(new ZstdInputStream(new ByteArrayInputStream(stored)));
      default -> stored;
    };
  }

  private static byte[] inflated(byte[] stored) throws IOException {
    Inflater inflater = new Inflater(true);
    try {
      return readAll(new InflaterInputStream(new ByteArrayInputStream(stored), inflater));
    } finally {
      inflater.end();
    }
  }

  /** The CRC-32 of the content follows the compressed bytes. */
  private static byte[] unsnapped(byte[] stored) throws IOException {
    int end = stored.length - Integer.BYTES;
    if (end <= 0) {
      throw new IOException("a block is corrupt");
    }
    CompressionType.SNAPPY.requireCodec();
    byte[] content;
    try {
      content =
          readAll(
              CompressionType.SNAPPY.decompress(ByteBuffer.wrap(stored, 0, end), MAX_BLOCK_BYTES));
    } catch (RuntimeException e) {
      // The library reports damaged data unchecked.
      throw new IOException("a block cannot be decompressed: " + e.getMessage(), e);
    }
    CRC32 crc = new CRC32();
    crc.update(content);
    if (ByteBuffer.wrap(stored).getInt(end) != (int) crc.getValue()) {
      throw new IOException("the checksum of a block does not match");
    }
    return content;
  }

  private static byte[] readAll(InputStream content) throws IOException {
    try (content) {
      byte[] bytes = content.readNBytes(MAX_BLOCK_BYTES + 1);
      if (bytes.length > MAX_BLOCK_BYTES) {
        throw new IOException("a block has more than " + MAX_BLOCK_BYTES + " bytes");
      }
      return bytes;
    }
  }

  private static StreamException unreadable(Exception cause) {
    String reason = cause.getMessage() == null ? "it is truncated" : cause.getMessage();
    return new StreamException(
        ErrorCode.INVALID_RECORD, "the Avro file cannot be read: " + reason, cause);
  }

  @Override
  public long line() {
    return line;
  }

  @Override
  public void close() throws IOException {
    input.close();
  }
}
