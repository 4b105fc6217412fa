package io.millrace.record;

import java.nio.ByteBuffer;
import java.util.List;

/** The {@link PromotionMarker} that leaders of metadata version 7 wrote. */
public final class OldPromotionMarker {
  private static final int KEY = 0x4d52;

  private OldPromotionMarker() {}

  public static ByteBuffer toBatch() {
    RecordBatchBuilder builder =
        new RecordBatchBuilder(CompressionType.NONE, BatchHeader.SIZE_BYTES);
    builder.append(
        1,
        ByteBuffer.allocate(Integer.BYTES).putInt(0, KEY),
        ByteBuffer.allocate(Short.BYTES),
        List.of());
    ByteBuffer batch = builder.build();
    batch.putShort(BatchHeader.ATTRIBUTES, (short) BatchHeader.CONTROL_BIT);
    BatchHeader.updateCrc(batch, 0);
    return batch;
  }
}
