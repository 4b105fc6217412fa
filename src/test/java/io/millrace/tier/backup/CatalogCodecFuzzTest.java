package io.millrace.tier.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Any bytes as a catalog: read so that it can be written again, or refused. */
class CatalogCodecFuzzTest {
  private static final Catalog.Id ID = new Catalog.Id(1, 2, 3);

  /** The input overwrites a sample from the position in its first two bytes. */
  @FuzzTest
  void shouldReadOrRefuseAnyBytes(byte[] data) throws IOException {
    byte[] bytes = encode(SampleCatalog.of(ID));
    if (data.length > Short.BYTES) {
      int from = ByteBuffer.wrap(data).getChar() % bytes.length;
      bytes = Arrays.copyOf(bytes, Math.max(bytes.length, from + data.length - Short.BYTES));
      System.arraycopy(data, Short.BYTES, bytes, from, data.length - Short.BYTES);
    }
    Catalog read;
    try {
      read = decode(bytes);
    } catch (IOException e) {
      assertThat(e instanceof EOFException || e.getMessage() != null).isTrue();
      return;
    }
    assertThat(decode(encode(read)).positions()).isEqualTo(read.positions());
  }

  private static byte[] encode(Catalog catalog) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    CatalogCodec.encode(catalog, SampleCatalog.schemas(), new DataOutputStream(bytes));
    return bytes.toByteArray();
  }

  private static Catalog decode(byte[] bytes) throws IOException {
    return CatalogCodec.decode(
        ID, new DataInputStream(new ByteArrayInputStream(bytes)), true, schema -> {});
  }
}
