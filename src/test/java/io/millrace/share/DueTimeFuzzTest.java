package io.millrace.share;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.millrace.model.share.DueTime;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Assertions;

/** Any bytes as the header {@code deliver-at}. */
final class DueTimeFuzzTest {
  @FuzzTest
  void shouldReadATimeThatAPageCanHoldOrNone(byte[] input) {
    long dueMs = DueTime.parseMs(ByteBuffer.wrap(input));
    Assertions.assertTrue(
        dueMs == ScannedRecord.INVALID_DUE || (dueMs >= 0 && dueMs <= RunCodec.MAX_DUE_MS));
  }
}
