package io.millrace.log.segment;

import io.millrace.model.config.TopicSettings;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** The checks before an append, of a batch of 150 records and some 16 KB uncompressed. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class AppendCheckBenchmark {
  private static final long NOW_MS = 1_700_000_000_000L;
  private static final int RECORDS = 150;
  private static final int VALUE_BYTES = 100;
  private static final int DIGITS = 10;
  private static final long DECOMPRESSION_BYTES = 64 << 20;

  @Param({"NONE", "SNAPPY", "LZ4", "ZSTD"})
  private CompressionType compression;

  private LogConfig config;
  private ByteBuffer batch;

  @Setup
  public void build() {
    config = LogConfig.of(TopicSettings.of(Map.of()));
    Random random = new Random(1);
    RecordBatchBuilder builder = new RecordBatchBuilder(compression, RECORDS * 2 * VALUE_BYTES);
    for (int i = 0; i < RECORDS; i++) {
      byte[] value = new byte[VALUE_BYTES];
      for (int j = 0; j < value.length; j++) {
        value[j] = (byte) ('0' + random.nextInt(DIGITS));
      }
      builder.append(NOW_MS + i, (byte[]) null, value, List.of());
    }
    ByteBuffer built = builder.build();
    batch = ByteBuffer.allocateDirect(built.remaining()).put(built).flip();
  }

  /** Of every batch: its header and its CRC. */
  @Benchmark
  public Object structure() {
    return AppendValidator.structure(batch, config);
  }

  /** Of every batch: whether its records must be read. */
  @Benchmark
  public boolean isLookAtRecordsNeeded() {
    return RecordValidator.isNeeded(batch, config, NOW_MS);
  }

  /** Of a batch whose header cannot be trusted. */
  @Benchmark
  public Object records() {
    return new RecordValidator(config, NOW_MS).check(batch, DECOMPRESSION_BYTES);
  }
}
