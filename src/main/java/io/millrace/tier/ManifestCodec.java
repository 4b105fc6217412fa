package io.millrace.tier;

import io.millrace.model.TopicId;
import io.millrace.record.BatchHeader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/**
 * The format of manifests and pages, big-endian. Names are in Java's modified UTF-8 behind their
 * length (2).
 *
 * <pre>
 *   magic MRTM (4) | version, 1 (2) | topic id (16) | name of the producers | parts (4)
 *   each part:  name | base offset (8) | next offset (8) | size (8) | newest timestamp (8)
 *               | time of the upload (8) | blocks, 0 for a page (4)
 *   each block: size (4) | CRC-32C (4) | aborted transactions (4) | base offset (8)
 *               | next offset (8) | first timestamp (8) | newest timestamp (8)
 *   CRC-32C of all bytes before (4)
 * </pre>
 */
final class ManifestCodec {
  static final int MAX_BYTES = 16 << 20;
  private static final int MAGIC = 0x4d52544d;
  private static final int VERSION = 1;

  private ManifestCodec() {}

  static byte[] encode(Manifest manifest) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    CRC32C crc = new CRC32C();
    DataOutputStream out = new DataOutputStream(new CheckedOutputStream(bytes, crc));
    out.writeInt(MAGIC);
    out.writeShort(VERSION);
    out.writeLong(manifest.topicId().mostSignificantBits());
    out.writeLong(manifest.topicId().leastSignificantBits());
    out.writeUTF(manifest.producers());
    out.writeInt(manifest.parts().size());
    for (Manifest.Part part : manifest.parts()) {
      write(part, out);
    }
    out.writeInt((int) crc.getValue());
    return bytes.toByteArray();
  }

  private static void write(Manifest.Part part, DataOutputStream out) throws IOException {
    out.writeUTF(part.name());
    out.writeLong(part.baseOffset());
    out.writeLong(part.nextOffset());
    out.writeLong(part.sizeBytes());
    out.writeLong(part.newestTimestampMs());
    out.writeLong(part.writtenMs());
    out.writeInt(part.blocks().size());
    for (Manifest.Block block : part.blocks()) {
      out.writeInt(block.sizeBytes());
      out.writeInt(block.crc());
      out.writeInt(block.abortedCount());
      out.writeLong(block.baseOffset());
      out.writeLong(block.nextOffset());
      out.writeLong(block.firstTimestampMs());
      out.writeLong(block.newestTimestampMs());
    }
  }

  static Manifest decode(String name, byte[] bytes) throws DamagedObjectException {
    int size = bytes.length - Integer.BYTES;
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, Math.max(0, size));
    if (size < 0 || (int) crc.getValue() != ByteBuffer.wrap(bytes).getInt(size)) {
      throw new DamagedObjectException(name, "its checksum is wrong");
    }
    try {
      Manifest manifest = read(new DataInputStream(new ByteArrayInputStream(bytes, 0, size)));
      for (Manifest.Part part : manifest.parts()) {
        if (part.isPage()
            && (name.endsWith(Manifest.PAGE) || !part.name().endsWith(Manifest.PAGE))) {
          throw new IOException("a page in a page, or an object without blocks");
        }
      }
      return manifest;
    } catch (IOException e) {
      throw new DamagedObjectException(name, "it is no manifest of this release: " + e);
    }
  }

  private static Manifest read(DataInputStream in) throws IOException {
    if (in.readInt() != MAGIC || in.readShort() != VERSION) {
      throw new IOException("another magic or version");
    }
    TopicId topicId = new TopicId(in.readLong(), in.readLong());
    String producers = in.readUTF();
    List<Manifest.Part> parts = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      String name = in.readUTF();
      parts.add(
          new Manifest.Part(
              name,
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readLong(),
              readBlocks(name, in)));
    }
    return new Manifest(topicId, producers, parts);
  }

  private static List<Manifest.Block> readBlocks(String object, DataInputStream in)
      throws IOException {
    List<Manifest.Block> blocks = new ArrayList<>();
    long position = 0;
    for (int left = in.readInt(); left > 0; left--) {
      Manifest.Block block =
          new Manifest.Block(
              object,
              position,
              in.readInt(),
              in.readInt(),
              in.readInt(),
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readLong());
      long abortedBytes = (long) block.abortedCount() * Manifest.Block.ABORTED_BYTES;
      if (abortedBytes < 0
          || block.sizeBytes() - abortedBytes < BatchHeader.SIZE_BYTES
          || block.baseOffset() < 0
          || block.nextOffset() <= block.baseOffset()) {
        throw new IOException("a block without a batch");
      }
      blocks.add(block);
      position += block.sizeBytes();
    }
    return blocks;
  }
}
