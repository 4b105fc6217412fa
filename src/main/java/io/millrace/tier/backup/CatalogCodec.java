package io.millrace.tier.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.metadata.ImageApplier;
import io.millrace.metadata.MetadataRecord;
import io.millrace.metadata.MetadataState;
import io.millrace.metadata.codec.MetadataRecordCodec;
import io.millrace.metadata.codec.UnreadableRecordException;
import io.millrace.metadata.file.ProposalBytes;
import io.millrace.model.Feature;
import io.millrace.model.TopicPartition;
import io.millrace.model.collection.Buffers;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.group.ShareProgress;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.share.SharePage;
import io.millrace.model.share.ShareSnapshot;
import io.millrace.tier.backup.Catalog.Position;
import io.millrace.tier.backup.Catalog.SchemaEntry;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The format of a catalog before compression, big-endian. Bytes and UTF-8 texts follow their length
 * (4), and lists their count (4).
 *
 * <pre>
 *   magic MRTC (4) | version, 1 or 2 (2) | image as bytes, see {@link ProposalBytes}
 *   positions: group | is a queue (1) | topic | partition (4) | offset (8) | leader epoch (4)
 *              | metadata | in version 2: has a queue's state (1) | that state, if so
 *   a state:   start (8) | end (8) | log epoch (4) | longest lock (4) | unfinished (8)
 *              | dead letters (8) | pages: number (8) | runs
 *   schemas:   key | has a value (1) | value, if so
 *   late:      topic | partition (4)
 * </pre>
 */
final class CatalogCodec {
  private static final int MAGIC = 0x4d525443;
  private static final int VERSION = 1;
  private static final int VERSION_WITH_QUEUES = 2;
  private static final ProposalBytes RECORDS = new ProposalBytes(new MetadataRecordCodec());

  private interface Reader<T> {
    T read(DataInputStream in) throws IOException;
  }

  private CatalogCodec() {}

  static void encode(Catalog catalog, LastRecords schemas, DataOutputStream out)
      throws IOException {
    out.writeInt(MAGIC);
    boolean hasQueues = catalog.positions().stream().anyMatch(each -> each.queue().isPresent());
    out.writeShort(hasQueues ? VERSION_WITH_QUEUES : VERSION);
    writeBytes(ByteBuffer.wrap(bytesOf(catalog.image())), out);
    out.writeInt(catalog.positions().size());
    for (Position position : catalog.positions()) {
      writeBytes(UTF_8.encode(position.group()), out);
      out.writeBoolean(position.isQueue());
      writePartition(position.partition(), out);
      out.writeLong(position.offset());
      out.writeInt(position.leaderEpoch());
      writeBytes(UTF_8.encode(position.metadata()), out);
      if (hasQueues) {
        out.writeBoolean(position.queue().isPresent());
      }
      if (position.queue().isPresent()) {
        writeQueue(position.queue().get(), out);
      }
    }
    out.writeInt(schemas.count());
    schemas.forEach(entry -> writeSchema(entry, out));
    out.writeInt(catalog.late().size());
    for (TopicPartition partition : catalog.late()) {
      writePartition(partition, out);
    }
  }

  private static void writeQueue(ShareSnapshot queue, DataOutputStream out) throws IOException {
    ShareProgress progress = queue.progress();
    out.writeLong(progress.startOffset());
    out.writeLong(progress.endOffset());
    out.writeInt(progress.logEpoch());
    out.writeInt(progress.longestLockMs());
    out.writeLong(progress.unfinished());
    out.writeLong(progress.deadLetters());
    out.writeInt(queue.pages().size());
    for (SharePage page : queue.pages()) {
      out.writeLong(page.number());
      writeBytes(ByteBuffer.wrap(page.runs().array()), out);
    }
  }

  static void writeSchema(SchemaEntry entry, DataOutputStream out) throws IOException {
    writeBytes(entry.key(), out);
    out.writeBoolean(entry.value() != null);
    if (entry.value() != null) {
      writeBytes(entry.value(), out);
    }
  }

  /**
   * Keys sign log-ins, so whoever reads the bucket must not get them. Without them no ticket
   * survives a restore, so disconnects are left out too.
   */
  private static byte[] bytesOf(ClusterImage image) {
    List<MetadataRecord> records = new ArrayList<>(new MetadataState(image, 0, 0, 0).toRecords());
    records.removeIf(
        record ->
            record instanceof MetadataRecord.KeyStored
                || record instanceof MetadataRecord.SubjectsDisconnected
                || record instanceof MetadataRecord.LinkChanged
                || record instanceof MetadataRecord.MirrorChanged);
    return RECORDS.encode(records, image.metadataVersion());
  }

  private static void writePartition(TopicPartition partition, DataOutputStream out)
      throws IOException {
    writeBytes(UTF_8.encode(partition.topic().value()), out);
    out.writeInt(partition.partition());
  }

  private static void writeBytes(ByteBuffer buffer, DataOutputStream out) throws IOException {
    byte[] bytes = Buffers.toArray(buffer);
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  /**
   * Reads a stream to its end.
   *
   * @param keepsPositions false to leave them out of the result
   * @param schemas gets them before the end is checked; what it throws is passed on
   */
  static Catalog decode(
      Catalog.Id id, DataInputStream in, boolean keepsPositions, Consumer<SchemaEntry> schemas)
      throws IOException {
    int version = in.readInt() == MAGIC ? in.readShort() : 0;
    if (version != VERSION && version != VERSION_WITH_QUEUES) {
      throw new IOException("it has another magic or version");
    }
    ClusterImage image =
        read(
            in,
            from ->
                ImageApplier.restore(id.index(), RECORDS.decodeRecords(readBytes(from))).cluster());
    List<Position> positions = new ArrayList<>();
    List<TopicPartition> late = new ArrayList<>();
    readList(
        in,
        version == VERSION ? CatalogCodec::readPosition : CatalogCodec::readWithQueue,
        keepsPositions ? positions::add : unwanted -> {});
    readList(in, CatalogCodec::readSchema, schemas);
    readList(in, CatalogCodec::readPartition, late::add);
    if (in.read() >= 0) {
      throw new IOException("bytes follow its end");
    } else if (!image.supports(Feature.TIERED_STORAGE)) {
      throw new IOException("its metadata is not that of a cluster with tiered storage");
    }
    return new Catalog(id, image, positions, late);
  }

  private static <T> T read(DataInputStream in, Reader<T> reader) throws IOException {
    try {
      return reader.read(in);
    } catch (UnreadableRecordException | RuntimeException e) {
      // Records and names that break their rules throw as they would in the metadata log.
      throw new IOException(e.getMessage(), e);
    }
  }

  private static Position readPosition(DataInputStream in) throws IOException {
    return new Position(
        readText(in),
        in.readBoolean(),
        readPartition(in),
        in.readLong(),
        in.readInt(),
        readText(in));
  }

  private static Position readWithQueue(DataInputStream in) throws IOException {
    Position position = readPosition(in);
    if (!in.readBoolean()) {
      return position;
    }
    ShareProgress progress =
        new ShareProgress(
            in.readLong(), in.readLong(), in.readInt(), in.readInt(), in.readLong(), in.readLong());
    List<SharePage> pages = new ArrayList<>();
    readList(
        in,
        from -> new SharePage(from.readLong(), OpaqueBytes.of(Buffers.toArray(readBytes(from)))),
        pages::add);
    return position.with(new ShareSnapshot(progress, pages));
  }

  static SchemaEntry readSchema(DataInputStream in) throws IOException {
    return new SchemaEntry(readBytes(in), in.readBoolean() ? readBytes(in) : null);
  }

  private static TopicPartition readPartition(DataInputStream in) throws IOException {
    return TopicPartition.of(readText(in), in.readInt());
  }

  private static <T> void readList(DataInputStream in, Reader<T> reader, Consumer<T> receiver)
      throws IOException {
    for (long left = Integer.toUnsignedLong(in.readInt()); left > 0; left--) {
      receiver.accept(read(in, reader));
    }
  }

  private static String readText(DataInputStream in) throws IOException {
    return UTF_8.decode(readBytes(in)).toString();
  }

  /** Allocates for the bytes that are there, not for those that the length claims. */
  private static ByteBuffer readBytes(DataInputStream in) throws IOException {
    int length = in.readInt();
    byte[] bytes = in.readNBytes(Math.max(0, length));
    if (bytes.length != length) {
      throw new EOFException();
    }
    return ByteBuffer.wrap(bytes);
  }
}
