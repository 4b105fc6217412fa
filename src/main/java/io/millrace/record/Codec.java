package io.millrace.record;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/**
 * The library of one compression type. Those of snappy and zstd are native, and may fail to load.
 * Libraries report that like damaged data, so a round trip of a known sample tells the two apart.
 *
 * <p>Threading: safe from any thread.
 */
final class Codec {
  private static final byte[] SAMPLE = "millrace ".repeat(16).getBytes(StandardCharsets.US_ASCII);

  // The library knows its name too, but in a class that differs among versions of kafka-clients.
  private final String name;
  private volatile Compression library;
  private volatile boolean hasWorked;

  Codec(String name, Compression library) {
    this.name = name;
    this.library = library;
  }

  /** Exchanges the library and returns the former one, since no test can unload a native one. */
  Compression exchange(Compression next) {
    Compression former = library;
    library = next;
    return former;
  }

  OutputStream compressTo(ByteBufferOutputStream target) {
    return library.wrapForOutput(target, BatchHeader.MAGIC);
  }

  InputStream decompress(ByteBuffer compressed) {
    return library.wrapForInput(compressed, BatchHeader.MAGIC, BufferSupplier.NO_CACHING);
  }

  /** As {@link #requireWorking}, but trusts the last test if that succeeded. */
  void requireLoaded() {
    if (!hasWorked) {
      requireWorking();
    }
  }

  /**
   * Tests the library on the sample.
   *
   * @throws StreamException CODEC_UNAVAILABLE
   */
  void requireWorking() {
    try {
      ByteBufferOutputStream compressed = new ByteBufferOutputStream(SAMPLE.length);
      try (OutputStream out = compressTo(compressed)) {
        out.write(SAMPLE);
      }
      try (InputStream in = decompress(compressed.buffer().flip())) {
        if (!Arrays.equals(in.readAllBytes(), SAMPLE)) {
          throw new IOException("the sample came back changed");
        }
      }
      hasWorked = true;
    } catch (VirtualMachineError e) {
      throw e;
    } catch (IOException | RuntimeException | Error e) {
      // A failed load is a LinkageError, an Error of snappy's own, or one of them wrapped by Kafka.
      hasWorked = false;
      throw new StreamException(
          ErrorCode.CODEC_UNAVAILABLE,
          "the " + name + " codec does not load; it needs " + need(e),
          e);
    }
  }

  private static String need(Throwable failure) {
    return failure instanceof LinkageError && failure.toString().contains("/kafka/common/")
        ? "kafka-clients 4.4, which the class path lacks; depend on"
            + " io.millrace:millrace-client-shaded instead, which works beside any version"
        : "its library, and a java.io.tmpdir that is writable and not mounted noexec";
  }
}
