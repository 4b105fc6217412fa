package io.millrace.log.inspect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.NioDisk;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.record.BatchHeader;
import io.millrace.record.BrokenCodec;
import io.millrace.record.CompressionType;
import io.millrace.record.Erasure;
import io.millrace.record.ErasureMarker;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordReader;
import io.millrace.record.TransactionMarker;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LogExportTest {
  private static final int PAGE_BYTES = 4096;

  @TempDir Path folder;
  private Disk disk = new NioDisk();

  /** Values and damaged ranges, in the order of the export. */
  private final List<String> seen = new ArrayList<>();

  @Test
  void shouldLeaveOutAbortedAndOpenTransactionsAndMarkers() throws IOException {
    // given
    segment(0, of(1, "aborted"), of(2, "committed"), of(3, "open"), plain("plain"), end(1, false));
    segment(5, of(1, "second"), end(2, true), end(1, true), plain("last"));

    // when
    LogExport.Result result = export(false);

    // then
    assertThat(seen).containsExactly("committed", "plain", "second", "last");
    assertThat(result).isEqualTo(new LogExport.Result(4, 1, 1, 2, 0));
  }

  @Test
  void shouldLeaveOutErasedRecordsThatAreNotRewrittenYet() throws IOException {
    // given
    segment(0, plain("kept", "erased"), ofAnn("before"));
    segment(
        3,
        ErasureMarker.ofOffset(1, null, List.of(), 1_000),
        ErasureMarker.ofKey(UTF_8.encode("ann"), Erasure.Tag.ANY, true, List.of(), 1_000),
        ofAnn("after"));

    // when
    export(false);

    // then
    assertThat(seen).containsExactly("kept", "marker", "marker", "after");
  }

  private static ByteBuffer ofAnn(String value) {
    RecordBatchBuilder builder = new RecordBatchBuilder(CompressionType.NONE, 128);
    builder.append(1_000, UTF_8.encode("ann"), UTF_8.encode(value), List.of());
    return builder.build();
  }

  @Test
  void shouldExportUndecidedButNeverAbortedRecordsOnRequest() throws IOException {
    // given
    segment(0, of(1, "aborted"), of(3, "open"), end(1, false));

    // when
    export(true);

    // then
    assertThat(seen).containsExactly("open");
  }

  @Test
  void shouldNotCommitATransactionByTheMarkerOfTheNextOne() throws IOException {
    // given: the segment with the abort marker is lost
    segment(0, of(1, "aborted"));
    segment(2, of(1, "committed"), end(1, true));

    // when
    LogExport.Result result = export(false);

    // then
    assertThat(seen).containsExactly("1..2", "committed");
    assertThat(result.undecided()).isOne();
  }

  @Test
  void shouldLoseAtMostItsBatchByAnyWrongBit() throws IOException {
    // given
    Path file = segment(0, plain("a"), plain("b", "c"), plain("d"), plain("e"));
    byte[] whole = Files.readAllBytes(file);
    int from = plain("a").remaining();

    for (int bit = from * 8; bit < (from + plain("b", "c").remaining()) * 8; bit++) {
      byte[] damaged = whole.clone();
      damaged[bit / 8] ^= (byte) (1 << bit % 8);
      Files.write(file, damaged);

      // when
      export(false);

      // then: nothing is lost with the leader epoch
      boolean isEpoch = bit / 8 - from >= 12 && bit / 8 - from < 16;
      assertThat(String.join(" ", seen))
          .as("bit " + bit)
          .isEqualTo(isEpoch ? "a b c d e" : "a 1..3 d e");
    }
  }

  @Test
  void shouldFindAnIntactBatchBetweenTwoDamagedOnes() throws IOException {
    // given
    Path file = segment(0, plain("a"), plain("b"), plain("c"), plain("d"));
    int size = plain("a").remaining();
    byte[] bytes = Files.readAllBytes(file);
    bytes[size - 2] ^= 1;
    Arrays.fill(bytes, 2 * size, 3 * size, (byte) 0);
    Files.write(file, bytes);

    // when
    export(false);

    // then
    assertThat(seen).containsExactly("0..1", "b", "2..3", "d");
  }

  @Test
  void shouldNotTakeABatchInsideAValueForOneOfTheLog() throws IOException {
    // given
    ByteBuffer inner = plain("inner");
    BatchHeader.setBaseOffset(inner, 0, 1);
    Path file = segment(0, plain("a"), batch(inner), plain("c"));
    byte[] bytes = Files.readAllBytes(file);
    int outer = plain("a").remaining();
    Arrays.fill(bytes, outer, outer + BatchHeader.SIZE_BYTES, (byte) 0);
    Files.write(file, bytes);

    // when
    export(false);

    // then
    assertThat(seen).containsExactly("a", "1..2", "c");
  }

  @Test
  void shouldNameACutEnd() throws IOException {
    // given
    Path file = segment(0, plain("a"), plain("b"));
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) - 1));

    // when
    export(false);

    // then
    assertThat(seen).containsExactly("a", "1.." + LogExport.UNKNOWN_END);
  }

  @Test
  void shouldNameAnEmptiedSegmentBeforeAnEmptyLastOne() throws IOException {
    // given
    segment(0, plain("a"));
    segment(1);
    segment(7);

    // when
    export(false);

    // then
    assertThat(seen).containsExactly("a", "1..7");
  }

  @Test
  void shouldReadTheSegmentOfAnInterruptedCompaction() throws IOException {
    // given
    Path compacted = segment(0, plain("new a"), plain("new b"));
    Files.move(compacted, folder.resolve("%020d-%020d.log.swap".formatted(0, 2)));
    segment(0, plain("old a"));
    segment(2, plain("c"));

    // when
    export(false);

    // then
    assertThat(seen).containsExactly("new a", "new b", "c");
  }

  @Test
  void shouldExportOffsetsThatTwoSegmentsHaveOnce() throws IOException {
    // given
    segment(0, plain("a"), plain("b"));
    segment(1, plain("b", "c"));

    // when
    export(false);

    // then
    assertThat(seen).containsExactly("a", "b", "c");
  }

  @Test
  void shouldGoOnBehindAPageThatTheDiskCannotRead() throws IOException {
    // given
    segment(0, plain("a"), plain("x".repeat(3 * PAGE_BYTES)), plain("c"));
    disk = failingAt(PAGE_BYTES);

    // when
    export(false);

    // then
    assertThat(seen).containsExactly("a", "1..2", "c");
  }

  @Test
  void shouldRefuseAFolderWithoutSegments() {
    // when // then
    assertThatThrownBy(() -> export(false)).hasMessageContaining("no .log files");
  }

  /** A disk whose files cannot be read at this position. */
  private static Disk failingAt(long bad) {
    Disk real = new NioDisk();
    ClassLoader loader = Disk.class.getClassLoader();
    return (Disk)
        Proxy.newProxyInstance(
            loader,
            new Class<?>[] {Disk.class},
            (self, call, arguments) -> {
              Object result = call.invoke(real, arguments);
              if (!(result instanceof DiskFile file)) {
                return result;
              }
              return Proxy.newProxyInstance(
                  loader,
                  new Class<?>[] {DiskFile.class},
                  (open, use, given) -> {
                    if (use.getName().equals("read")
                        && (long) given[1] <= bad
                        && bad < (long) given[1] + ((ByteBuffer) given[0]).remaining()) {
                      throw new IOException("Input/output error");
                    }
                    return use.invoke(file, given);
                  });
            });
  }

  private LogExport.Result export(boolean withUndecided) throws IOException {
    seen.clear();
    return LogExport.run(
        disk,
        folder,
        0,
        withUndecided,
        new LogExport.Sink() {
          @Override
          public void record(RecordReader record) {
            seen.add(record.isErasure() ? "marker" : UTF_8.decode(record.value()).toString());
          }

          @Override
          public void damage(long fromOffset, long endOffset, String cause) {
            seen.add(fromOffset + ".." + endOffset);
          }

          @Override
          public void note(String text) {
            assertThat(text).startsWith("no checkpoint");
          }
        });
  }

  private Path segment(long baseOffset, ByteBuffer... batches) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    long offset = baseOffset;
    for (ByteBuffer batch : batches) {
      BatchHeader.setBaseOffset(batch, 0, offset);
      offset = BatchHeader.nextOffset(batch, 0);
      byte[] copy = new byte[batch.remaining()];
      batch.get(0, copy);
      bytes.write(copy);
    }
    return Files.write(SegmentFiles.log(folder, baseOffset), bytes.toByteArray());
  }

  static ByteBuffer batch(ByteBuffer... values) {
    RecordBatchBuilder builder = new RecordBatchBuilder(CompressionType.NONE, 128);
    for (ByteBuffer value : values) {
      builder.append(1_000, null, value, List.of());
    }
    return builder.build();
  }

  private static ByteBuffer plain(String... values) {
    return batch(Arrays.stream(values).map(UTF_8::encode).toArray(ByteBuffer[]::new));
  }

  private static ByteBuffer of(long producerId, String value) {
    ByteBuffer batch = plain(value);
    BatchHeader.setTransaction(batch, 0, producerId, (short) 0, 0);
    return batch;
  }

  private static ByteBuffer end(long producerId, boolean isCommit) {
    return new TransactionMarker(producerId, (short) 0, isCommit, 0).toBatch(1_000);
  }

  @Test
  void shouldFailInsteadOfReportingDamageWithoutACodec() throws IOException {
    // given
    Path file = segment(0, BrokenCodec.batch("k=v"));

    // when // then
    BrokenCodec.during(
        () -> {
          assertThatThrownBy(() -> export(false)).hasMessageContaining("zstd codec does not load");
          assertThatThrownBy(() -> VerifyResult.of(disk, file)).hasMessageContaining("zstd codec");
        });
  }
}
