package io.millrace.metadata.codec;

import io.millrace.avro.BoundedDecoder;
import io.millrace.metadata.MetadataRecord;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.avro.Schema;
import org.apache.avro.SchemaNormalization;
import org.apache.avro.SchemaParser;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.io.ResolvingDecoder;
import org.apache.avro.specific.SpecificRecordBase;

/**
 * The codec of metadata records, in Avro's single-object encoding:
 *
 * <pre>
 *   +------+------+-------------------------+----------------
 *   | 0xC3 | 0x01 | fingerprint (8, little) | Avro binary ...
 *   +------+------+-------------------------+----------------
 * </pre>
 *
 * The fingerprint (CRC-64-AVRO of the schema's parsing canonical form) names the schema that wrote
 * it. A writer uses the schemas of the cluster's metadata version, so that brokers of the previous
 * release can still read its records. A reader knows the schemas of its own build and of every
 * earlier release, which are resources under {@code metadata-schemas/}; an unknown schema was
 * written by a later release.
 */
public final class MetadataRecordCodec {
  /**
   * Releases whose schemas a log may contain, oldest first, one for each metadata version. A
   * release's folder of resources has only the schemas that it added or changed.
   */
  static final List<String> RELEASES =
      List.of(
          "v1", "v2", "v3", "v4", "v5", "v6", "v7", "v8", "v9", "v10", "v11", "v12", "v13", "v14",
          "v15", "v16");

  static final List<Schema> CURRENT = RecordDecoding.schemas();

  private static final int HEADER_BYTES = 10;
  private static final short MARKER = (short) 0xC301;

  private final Map<String, Long> fingerprintsByName = new HashMap<>();
  private final Map<Long, Schema> currentByFingerprint = new HashMap<>();

  /** Creates a codec, which takes milliseconds. */
  public MetadataRecordCodec() {
    for (Schema schema : CURRENT) {
      long fingerprint = SchemaNormalization.parsingFingerprint64(schema);
      fingerprintsByName.put(schema.getName(), fingerprint);
      currentByFingerprint.put(fingerprint, schema);
    }
  }

  /**
   * The schemas of earlier releases, loaded on first use, so that a normal start need not parse
   * them.
   */
  private static final class Released {
    /** From metadata version 1 on. */
    static final List<Map<String, Schema>> BY_NAME = new ArrayList<>();

    static final Map<Long, Schema> BY_FINGERPRINT = new HashMap<>();

    static {
      Map<String, Schema> byName = new HashMap<>();
      for (String release : RELEASES) {
        for (Schema schema : CURRENT) {
          for (Schema then : changedIn(release, schema.getName())) {
            byName.put(then.getName(), then);
            BY_FINGERPRINT.put(SchemaNormalization.parsingFingerprint64(then), then);
          }
        }
        BY_NAME.add(Map.copyOf(byName));
      }
    }
  }

  /** The schema as it was in a release: one, or none if the release did not have it. */
  static List<Schema> released(String release, String name) {
    Schema schema = Released.BY_NAME.get(RELEASES.indexOf(release)).get(name);
    return schema == null ? List.of() : List.of(schema);
  }

  /** The schema that a release added or changed: one, or none. */
  private static List<Schema> changedIn(String release, String name) {
    String resource = "/metadata-schemas/" + release + "/" + name + ".avsc";
    try (InputStream in = MetadataRecordCodec.class.getResourceAsStream(resource)) {
      if (in == null) {
        return List.of();
      }
      String json = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      return List.of(SchemaParser.parseSingle(json));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Encodes a record as the release of that metadata version wrote it: without fields that were
   * added later. Kinds of records that were added later are written as in this build.
   *
   * @param metadataVersion from 1 to that of this build
   */
  public byte[] encode(MetadataRecord record, int metadataVersion) {
    SpecificRecordBase avro = RecordEncoding.encode(record);
    Schema current = avro.getSchema();
    Schema writer =
        metadataVersion == RELEASES.size()
            ? current
            : Released.BY_NAME.get(metadataVersion - 1).getOrDefault(current.getName(), current);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).putShort(MARKER);
    header.order(ByteOrder.LITTLE_ENDIAN).putLong(fingerprint(writer, current));
    try {
      out.write(header.array());
      BinaryEncoder encoder = EncoderFactory.get().directBinaryEncoder(out, null);
      if (writer.equals(current)) {
        avro.customEncode(encoder);
      } else {
        // Copies fields by position: a release only adds fields at the end.
        new GenericDatumWriter<>(writer).write(avro, encoder);
      }
      encoder.flush();
    } catch (IOException e) {
      throw new UncheckedIOException("writing to memory", e);
    }
    return out.toByteArray();
  }

  private long fingerprint(Schema writer, Schema current) {
    return writer.equals(current)
        ? Objects.requireNonNull(fingerprintsByName.get(current.getName()))
        : SchemaNormalization.parsingFingerprint64(writer);
  }

  /**
   * Decodes a record from these bytes, which must hold exactly one.
   *
   * @throws UnreadableRecordException if they are damaged or of a later release
   */
  public MetadataRecord decode(byte[] bytes) throws UnreadableRecordException {
    if (bytes.length < HEADER_BYTES || ByteBuffer.wrap(bytes).getShort() != MARKER) {
      throw new UnreadableRecordException(
          "a metadata record of "
              + bytes.length
              + " bytes does not begin with C3 01 and a fingerprint");
    }
    Schema writer = writer(ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).getLong(2));
    try {
      return RecordDecoding.read(writer.getName(), record -> read(bytes, writer, record));
    } catch (IOException | RuntimeException e) {
      throw new UnreadableRecordException(
          "metadata record " + writer.getName() + " cannot be read: " + e.getMessage(), e);
    }
  }

  private Schema writer(long fingerprint) throws UnreadableRecordException {
    Schema current = currentByFingerprint.get(fingerprint);
    Schema writer = current == null ? Released.BY_FINGERPRINT.get(fingerprint) : current;
    if (writer == null) {
      throw new UnreadableRecordException(
          "a metadata record has schema "
              + Long.toHexString(fingerprint)
              + ", which this release does not know; run the newer release that wrote it");
    }
    return writer;
  }

  private static void read(byte[] bytes, Schema writer, SpecificRecordBase record)
      throws IOException {
    BoundedDecoder decoder = new BoundedDecoder(bytes, HEADER_BYTES, bytes.length - HEADER_BYTES);
    ResolvingDecoder resolving =
        DecoderFactory.get().resolvingDecoder(writer, record.getSchema(), decoder);
    // The generated code reads without reflection, and so without asking which classes are trusted.
    record.customDecode(resolving);
    resolving.drain();
    if (!decoder.isEnd()) {
      throw new IOException("unexpected bytes after the record");
    }
  }
}
