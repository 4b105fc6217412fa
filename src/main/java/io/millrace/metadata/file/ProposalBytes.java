package io.millrace.metadata.file;

import io.millrace.metadata.EntryLimit;
import io.millrace.metadata.MetadataRecord;
import io.millrace.metadata.Proposal;
import io.millrace.metadata.codec.MetadataRecordCodec;
import io.millrace.metadata.codec.UnreadableRecordException;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The encoding of proposals, and of the list of records in proposals and snapshots.
 *
 * <pre>
 *   proposal := controllerTerm int64 | previousProposal int64 | records
 *   records    := count int32 | count times (size int32 | record, see MetadataRecordCodec)
 * </pre>
 */
public final class ProposalBytes {
  private static final int FIXED_BYTES = 2 * Long.BYTES;
  private static final int LEAST_RECORD_BYTES = Integer.BYTES + 1;

  private final MetadataRecordCodec codec;

  public ProposalBytes(MetadataRecordCodec codec) {
    this.codec = codec;
  }

  /** The refusal of a proposal that is larger than a log allows. */
  public static StreamException tooLarge(int bytes, int maxBytes) {
    return new StreamException(
        ErrorCode.LIMIT_EXCEEDED,
        String.format(
            "a metadata change of %s bytes is too large, expected at most %s; request fewer"
                + " partitions at once",
            bytes, maxBytes));
  }

  /** The refusal of a proposal while too many others are pending. */
  public static StreamException tooMany(int maxPending) {
    return new StreamException(
        ErrorCode.THROTTLED,
        maxPending + " metadata changes are waiting (metadata.pending.max); retry shortly");
  }

  /** The limit under which proposals are encoded in at most so many bytes. */
  public EntryLimit limit(int maxBytes) {
    return new EntryLimit(
        maxBytes - FIXED_BYTES - Integer.BYTES,
        (record, version) -> Integer.BYTES + codec.encode(record, version).length);
  }

  public byte[] encode(Proposal proposal) {
    byte[] records = encode(proposal.records(), proposal.metadataVersion());
    return ByteBuffer.allocate(FIXED_BYTES + records.length)
        .putLong(proposal.controllerTerm())
        .putLong(proposal.previousProposal())
        .put(records)
        .array();
  }

  /** These records, written with the schemas of a metadata version. */
  public byte[] encode(List<MetadataRecord> records, int metadataVersion) {
    List<byte[]> encoded =
        records.stream().map(record -> codec.encode(record, metadataVersion)).toList();
    int size = Integer.BYTES;
    for (byte[] bytes : encoded) {
      size = Math.addExact(size, Integer.BYTES + bytes.length);
    }
    ByteBuffer out = ByteBuffer.allocate(size).putInt(encoded.size());
    encoded.forEach(bytes -> out.putInt(bytes.length).put(bytes));
    return out.array();
  }

  /** Reads a proposal and advances the buffer past it. */
  public Proposal decodeProposal(ByteBuffer in) throws UnreadableRecordException {
    if (in.remaining() < FIXED_BYTES) {
      throw new UnreadableRecordException("a proposal ends after " + in.remaining() + " bytes");
    }
    long term = in.getLong();
    long previous = in.getLong();
    List<MetadataRecord> records = decodeRecords(in);
    if (records.isEmpty()) {
      throw new UnreadableRecordException("a proposal has no records");
    }
    return new Proposal(term, previous, records);
  }

  /** Reads records and advances the buffer past them. */
  public List<MetadataRecord> decodeRecords(ByteBuffer in) throws UnreadableRecordException {
    int count = in.remaining() < Integer.BYTES ? -1 : in.getInt();
    if (count < 0 || count > in.remaining() / LEAST_RECORD_BYTES) {
      throw new UnreadableRecordException(
          count + " records are expected, but only " + in.remaining() + " bytes remain");
    }
    List<MetadataRecord> records = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      int size = in.remaining() < Integer.BYTES ? -1 : in.getInt();
      if (size < 0 || size > in.remaining()) {
        throw new UnreadableRecordException(
            "a record of " + size + " bytes is expected, but only " + in.remaining() + " remain");
      }
      byte[] bytes = new byte[size];
      in.get(bytes);
      records.add(codec.decode(bytes));
    }
    return records;
  }
}
