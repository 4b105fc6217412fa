package io.millrace.record;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.partition.TestBatches;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.compress.Compression;

/** A zstd that fails as it does without its native library, in the whole process. */
public final class BrokenCodec {
  private BrokenCodec() {}

  /** The work of a test. */
  public interface Work<E extends Exception> {
    void run() throws E;
  }

  /** Runs the work as in a process where zstd has never loaded. */
  public static <E extends Exception> void during(Work<E> work) throws E {
    suddenly(
        () -> {
          assertThatThrownBy(CompressionType.ZSTD.codec()::requireWorking)
              .hasMessageContaining("zstd");
          work.run();
        });
  }

  /** Runs the work with a zstd that has worked so far. */
  static <E extends Exception> void suddenly(Work<E> work) throws E {
    Object broken =
        Proxy.newProxyInstance(
            Compression.class.getClassLoader(),
            new Class<?>[] {Compression.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("type")) {
                return Compression.zstd().build().type();
              }
              throw new KafkaException(new UnsatisfiedLinkError("failed to map segment"));
            });
    Compression former = CompressionType.ZSTD.codec().exchange((Compression) broken);
    try {
      work.run();
    } finally {
      CompressionType.ZSTD.codec().exchange(former);
    }
  }

  /** A batch in zstd, as {@link TestBatches#keyed}. */
  public static ByteBuffer batch(String... records) {
    return TestBatches.keyed(new RecordBatchBuilder(CompressionType.ZSTD, 256), records);
  }
}
