package io.millrace.share;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.group.OpaqueBytes;
import org.junit.jupiter.api.Assertions;

/** Any bytes as a stored page. */
final class RunCodecFuzzTest {
  @FuzzTest
  void shouldReadOrRefuseAnyPage(byte[] input) {
    OpaqueBytes stored = OpaqueBytes.of(input);
    try {
      Assertions.assertEquals(stored, RunCodec.encode(RunCodec.decode(3, stored)));
    } catch (StreamException e) {
      Assertions.assertEquals(ErrorCode.CORRUPT_MESSAGE, e.code());
    }
  }
}
