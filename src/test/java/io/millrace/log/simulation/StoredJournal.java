package io.millrace.log.simulation;

import io.millrace.log.segment.CheckedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.zip.CRC32C;

/** The entries that count in a data directory's journal of writes, read without its replay. */
public final class StoredJournal {
  public static final String STATE = "write-journal.state";

  private static final int PAGE_BYTES = 4096;
  private static final int FILE_HEADER_BYTES = 28;
  private static final int BLOCK_HEADER_BYTES = 16;
  private static final int PARTITION_BYTES = 20;

  private final Set<String> names;
  private final Function<String, byte[]> files;
  private final Set<ByteBuffer> partitions = new HashSet<>();
  private final List<Entry> entries = new ArrayList<>();
  private boolean isInUse;

  /**
   * Batches of a segment.
   *
   * @param block the position of their block in the journal's file
   */
  public record Entry(String file, int block, String segment, int position, ByteBuffer batches) {
    int end() {
      return position + batches.limit();
    }
  }

  /**
   * @param names of the directory's files, relative and with slashes
   */
  public StoredJournal(Set<String> names, Function<String, byte[]> files) {
    this.names = names;
    this.files = files;
    payload(STATE, 0x4d525753, Integer.MAX_VALUE).ifPresent(this::readState);
  }

  /** Oldest first. */
  public List<Entry> entries() {
    return entries;
  }

  /** A segment with those of its entries that leave no hole. */
  public byte[] completed(String segment) {
    byte[] bytes = files.apply(segment);
    for (Entry entry : entries) {
      if (entry.segment().equals(segment) && entry.position() <= bytes.length) {
        bytes = Arrays.copyOf(bytes, Math.max(bytes.length, entry.end()));
        entry.batches().get(0, bytes, entry.position(), entry.batches().limit());
      }
    }
    return bytes;
  }

  /** A segment without the entries at its end, which no fsync of its own has followed. */
  public byte[] synced(String segment) {
    byte[] bytes = files.apply(segment);
    int end = bytes.length;
    for (int i = entries.size() - 1; i >= 0; i--) {
      if (entries.get(i).segment().equals(segment) && entries.get(i).end() == end) {
        end = entries.get(i).position();
      }
    }
    return Arrays.copyOf(bytes, end);
  }

  private Optional<ByteBuffer> payload(String file, int magic, int maxBytes) {
    byte[] bytes = names.contains(file) ? files.apply(file) : new byte[0];
    try {
      return Optional.of(
          CheckedFile.unframe(
              magic, 1, ByteBuffer.wrap(bytes, 0, Math.min(maxBytes, bytes.length))));
    } catch (IOException damaged) {
      return Optional.empty();
    }
  }

  private void readState(ByteBuffer state) {
    long first = state.getLong();
    int generations = state.get();
    isInUse = state.get() == 0;
    while (state.hasRemaining()) {
      partitions.add(take(state, PARTITION_BYTES));
    }
    long floor = first;
    ByteBuffer limit = payload("replay-limit", 0x4d52574c, Integer.MAX_VALUE).orElse(null);
    if (limit != null) {
      floor = limit.getLong();
      if (limit.hasRemaining()) {
        isInUse = false;
        partitions.clear();
      }
      while (limit.hasRemaining()) {
        partitions.add(take(limit, PARTITION_BYTES));
      }
    } else if (!names.contains("meta.properties")
        || !new String(files.apply("meta.properties"), StandardCharsets.UTF_8)
            .contains("version=2")) {
      return;
    }
    for (int i = 0; i < generations; i++) {
      if ((first + i - floor) >>> 32 == 0) {
        readGeneration(first + i);
      }
    }
  }

  private void readGeneration(long number) {
    String name = "write-journal." + (number & 1);
    if (payload(name, 0x4d52574a, FILE_HEADER_BYTES)
        .filter(header -> header.getLong() == number)
        .isEmpty()) {
      return;
    }
    ByteBuffer file = ByteBuffer.wrap(files.apply(name));
    for (int at = PAGE_BYTES; at + BLOCK_HEADER_BYTES <= file.limit(); at += PAGE_BYTES) {
      int size = file.getInt(at + 4);
      if (file.getLong(at + 8) == number
          && size >= BLOCK_HEADER_BYTES
          && size <= file.limit() - at) {
        CRC32C crc = new CRC32C();
        crc.update(file.slice(at + 4, size - 4));
        ByteBuffer block = file.slice(at, size).position(BLOCK_HEADER_BYTES);
        while ((int) crc.getValue() == file.getInt(at) && block.hasRemaining()) {
          readEntry(name, at, block);
        }
      }
    }
  }

  private void readEntry(String file, int at, ByteBuffer block) {
    ByteBuffer partition = take(block, PARTITION_BYTES);
    ByteBuffer place = take(block, 24);
    ByteBuffer batches = take(block, place.getInt(20));
    if (isInUse || partitions.contains(partition)) {
      folderOf(partition)
          .map(folder -> "%s%020d.log".formatted(folder, place.getLong(0)))
          .ifPresent(
              segment -> entries.add(new Entry(file, at, segment, place.getInt(16), batches)));
    }
  }

  private Optional<String> folderOf(ByteBuffer partition) {
    Optional<ByteBuffer> topic = Optional.of(partition.slice(0, 16));
    String ending = "-" + partition.getInt(16) + "/partition.meta";
    return names.stream()
        .filter(name -> name.endsWith(ending) && name.indexOf('/') == name.lastIndexOf('/'))
        .filter(
            name -> payload(name, 0x4d52504d, PAGE_BYTES).map(meta -> meta.limit(16)).equals(topic))
        .map(name -> name.substring(0, name.indexOf('/') + 1))
        .findFirst();
  }

  private static ByteBuffer take(ByteBuffer source, int bytes) {
    ByteBuffer taken = source.slice(source.position(), bytes);
    source.position(source.position() + bytes);
    return taken;
  }
}
