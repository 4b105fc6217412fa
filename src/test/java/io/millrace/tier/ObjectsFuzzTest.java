package io.millrace.tier;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.millrace.log.ManualTime;
import io.millrace.model.TopicId;
import io.millrace.model.image.TierPointer;
import io.millrace.record.BatchHeader;
import io.millrace.record.RecordSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/** Any bytes in a manifest or a block, with a checksum that is right: served or refused. */
class ObjectsFuzzTest {
  private static final TopicId TOPIC = new TopicId(1, 1);
  private static final int OFFSETS = 100;

  @FuzzTest
  void shouldReadOrRefuseAnyBytes(byte[] data) throws IOException {
    try {
      if (data.length > 0 && data[0] == 'M') {
        readManifest(data);
      } else if (data.length > BatchHeader.SIZE_BYTES) {
        readBlock(Arrays.copyOfRange(data, 1, data.length), data[0] & 1);
      }
    } catch (DamagedObjectException expected) {
      // The only way to refuse.
    }
  }

  private static int crc(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }

  private static void readManifest(byte[] data) throws IOException {
    byte[] framed =
        ByteBuffer.allocate(data.length + Integer.BYTES).put(data).putInt(crc(data)).array();
    Manifest read = ManifestCodec.decode("manifest", framed);
    assertThat(ManifestCodec.decode("manifest", ManifestCodec.encode(read))).isEqualTo(read);
  }

  private static void readBlock(byte[] bytes, int abortedCount) throws IOException {
    InMemoryStore store = new InMemoryStore();
    store.objects().put("records", bytes);
    NodeTier node = TestTiers.node(store, new ManualTime(), () -> 0);
    Manifest.Block block =
        new Manifest.Block(
            "records", 0, bytes.length, crc(bytes), abortedCount, 0, OFFSETS, 0, Long.MAX_VALUE);
    node.manifests()
        .store(
            store,
            "manifest",
            new Manifest(TOPIC, "", List.of(Manifest.Part.ofObject("records", 0, List.of(block)))));
    TierPointer pointer = new TierPointer("", 1, "manifest", 0, OFFSETS, 0, bytes.length);
    CachedBlock cached =
        CachedBlock.download(store, block, node.disk(), node.cacheDirectory().resolve("block"));
    for (long offset = 0; offset < OFFSETS; ) {
      RecordSlice slice = cached.read(offset, 1, OFFSETS).slice();
      assertThat(slice.nextOffset()).isGreaterThan(offset);
      assertThat(slice.readAll().remaining()).isEqualTo(slice.sizeBytes());
      offset = slice.nextOffset();
      slice.release();
    }
    new RemoteSearch(node, pointer, OFFSETS).byTimestamp(1);
    new StoredLog(node, new TopicId(1, 2), pointer).from(0);
  }
}
