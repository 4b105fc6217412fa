package io.millrace.log.directory;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.millrace.model.NodeId;
import java.io.IOException;
import java.util.Arrays;

/** Any bytes as the text of a manifest: read so that it can be written again, or refused. */
class ManifestFuzzTest {
  private static final byte[] SAMPLE =
      NodeManifest.ofSingleNode(
              new DirectoryIdentity("c", new NodeId(1), "d"), NodeManifest.SyncedEnd.NONE)
          .encode();

  /** The input overwrites the sample from the position in its first byte. */
  @FuzzTest
  void shouldReadOrRefuseAnyBytes(byte[] data) throws IOException {
    int from = data.length == 0 ? 0 : (data[0] & 0xff) % SAMPLE.length;
    int length = Math.max(0, data.length - 1);
    byte[] text = Arrays.copyOf(SAMPLE, Math.max(SAMPLE.length, from + length));
    System.arraycopy(data, data.length - length, text, from, length);
    NodeManifest read;
    try {
      read = NodeManifest.decode(text);
    } catch (IOException e) {
      assertThat(e).hasMessageMatching("(?s)(manifest|meta.properties).*");
      return;
    }
    assertThat(NodeManifest.decode(read.encode())).isEqualTo(read);
  }
}
